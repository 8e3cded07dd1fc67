package io.whatnot.node.raft.log;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.util.Endpoint;
import io.whatnot.core.state.State;
import io.whatnot.core.state.UnsupportedLevelException;
import io.whatnot.core.state.image.ImageReader;
import java.io.IOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a leader's snapshot, and decodes its state from the chunks as they arrive. After any failure the node keeps its
 * state, and the leader offers a snapshot again.
 */
final class IncomingSnapshot extends SnapshotCopier {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingSnapshot.class);
    private static final int CHUNK_BYTES = 128 << 10;
    private static final int CHUNK_MILLIS_MAX = 10_000;

    private final Endpoint leader;
    private final long snapshotId;
    private final RaftClientService client;
    private final int levelMax;
    private final FutureTask<SnapshotReader> fetching = new FutureTask<>(this::fetch);
    private volatile @Nullable CompletableFuture<GetFileResponse> awaited;

    /** @param uri {@code remote://host:port/id} */
    IncomingSnapshot(String uri, RaftClientService client, int levelMax) {
        int colon = uri.lastIndexOf(':');
        int slash = uri.lastIndexOf('/');
        this.leader = new Endpoint(
                uri.substring(Snapshot.REMOTE_SNAPSHOT_URI_SCHEME.length(), colon),
                Integer.parseInt(uri.substring(colon + 1, slash)));
        this.snapshotId = Long.parseLong(uri.substring(slash + 1));
        this.client = client;
        this.levelMax = levelMax;
    }

    /** The thread that JRaft lets wait for the snapshot does the work, in {@link #join}. */
    @Override
    public void start() {}

    @Override
    public void join() throws InterruptedException {
        fetching.run();
        try {
            fetching.get();
        } catch (CancellationException e) {
            LOG.debug("the snapshot of {} is no longer needed", leader);
        } catch (ExecutionException e) {
            LOG.warn(
                    "The snapshot of {} could not be fetched, and will be sent again: {}",
                    leader,
                    String.valueOf(e.getCause()));
            fail(RaftError.EAGAIN, String.valueOf(e.getCause())); // EIO would stop the node
        }
    }

    private SnapshotReader fetch() throws IOException {
        SnapshotMeta meta = LocalSnapshotPbMeta.parseFrom(new RemoteFile(Snapshot.JRAFT_SNAPSHOT_META_FILE))
                .getMeta();
        try {
            State state = ImageReader.read(new RemoteFile(SnapshotFiles.IMAGE), levelMax);
            return received(meta, () -> state);
        } catch (UnsupportedLevelException tooNew) {
            return received(meta, () -> {
                throw tooNew;
            });
        }
    }

    private static SnapshotReader received(SnapshotMeta meta, Supplier<State> state) {
        return new MemorySnapshotReader(meta) {
            @Override
            State state() {
                return state.get();
            }

            @Override
            public String generateURIForCopy() {
                throw new AssertionError("JRaft only loads a snapshot that it has received");
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public @Nullable SnapshotReader getReader() {
        return fetching.state() == FutureTask.State.SUCCESS ? fetching.resultNow() : null;
    }

    /** Also keeps JRaft from loading a snapshot that is complete, because the term has changed. */
    @Override
    public void cancel() {
        fail(RaftError.ECANCELED, "the snapshot is no longer needed");
        fetching.cancel(false);
        CompletableFuture<GetFileResponse> chunk = awaited;
        if (chunk != null) {
            chunk.cancel(false);
        }
    }

    private synchronized void fail(RaftError error, String why) {
        if (isOk()) {
            setError(error, "%s", why);
        }
    }

    @Override
    public void close() {
        cancel();
    }

    /** A file of the leader's snapshot. The next chunk is on its way while one is read. */
    private final class RemoteFile extends ChunkStream {
        private final String name;
        private long offset;
        private @Nullable CompletableFuture<GetFileResponse> next;

        RemoteFile(String name) {
            this.name = name;
            this.next = request();
        }

        private CompletableFuture<GetFileResponse> request() {
            GetFileRequest request = GetFileRequest.newBuilder()
                    .setReaderId(snapshotId)
                    .setFilename(name)
                    .setOffset(offset)
                    .setCount(CHUNK_BYTES)
                    .setReadPartly(true)
                    .build();
            CompletableFuture<GetFileResponse> chunk = new CompletableFuture<>();
            awaited = chunk;
            var _ = client.getFile(leader, request, CHUNK_MILLIS_MAX, new RpcResponseClosureAdapter<>() {
                @Override
                public void run(Status status) {
                    if (status.isOk()) {
                        chunk.complete(getResponse());
                    } else {
                        chunk.completeExceptionally(new IOException(status.getErrorMsg()));
                    }
                }
            });
            if (fetching.isCancelled()) {
                chunk.cancel(false);
            }
            return chunk;
        }

        @Override
        byte @Nullable [] nextChunk() throws IOException, InterruptedException {
            if (next == null) {
                return null;
            }
            try {
                GetFileResponse chunk = next.get();
                offset += chunk.getData().size();
                next = chunk.getEof() ? null : request();
                return chunk.getData().toByteArray();
            } catch (ExecutionException | CancellationException e) {
                throw new IOException("the leader has not sent " + name + ": " + e.getMessage(), e);
            }
        }
    }
}
