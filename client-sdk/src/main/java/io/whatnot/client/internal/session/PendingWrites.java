package io.whatnot.client.internal.session;

import io.whatnot.client.internal.base.Owners;
import io.whatnot.core.model.LeaseId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The unanswered writes of each owner, and those that name each lease. They rely on a lease, and both the client and the
 * leader let releases overtake. So a release is sent only after the earlier ones have ended. Guarded by the client lock.
 */
final class PendingWrites {
    /** The writes and waiting releases of each owner and each lease, oldest first. The first is an unanswered write. */
    private final Map<Object, Deque<Entry>> queues = new HashMap<>();

    /** For each release that waits, the later writes that name its lease. */
    private final Map<LeaseId, List<Runnable>> behindReleases = new HashMap<>();

    sealed interface Entry {}

    private record Release(Runnable send) implements Entry {}

    final class Write implements Entry {
        private final List<Object> keys;
        private boolean hasEnded;

        private Write(List<Object> keys) {
            this.keys = keys;
        }

        /** It is answered, or has failed. */
        void ended() {
            hasEnded = true;
            keys.forEach(PendingWrites.this::advance);
        }
    }

    Write add(String owner, List<LeaseId> leases) {
        List<Object> keys = new ArrayList<>(leases);
        if (!owner.equals(Owners.FRESH)) {
            keys.add(owner);
        }
        Write write = new Write(keys);
        keys.forEach(
                key -> queues.computeIfAbsent(key, _ -> new ArrayDeque<>(2)).add(write));
        return write;
    }

    /** Whether an unanswered write may rely on this lease. */
    boolean mayRelyOn(LeaseId lease, String owner) {
        return !queues.isEmpty() && (queues.containsKey(owner) || queues.containsKey(lease));
    }

    /** Runs {@code send} when the present writes that may rely on this lease have ended; at once if there are none. */
    void afterThoseOf(LeaseId lease, String owner, Runnable send) {
        List<Runnable> later = new ArrayList<>();
        behindReleases.put(lease, later);
        after(
                owner,
                () -> after(lease, () -> {
                    behindReleases.remove(lease);
                    send.run();
                    later.forEach(Runnable::run);
                }));
    }

    boolean holdsBackReleaseOf(LeaseId lease) {
        return behindReleases.containsKey(lease);
    }

    /** If the release of one of these leases waits, returns true, and runs {@code send} after it. Such a write must fail. */
    boolean putBehindRelease(List<LeaseId> leases, Runnable send) {
        for (LeaseId lease : leases) {
            List<Runnable> later = behindReleases.get(lease);
            if (later != null) {
                later.add(send);
                return true;
            }
        }
        return false;
    }

    private void after(Object key, Runnable send) {
        Deque<Entry> queue = queues.get(key);
        if (queue == null) {
            send.run();
        } else {
            queue.add(new Release(send));
        }
    }

    private void advance(Object key) {
        for (Deque<Entry> queue = queues.get(key); queue != null; queue = queues.get(key)) {
            if (queue.element() instanceof Write write && !write.hasEnded) {
                return;
            }
            Entry first = queue.remove();
            if (queue.isEmpty()) {
                queues.remove(key);
            }
            if (first instanceof Release(Runnable send)) {
                send.run();
            }
        }
    }
}
