package io.whatnot.node.port.etcd;

import io.whatnot.node.port.etcd.v3.ResponseHeader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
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
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(hash).order(ByteOrder.LITTLE_ENDIAN).getLong() >>> 1 | 1;
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every Java has SHA-256", e);
        }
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
