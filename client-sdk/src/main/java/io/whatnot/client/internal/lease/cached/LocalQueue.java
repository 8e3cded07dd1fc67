package io.whatnot.client.internal.lease.cached;

import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Target;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The cached lease on some targets, and the requests that wait for it inside the client, in order of arrival. If there is no
 * lease, only the first request asks the cluster: a second one would recall what the first gets. Guarded by the client lock.
 */
final class LocalQueue {
    /** What requests must have in common to get the same lease. */
    record Key(String namespace, List<Target> targets) {
        static Key of(LeaseCommand.Acquire request) {
            return new Key(request.namespace(), request.targets());
        }
    }

    final Key key;

    private final CachedLeases all;
    private @Nullable CachedLease lease;
    private @Nullable CachedAcquire asker;
    private Set<CachedAcquire> waiting = Collections.emptySet(); // most queues never have a queue
    private boolean isAdvancing;

    LocalQueue(CachedLeases all, Key key) {
        this.all = all;
        this.key = key;
    }

    /** The lease, if the client can prove that it holds it. */
    @Nullable
    CachedLease provenLease() {
        CachedLease now = lease;
        return now != null && now.held.isHeld() ? now : null;
    }

    boolean hasLease() {
        return lease != null;
    }

    /** The position of a waiting request, from 1. */
    int position(CachedAcquire ask) {
        int position = 1;
        for (CachedAcquire earlier : waiting) {
            if (earlier == ask) {
                break;
            }
            position++;
        }
        return position;
    }

    /** Whether a new request would have to wait inside the client. */
    boolean isBusy() {
        return lease != null || asker != null || !waiting.isEmpty();
    }

    void enqueue(CachedAcquire ask) {
        if (waiting.isEmpty()) {
            waiting = new LinkedHashSet<>();
        }
        waiting.add(ask);
    }

    void letAsk(CachedAcquire ask) {
        asker = ask;
        ask.askTheCluster();
    }

    /** Removes a request that waits or asks. The caller must advance the queue. */
    void remove(CachedAcquire ask) {
        if (asker == ask) {
            asker = null;
        } else {
            waiting.remove(ask);
        }
    }

    void leaseArrives(CachedLease granted) {
        lease = granted;
    }

    void leaseLeaves() {
        lease = null;
        advance();
    }

    /** Serves the first requests, as far as possible. */
    void advance() {
        if (isAdvancing) { // a request that fails at once calls this again
            return;
        }
        isAdvancing = true;
        try {
            boolean isServing = true;
            while (isServing && !waiting.isEmpty()) {
                isServing = serve(waiting.iterator().next());
            }
        } finally {
            isAdvancing = false;
        }
        if (!isBusy()) {
            all.remove(this);
        }
    }

    private boolean serve(CachedAcquire first) {
        CachedLease proven = provenLease();
        if (proven != null && proven.admits(null)) {
            first.use(proven);
            return true;
        }
        if (proven == null && asker == null) {
            waiting.remove(first);
            letAsk(first);
            return true;
        }
        return false;
    }

    /** Lets all requests ask for themselves, so that they fail together, and not one time-out after the other. */
    void disband() {
        boolean wasAdvancing = isAdvancing;
        isAdvancing = true;
        List.copyOf(waiting).forEach(CachedAcquire::moveToTheCluster);
        isAdvancing = wasAdvancing;
    }
}
