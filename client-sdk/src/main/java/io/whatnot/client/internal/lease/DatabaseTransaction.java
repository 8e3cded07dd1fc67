package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseLostException;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leases of one transaction of the application's database.
 *
 * <p>A program reads a row under a lease, writes it, and closes the lease. But others see that write only after the commit, so the
 * next holder would read the old row. Therefore a transaction keeps each lease that its thread takes or closes, until it has ended.
 * It commits only while it holds them all.
 *
 * <p>A request that repeats a closed one gets that lease back. So a loop needs only one, and does not wait for its own permits.
 *
 * <p>Only the transaction's thread uses it. {@link SpringTransactions} tells it what happens.
 */
public final class DatabaseTransaction {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final boolean HAS_SPRING = hasSpring();

    /** What two requests must have in common to get the same lease. The command has no wait time. */
    record Request(LeaseKeeper keeper, LeaseCommand.Acquire command, String owner) {}

    private final Set<HeldLease> kept = new LinkedHashSet<>();
    private final Map<Request, Set<HeldLease>> closed = new HashMap<>();
    private final List<Runnable> afterCommit = new ArrayList<>();

    /** The innermost transaction that is suspended while this one runs. */
    private final @Nullable DatabaseTransaction suspended;
    /** The innermost of those that the thread can still write to, because it has another database. It keeps the same leases. */
    private final @Nullable DatabaseTransaction enclosing;

    DatabaseTransaction(@Nullable DatabaseTransaction suspended, @Nullable DatabaseTransaction enclosing) {
        this.suspended = suspended;
        this.enclosing = enclosing;
    }

    private static boolean hasSpring() {
        try {
            Class.forName("org.springframework.transaction.support.TransactionSynchronizationManager");
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** The transaction of this thread; null if it has none. */
    public static @Nullable DatabaseTransaction current() {
        return HAS_SPRING ? SpringTransactions.current(true) : null;
    }

    /** The transaction of this thread, or else the innermost one that is suspended and has asked for a lease. */
    static @Nullable DatabaseTransaction innermost() {
        DatabaseTransaction current = current();
        return current == null && HAS_SPRING ? SpringTransactions.suspended() : current;
    }

    /** The tasks that wait for the commit of any transaction of this thread. */
    public static Stream<Runnable> allAfterCommit() {
        return Stream.iterate(innermost(), Objects::nonNull, each -> each.suspended)
                .flatMap(each -> each.afterCommit.stream());
    }

    /** Throws if this thread's transaction has lost a lease. For an adapter that is called later than Spring's callbacks are. */
    public static void checkCurrent() {
        DatabaseTransaction current = SpringTransactions.current(false);
        if (current != null) {
            current.beforeCommit();
        }
    }

    /** Whether this thread's transaction already keeps leases that cover these targets. */
    public static boolean keepsAll(List<Target> targets) {
        DatabaseTransaction current = SpringTransactions.current(false);
        return current != null
                && targets.stream()
                        .allMatch(target -> current.kept.stream()
                                .flatMap(lease -> lease.targets().stream())
                                .anyMatch(held -> held.covers(target)));
    }

    // ---- while it runs

    void keep(HeldLease lease) {
        if (!kept.contains(lease) && lease.addKeeper()) {
            kept.add(lease);
            if (enclosing != null) {
                enclosing.keep(lease);
            }
        }
    }

    /** The thread closes a lease that was open. */
    void closes(HeldLease lease, @Nullable Request request) {
        keep(lease);
        if (request != null) {
            closed.computeIfAbsent(request, first -> new HashSet<>(2)).add(lease);
        }
        if (enclosing != null) {
            enclosing.closes(lease, request);
        }
    }

    /** Opens a lease again that was closed in this transaction or a suspended one; null if there is none. It may be lost. */
    @Nullable
    HeldLease reopen(Request request) {
        for (HeldLease lease : closed.getOrDefault(request, Set.of())) {
            if (!lease.isOpen()) {
                lease.reopen();
                return lease;
            }
        }
        return suspended == null ? null : suspended.reopen(request);
    }

    /** Whether a request of another owner may have to wait for the end of this transaction. */
    boolean mayBlock(LeaseCommand.Acquire request) {
        return kept.stream()
                .anyMatch(lease -> !lease.isOpen()
                        && (lease.conflictsWith(request) || (request.isClaim() && lease instanceof ClientClaim)));
    }

    /** The tasks that run after the commit, before the leases end. A rollback to a savepoint drops those that came after it. */
    public List<Runnable> afterCommit() {
        return afterCommit;
    }

    // ---- waiting

    /** The wait of a request that names none. */
    Duration defaultWait() {
        long millis = SpringTransactions.millisLeft().orElse(WAIT.toMillis());
        return Duration.ofMillis(Math.clamp(millis, 1, LeaseCommand.TTL_MILLIS_MAX));
    }

    /** Explains the end of a default wait. Returns any other failure as it is. */
    static WhatnotException afterDefaultWait(WhatnotException failure) {
        return failure.code() != ErrorCode.LOCK_TIMEOUT
                ? failure
                : adding(
                        failure,
                        "Inside a transaction the default wait is the rest of its time-out, or else "
                                + ReadableDuration.of(WAIT)
                                + ", because the holder may wait for a row or a connection that"
                                + " this transaction has, and the cluster can't see such a deadlock. Take the lease before"
                                + " the transaction begins, as @WithLease does, or name a wait time");
    }

    /**
     * Explains that the session is at its limit, or that a pool is full, if this transaction may have a part in that. Returns any other
     * failure as it is.
     */
    WhatnotException atTheLimit(LeaseCommand.Acquire request, WhatnotException failure) {
        boolean lacksSlots =
                request.isClaim() && (failure.code() == ErrorCode.LOCK_TIMEOUT || failure.code() == ErrorCode.DEADLOCK);
        long count = !lacksSlots && failure.code() != ErrorCode.RESOURCE_EXHAUSTED
                ? 0
                : kept.stream()
                        .filter(lease -> !lease.isOpen() && (!lacksSlots || lease instanceof ClientClaim))
                        .count();
        return count == 0
                ? failure
                : adding(
                        failure,
                        "This thread's transaction keeps " + count + " closed " + (lacksSlots ? "claims" : "leases")
                                + " until it has ended. Commit more often, or "
                                + (lacksSlots ? "claim all slots at once" : "lock a prefix")
                                + ". If they protect nothing that it writes, take them from namespace.releasingEarly()");
    }

    private static WhatnotException adding(WhatnotException failure, String advice) {
        return Errors.of(
                new Refused(failure.code(), failure.explanation() + ". " + advice, failure.detail()),
                failure.outcome());
    }

    // ---- ending

    /** Throws if the transaction must not commit. */
    void beforeCommit() {
        for (HeldLease lease : kept) {
            if (!lease.isHeld()) {
                throw new LeaseLostException(
                        lease.reason(),
                        "the lease on " + lease.targets()
                                + " was lost before the commit, so the transaction is rolled back: " + lease.reason()
                                + ". Repeat the transaction");
            }
        }
    }

    void ended(boolean hasCommitted) {
        try {
            if (hasCommitted && enclosing != null) {
                enclosing.afterCommit.addAll(afterCommit);
            } else if (hasCommitted) {
                afterCommit.forEach(Runnable::run);
            }
        } finally {
            Map<HeldLease, CompletableFuture<Void>> releases = new LinkedHashMap<>();
            for (HeldLease lease : kept) {
                if (lease.removeKeeper()) {
                    releases.put(lease, lease.release());
                }
            }
            releases.forEach(HeldLease::awaitRelease);
        }
    }
}
