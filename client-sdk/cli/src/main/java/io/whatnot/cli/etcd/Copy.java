package io.whatnot.cli.etcd;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRange;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a range of the target equal to one revision of the source, and compares the two afterwards. It writes only what
 * differs, so a copy that follows a broken one has less to do.
 */
public final class Copy {
    private static final int ATTEMPTS_MAX = 5;

    private final Source source;
    private final Target target;
    private final KeyRange range;
    private final LongConsumer progress;
    private long keysRead;

    /**
     * What the target has after a copy. The components are the keys of {@code --output json}.
     *
     * @param revision the source's revision that was copied
     * @param bytes the size of keys and values
     * @param expired keys that are missing because their lease has ended during the copy
     * @param sourceChange a change of the source after that revision, in words. Deletions of leased keys don't count
     */
    public record Copied(
            long revision, long keys, long bytes, long leases, long expired, Optional<String> sourceChange) {}

    Copy(Source source, Target target, KeyRange range, LongConsumer progress) {
        this.source = source;
        this.target = target;
        this.range = range;
        this.progress = progress;
    }

    /** If the source compacts the revision meanwhile, the copy starts again with the newest one. */
    Copied run() throws IOException {
        for (int attempt = 1; ; attempt++) {
            long revision = source.revision(range);
            try {
                Writes writes = new Writes(source, target);
                write(revision, writes);
                return verify(revision, writes);
            } catch (Refusal refusal) {
                if (!refusal.says(Refusal.COMPACTED)) {
                    throw refusal;
                }
                if (attempt == ATTEMPTS_MAX) {
                    throw new IOException(
                            "the source has compacted the revision that was being copied, " + ATTEMPTS_MAX
                                    + " times. Stop the clients that write to it, or its automatic compaction",
                            refusal);
                }
            }
        }
    }

    private void write(long revision, Writes writes) throws IOException {
        walk(revision, (key, original, copy) -> {
            if (original == null) {
                writes.delete(key);
            } else if (copy == null || !copy.isCopyOf(original) || original.hasLease()) {
                writes.put(original); // an equal key with a lease may have expired since it was read
            }
        });
        writes.flush();
    }

    private Copied verify(long revision, Writes writes) throws IOException {
        Tally tally = new Tally();
        walk(revision, (key, original, copy) -> {
            if (original != null && copy != null && copy.isCopyOf(original)) {
                tally.add(copy);
            } else if (original != null && copy == null && original.hasLease() && writes.hasEnded(original.lease())) {
                tally.expired++;
            } else {
                throw new IOException("after the copy, key " + key + " in the target differs from the source."
                        + " Stop the clients that write to the target");
            }
        });
        return new Copied(
                revision, tally.keys, tally.bytes, tally.leases.size(), tally.expired, changeAfter(revision, tally));
    }

    /** Reads only the present, because the copied revision may be compacted by now. */
    private Optional<String> changeAfter(long revision, Tally copied) throws IOException {
        if (source.revision(range) == revision) {
            return Optional.empty();
        }
        long lastingKeys = 0;
        Cursor present = new Cursor(source, range, Source.NOW);
        for (Entry entry = present.next(); entry != null; entry = present.next()) {
            if (entry.modRevision() > revision) {
                return Optional.of("key " + entry.key() + " was written at revision " + entry.modRevision());
            }
            lastingKeys += entry.hasLease() ? 0 : 1;
        }
        long deleted = copied.lastingKeys - lastingKeys;
        return deleted == 0
                ? Optional.empty()
                : Optional.of(deleted == 1 ? "a key was deleted" : deleted + " keys were deleted");
    }

    /** Visits each key that the source or the target has. A visitor may change the target at the visited key and below. */
    private void walk(long revision, Visitor visitor) throws IOException {
        Cursor originals = new Cursor(source, range, revision);
        Cursor copies = new Cursor(target, range, Source.NOW);
        Entry original = originals.next();
        Entry copy = copies.next();
        while (true) {
            if (original != null && (copy == null || original.key().compareTo(copy.key()) < 0)) {
                visitor.visit(original.key(), original, null);
                original = originals.next();
            } else if (copy == null) {
                return;
            } else if (original != null && original.key().equals(copy.key())) {
                visitor.visit(copy.key(), original, copy);
                original = originals.next();
                copy = copies.next();
            } else {
                visitor.visit(copy.key(), null, copy);
                copy = copies.next();
            }
            progress.accept(++keysRead);
        }
    }

    private interface Visitor {
        void visit(Key key, @Nullable Entry original, @Nullable Entry copy) throws IOException;
    }

    private static final class Tally {
        final Set<Long> leases = new HashSet<>();
        long keys;
        long lastingKeys;
        long bytes;
        long expired;

        void add(Entry entry) {
            keys++;
            bytes += entry.bytes();
            if (entry.hasLease()) {
                leases.add(entry.lease());
            } else {
                lastingKeys++;
            }
        }
    }
}
