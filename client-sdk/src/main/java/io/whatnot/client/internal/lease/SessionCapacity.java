package io.whatnot.client.internal.lease;

import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.connection.RequestSender;
import io.whatnot.client.internal.session.ClientSession;
import io.whatnot.client.internal.session.SessionKeeper;
import io.whatnot.client.internal.session.Uses;
import io.whatnot.core.model.ReadableDuration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Makes lease requests wait in the client while the session is full. Guarded by the client lock.
 *
 * <p>The cluster lets a session hold or wait for {@code ownedMax} targets, and refuses further requests. A program with
 * more threads than that should slow down instead of failing. So each request reserves its targets before it is first
 * sent. They are freed when the cluster has refused the request, or has confirmed its cancel or its release.
 *
 * <p>Owners that already hold a lease go first, because they free capacity when they finish. Other requests leave them the
 * last hundredth, unless no request is under way. Otherwise the waiters for a hot lock would keep its holder from taking a
 * second one. The cluster can't see this queue, so the class itself ends the waits that are hopeless:
 *
 * <ul>
 *   <li>If nothing is freed for a second, the requests that should not wait fail. The waiting holders may be in a deadlock,
 *       so the youngest of their requests fails too.
 *   <li>If nothing is freed for a request timeout, the program has probably leaked its leases, and all requests fail.
 * </ul>
 */
final class SessionCapacity {
    /** Acknowledgements and a higher limit also add capacity, and nothing reports these. */
    private static final long CHECK_MILLIS = 100;

    private static final long DEADLOCK_MILLIS = 1_000;

    private final ClientContext context;
    private final SessionKeeper sessions;
    private final OwnerState.All owners;
    private final Uses uses;
    private final RestartableTimer nextCheck;

    // The waiting requests, oldest first.
    private final SequencedSet<LeaseTicket> ofHolders = new LinkedHashSet<>();
    private final SequencedSet<LeaseTicket> ofOthers = new LinkedHashSet<>();

    private int reserved;

    /** How many requests have reserved their targets, and are neither granted nor over. */
    private int underWay;

    /** Since when requests wait, and nothing was freed although the cluster works. */
    private long stalledSinceNanos;

    /** The same, or since a holder's request has last failed for that reason. */
    private long deadlockedSinceNanos;

    private boolean isCheckQueued;

    SessionCapacity(SessionKeeper sessions, OwnerState.All owners, Uses uses) {
        this.context = sessions.context();
        this.sessions = sessions;
        this.owners = owners;
        this.uses = uses;
        this.nextCheck = context.timer(this::check);
    }

    /** Reserves the targets of a request, or queues it and returns false. */
    boolean reserve(LeaseTicket request) {
        OwnerState owner = owners.find(request.owner());
        boolean ofHolder = owner != null && owner.isHolding();
        boolean isFirst = ofHolder ? ofHolders.isEmpty() : !hasWaiters();
        // The copy of a cached lease must not wait: it keeps its use open, and the cluster needs it to find deadlocks.
        if (request.request().copyOf() != 0 || canNeverFit(request) || (isFirst && fits(request, ofHolder))) {
            take(request);
            return true;
        }
        if (!hasWaiters()) {
            restartStall();
        }
        (ofHolder ? ofHolders : ofOthers).add(request);
        checkSoon();
        return false;
    }

    private void take(LeaseTicket request) {
        reserved += request.size();
        underWay++;
    }

    /** A request that has reserved its targets is granted, and its lease has them now; or it is over. */
    void settled() {
        if (--underWay == 0 && hasWaiters()) {
            checkSoon();
        }
    }

    /** Takes a request out of the queue. */
    void remove(LeaseTicket request) {
        ofHolders.remove(request);
        ofOthers.remove(request);
        if (hasWaiters()) {
            checkSoon();
        } else {
            nextCheck.stop();
        }
    }

    /** Returns reserved targets. */
    void free(int targets) {
        reserved -= targets;
        if (hasWaiters()) {
            restartStall();
            checkSoon();
        }
    }

    /** Describes the full session, for the error of a request that stops waiting. */
    String describe() {
        return "this client's session holds or waits for " + reserved + " paths, and its limit is "
                + sessions.sender().ownedMax() + " (setting ownedMax)";
    }

    private boolean hasWaiters() {
        return !ofHolders.isEmpty() || !ofOthers.isEmpty();
    }

    /** The cluster refuses such a request. */
    private boolean canNeverFit(LeaseTicket request) {
        return request.size() > sessions.sender().ownedMax();
    }

    private boolean fits(LeaseTicket request, boolean ofHolder) {
        ClientSession session = sessions.current();
        int endings = session == null ? 0 : session.endingsKept();
        int limit = sessions.sender().ownedMax();
        int leftForHolders = ofHolder || underWay == 0 ? 0 : limit / 100;
        return reserved == 0 || reserved + endings + request.size() <= limit - leftForHolders;
    }

    /** Checks after the current change, which may be in the middle of ending the session. */
    private void checkSoon() {
        if (!isCheckQueued) {
            isCheckQueued = true;
            context.lock()
                    .later(() -> context.lock().run(() -> {
                        isCheckQueued = false;
                        check();
                    }));
        }
    }

    private void check() {
        while (hasWaiters()) {
            LeaseTicket first = ofHolders.isEmpty() ? ofOthers.getFirst() : ofHolders.getFirst();
            if (!fits(first, !ofHolders.isEmpty()) && !canNeverFit(first)) {
                nextCheck.startIfStopped(CHECK_MILLIS);
                uses.makeRoom();
                endHopelessWaits();
                return;
            }
            remove(first);
            take(first);
            first.capacityReserved();
        }
    }

    private void endHopelessWaits() {
        RequestSender sender = sessions.sender();
        if (!sender.isServed() || sender.recoveryLeftMillis() > 0) {
            restartStall();
        } else if (hasPassed(context.requestMillis(), stalledSinceNanos)) {
            String why = "None was released for " + ReadableDuration.ofMillis(context.requestMillis());
            Stream.concat(ofHolders.stream(), ofOthers.stream()).toList().forEach(each -> each.lacksCapacity(why));
        } else if (hasPassed(DEADLOCK_MILLIS, deadlockedSinceNanos)) {
            deadlockedSinceNanos = context.nanoTime();
            Stream.concat(ofHolders.stream(), ofOthers.stream())
                    .filter(each -> each.request().waitMillis() == 0)
                    .toList()
                    .forEach(each ->
                            each.lacksCapacity("None was released for a second, and the request does not wait"));
            if (!ofHolders.isEmpty()) {
                ofHolders.getLast().lacksCapacity("Its owner holds some of them, so a longer wait could be a deadlock");
            }
        }
    }

    private void restartStall() {
        stalledSinceNanos = context.nanoTime();
        deadlockedSinceNanos = stalledSinceNanos;
    }

    private boolean hasPassed(long millis, long sinceNanos) {
        return context.nanoTime() - sinceNanos >= TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
