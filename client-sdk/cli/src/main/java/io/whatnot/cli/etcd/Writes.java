package io.whatnot.cli.etcd;

import io.whatnot.core.model.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** Gathers changes of the target into transactions, and gives the target each lease before its first key. */
final class Writes {
    private static final int OPERATIONS_MAX = 128;
    private static final int BYTES_MAX = 1 << 20;

    private final Source source;
    private final Target target;
    private final Set<Long> granted = new HashSet<>();
    private final Set<Long> ended = new HashSet<>();
    private final List<Entry> puts = new ArrayList<>();
    private final List<Key> deletes = new ArrayList<>();
    private int bytes;

    Writes(Source source, Target target) {
        this.source = source;
        this.target = target;
    }

    /** If the key's lease has ended in the source, the target must not have the key either. */
    void put(Entry entry) throws IOException {
        if (entry.hasLease() && !grantOnce(entry.lease())) {
            delete(entry.key());
            return;
        }
        makeRoomFor(entry.bytes());
        puts.add(entry);
    }

    void delete(Key key) throws IOException {
        makeRoomFor(key.size());
        deletes.add(key);
    }

    /** Whether the lease has ended in the source or in the target since the copy began. */
    boolean hasEnded(long lease) throws IOException {
        if (!ended.contains(lease) && target.ttlSeconds(lease).isEmpty()) {
            ended.add(lease);
        }
        return ended.contains(lease);
    }

    void flush() throws IOException {
        while (!puts.isEmpty() || !deletes.isEmpty()) {
            try {
                target.write(puts, deletes);
                puts.clear();
                deletes.clear();
            } catch (Refusal refusal) {
                if (refusal.says(Refusal.TOO_LARGE) && puts.size() == 1) {
                    Entry large = puts.get(0);
                    throw new IOException(
                            "key " + large.key() + " has " + large.bytes() + " bytes with its value, but Whatnot takes"
                                    + " requests of at most 1.5 MiB. Make it smaller, or leave it out with --prefix",
                            refusal);
                }
                if (!refusal.says(Refusal.NO_SUCH_LEASE) || !dropKeysOfEndedLeases()) {
                    throw refusal;
                }
            }
        }
        bytes = 0;
    }

    /** Returns false if the lease has ended. It is never granted twice: that would bring back only some of its keys. */
    private boolean grantOnce(long lease) throws IOException {
        if (!ended.contains(lease) && granted.add(lease)) {
            OptionalLong ttlSeconds = source.ttlSeconds(lease);
            if (ttlSeconds.isPresent()) {
                target.grant(lease, ttlSeconds.getAsLong());
            } else {
                ended.add(lease);
            }
        }
        return !ended.contains(lease);
    }

    private void makeRoomFor(int size) throws IOException {
        if (puts.size() + deletes.size() == OPERATIONS_MAX || bytes + size > BYTES_MAX) {
            flush();
        }
        bytes += size;
    }

    private boolean dropKeysOfEndedLeases() throws IOException {
        boolean dropped = false;
        for (Entry entry : List.copyOf(puts)) {
            if (entry.hasLease() && hasEnded(entry.lease())) {
                puts.remove(entry);
                deletes.add(entry.key());
                dropped = true;
            }
        }
        return dropped;
    }
}
