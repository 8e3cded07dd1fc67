package io.whatnot.node.etcd.oracle;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.whatnot.node.port.etcd.v3.ResponseHeader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * Pairs etcd's revisions with Whatnot's. They are equal until {@link #allowGaps}. From then on, native commands take
 * revisions too, so each write has a revision on each side, and only their order is the same.
 */
final class Revisions {
    /** No run reaches this revision, on either side. */
    static final long FAR_FUTURE = 1L << 40;

    private long current = 1;
    private long compacted;
    private long equalUpTo = Long.MAX_VALUE;

    /** Whatnot's revisions for those of etcd after {@link #equalUpTo}. */
    private final List<Long> later = new ArrayList<>();

    /** etcd's current revision. */
    long current() {
        return current;
    }

    /** The revision of etcd's last compaction, or 0. */
    long compacted() {
        return compacted;
    }

    void compactedAt(long revision) {
        compacted = revision;
    }

    boolean hasGaps() {
        return equalUpTo != Long.MAX_VALUE;
    }

    void allowGaps() {
        equalUpTo = current;
    }

    /** Takes note of the revisions in two answers to one request. */
    void answered(long etcd, long whatnot) {
        if (etcd > current + 1) {
            throw new IllegalStateException(
                    "etcd's revision has jumped from " + current + " to " + etcd + ". Does another client use it?");
        } else if (etcd > current) {
            if (hasGaps()) {
                later.add(Math.max(whatnot, toWhatnot(current) + 1)); // a revision that has not grown then differs
            }
            current = etcd;
        }
    }

    /** Translates a request that is written for etcd. */
    Message toWhatnot(Message request) {
        return hasGaps() ? Messages.rewrite(request, part -> translate(part, this::toWhatnot)) : request;
    }

    /** Translates a reply of Whatnot. A header may have any revision of a gap, but a key only that of a write. */
    Message toEtcd(Message reply) {
        return hasGaps()
                ? Messages.rewrite(
                        reply,
                        part -> translate(part, part instanceof ResponseHeader ? this::lastWriteUpTo : this::writeAt))
                : reply;
    }

    private long toWhatnot(long revision) {
        return revision <= equalUpTo || revision >= FAR_FUTURE
                ? revision
                : revision <= current
                        ? later.get((int) (revision - equalUpTo - 1))
                        : toWhatnot(current) + revision - current;
    }

    private long lastWriteUpTo(long revision) {
        int index = Collections.binarySearch(later, revision);
        return revision <= equalUpTo ? revision : equalUpTo + (index >= 0 ? index + 1 : -index - 1);
    }

    /** Negative if no write has this revision. */
    private long writeAt(long revision) {
        long write = lastWriteUpTo(revision);
        return toWhatnot(write) == revision ? write : -revision;
    }

    private static Message translate(Message message, LongUnaryOperator translation) {
        Message.Builder translated = message.toBuilder();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if ((field.getName().endsWith("revision") || field.getName().equals("rev")) && message.hasField(field)) {
                translated.setField(field, translation.applyAsLong((Long) message.getField(field)));
            }
        }
        return translated.build();
    }
}
