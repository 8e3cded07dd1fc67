package io.whatnot.node.port.etcd;

import com.google.common.hash.Hashing;
import io.whatnot.node.port.etcd.v3.ResponseHeader;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;

/** Makes the header that begins each reply. */
final class Headers {
    private final long clusterId;
    private final long memberId;
    private final LongSupplier term;

    /** The latest header. Replies that leave together often have the same one. */
    private volatile ResponseHeader latest = ResponseHeader.getDefaultInstance();

    Headers(String cluster, String node, LongSupplier term) {
        this.clusterId = id(cluster);
        this.memberId = id(node);
        this.term = term;
    }

    /** The id of a cluster or a node. It is never 0, which means none, and is positive for clients without unsigned numbers. */
    static long id(String name) {
        return Hashing.sha256().hashString(name, StandardCharsets.UTF_8).asLong() >>> 1 | 1;
    }

    long memberId() {
        return memberId;
    }

    ResponseHeader at(long revision) {
        long termNow = term.getAsLong();
        ResponseHeader header = latest;
        if (header.getRevision() != revision || header.getRaftTerm() != termNow || header.getMemberId() == 0) {
            header = ResponseHeader.newBuilder()
                    .setClusterId(clusterId)
                    .setMemberId(memberId)
                    .setRevision(revision)
                    .setRaftTerm(termNow)
                    .build();
            latest = header;
        }
        return header;
    }
}
