package io.whatnot.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.io.LocalDirReader;
import com.google.protobuf.Message;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the leader reads a snapshot for another node. */
final class SnapshotChunksTest {
    private static final int CHUNK = 128 << 10;

    private final GetFileRequestProcessor ours = new SnapshotChunks(Runnable::run);
    private final GetFileRequestProcessor ofJraft = new GetFileRequestProcessor(Runnable::run);
    private long reader;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @BeforeEach
    void offerTheFolder() {
        reader = FileService.getInstance().addReader(new LocalDirReader(folder.toString()));
    }

    @AfterEach
    void withdrawTheFolder() {
        FileService.getInstance().removeReader(reader);
    }

    private void writeImage(int size) throws IOException {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        Files.write(folder.resolve("image"), bytes);
    }

    @SuppressWarnings("NullAway") // only JRaft's debug log uses the context
    private Message read(GetFileRequestProcessor processor, long offset, long count) {
        GetFileRequest request = GetFileRequest.newBuilder()
                .setReaderId(reader)
                .setFilename("image")
                .setOffset(offset)
                .setCount(count)
                .build();
        return processor.processRequest(request, new RpcRequestClosure(null));
    }

    @Test
    void chunksAreThoseOfJraftWhereverTheFileEnds() throws IOException {
        for (int size : new int[] {0, 1, 8_191, 8_192, 8_193, CHUNK - 1, CHUNK, CHUNK + 1, 2 * CHUNK, 300_000}) {
            writeImage(size);
            for (long offset = 0; offset <= size + CHUNK; offset += CHUNK) {
                assertThat(read(ours, offset, CHUNK))
                        .as("from byte %d of %d", offset, size)
                        .isEqualTo(read(ofJraft, offset, CHUNK));
            }
        }
    }

    @Test
    void aChunkAllocatesLessThanTenTimesItsSize() throws IOException {
        writeImage(2 * CHUNK);
        assertThat(allocatedBytes(ours)).isLessThan(10 * CHUNK);
        assertThat(allocatedBytes(ofJraft))
                .as("if JRaft needs less now, delete SnapshotChunks")
                .isGreaterThan(50 * CHUNK);
    }

    private long allocatedBytes(GetFileRequestProcessor processor) {
        read(processor, 0, CHUNK); // loads classes
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        read(processor, 0, CHUNK);
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Test
    void aRequestForAHugeChunkGetsAShorterOne() throws IOException {
        writeImage(2 * SnapshotChunks.CHUNK_BYTES_MAX);
        GetFileResponse chunk = (GetFileResponse) read(ours, 0, Long.MAX_VALUE);
        assertThat(chunk.getData().size()).isEqualTo(SnapshotChunks.CHUNK_BYTES_MAX);
        assertThat(chunk.getReadSize()).isEqualTo(SnapshotChunks.CHUNK_BYTES_MAX);
        assertThat(chunk.getEof()).isFalse();
    }

    @Test
    void wrongRequestsGetErrors() throws IOException {
        writeImage(CHUNK);
        assertThat(error(read(ours, -1, CHUNK))).isEqualTo(RaftError.EREQUEST);
        assertThat(error(read(ours, 0, 0))).isEqualTo(RaftError.EREQUEST);
        withdrawTheFolder();
        assertThat(error(read(ours, 0, CHUNK))).isEqualTo(RaftError.ENOENT);
    }

    private static RaftError error(Message response) {
        return RaftError.forNumber(((ErrorResponse) response).getErrorCode());
    }
}
