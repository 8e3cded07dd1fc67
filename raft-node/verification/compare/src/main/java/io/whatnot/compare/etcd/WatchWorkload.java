package io.whatnot.compare.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import io.whatnot.node.port.etcd.v3.WatchCreateRequest;
import io.whatnot.node.port.etcd.v3.WatchRequest;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Puts below a prefix with 1,000 watches. Each watch has its own stream, and each member has a third of them. An operation
 * ends with each 1,000 delivered events, so the callers can't run ahead of the watches.
 */
final class WatchWorkload implements Workload {
    private static final int WATCHES = 1_000;
    private static final String PREFIX = "/bench/watched/";

    /** Only the events count. A member that is busy with watches may apply a put after its time-out. */
    private static final Connection.Replies UNREAD = new Connection.Replies() {
        @Override
        public void accept(ByteBuf reply) {}

        @Override
        public boolean mayTimeOut() {
            return true;
        }
    };

    private final Cluster cluster;
    private final List<Connection> connections;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private int created;
    private int delivered;

    WatchWorkload(Cluster cluster) throws InterruptedException {
        this.cluster = cluster;
        connections = cluster.connect();
        WatchRequest request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(PREFIX))
                        .setRangeEnd(ByteString.copyFromUtf8("/bench/watched0")))
                .build();
        cluster.await(done -> {
            for (int i = 0; i < WATCHES; i++) {
                connections
                        .get(i % connections.size())
                        .call("Watch/Watch", request, false, reply -> receive(reply, done));
            }
        });
    }

    private void receive(ByteBuf reply, Runnable allCreated) throws IOException {
        int events = countEvents(reply);
        if (events == 0) {
            WatchResponse response = WatchResponse.parseFrom(reply.nioBuffer());
            KeyWorkloads.require(!response.getCanceled(), response);
            if (response.getCreated() && ++created == WATCHES) {
                allCreated.run();
            }
        }
        for (delivered += events; delivered >= WATCHES; delivered -= WATCHES) {
            waiting.remove().run();
        }
    }

    /** Decoding the events would cost the client more than sending them costs a server. */
    private static int countEvents(ByteBuf reply) throws IOException {
        CodedInputStream fields = CodedInputStream.newInstance(reply.nioBuffer());
        int events = 0;
        for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
            events += WireFormat.getTagFieldNumber(tag) == WatchResponse.EVENTS_FIELD_NUMBER ? 1 : 0;
            fields.skipField(tag);
        }
        return events;
    }

    @Override
    public void operate(int caller, Runnable done) {
        waiting.add(done);
        cluster.call("KV/Put", KeyWorkloads.put(PREFIX, caller), UNREAD);
    }

    @Override
    public int units() {
        return WATCHES;
    }

    @Override
    public void close() throws InterruptedException {
        cluster.await(done -> {
            connections.forEach(Connection::close);
            done.run();
        });
    }
}
