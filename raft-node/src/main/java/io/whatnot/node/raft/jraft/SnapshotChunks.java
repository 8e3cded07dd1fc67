package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.storage.io.FileReader;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;

/**
 * Serves the chunks of a snapshot to a node that catches up. JRaft reads a chunk into a buffer that it copies after each
 * KiB, so a chunk of 128 KiB would allocate 8 MiB on the leader. We let JRaft read small parts, and join them.
 */
final class SnapshotChunks extends GetFileRequestProcessor {
    private static final int PART_BYTES = 8 << 10;

    /** A node that asks for more gets a shorter chunk, and then asks for the rest. */
    static final int CHUNK_BYTES_MAX = 1 << 20;

    SnapshotChunks(Executor executor) {
        super(executor);
    }

    @Override
    public Message processRequest(GetFileRequest request, RpcRequestClosure done) {
        long wanted = Math.min(request.getCount(), CHUNK_BYTES_MAX);
        ByteString chunk = ByteString.EMPTY;
        while (true) {
            GetFileRequest next = request.toBuilder()
                    .setOffset(request.getOffset() + chunk.size())
                    .setCount(Math.min(PART_BYTES, wanted - chunk.size()))
                    .build();
            Message response = super.processRequest(next, done);
            if (!(response instanceof GetFileResponse part) || part.hasErrorResponse()) {
                return response;
            }
            chunk = chunk.concat(part.getData());
            if (part.getEof() || chunk.size() >= wanted) {
                return part.toBuilder()
                        .setData(chunk)
                        .setReadSize(part.getEof() ? FileReader.EOF : chunk.size())
                        .build();
            }
        }
    }
}
