package io.whatnot.client.internal.lease.transaction;

import io.whatnot.client.SemaphoreClaim;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.lease.HeldLease;
import io.whatnot.client.internal.lease.HeldLease.Commits;
import io.whatnot.client.internal.lease.LeaseKeeper;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies one rule to a transaction of the application's database: under a lease, it sees what the previous holder has committed,
 * and it commits only while the lease is held.
 *
 * <ul>
 *   <li><b>Reading.</b> A transaction that already has a snapshot gets no new lease. Entities that were loaded before a lease are
 *       marked as old, and the mapper verifies them before it writes them.
 *   <li><b>Keeping.</b> Others see a write only after the commit. So the transaction keeps each lease that its thread takes or closes,
 *       until it has ended. A request that repeats a closed one gets that lease back, so a loop needs only one.
 *   <li><b>Committing.</b> After the last flush, it checks those that it keeps, and the {@link ThreadLeases} around it.
 * </ul>
 *
 * <p>Only the transaction's thread uses it. {@link SpringTransactions} tells it what happens.
 */
public final class DatabaseTransaction {
    /** The default wait where a deadlock would be invisible to the cluster. */
    public static final Duration UNSEEN_DEADLOCK = Duration.ofSeconds(30);

    private static final boolean HAS_SPRING =
            has("org.springframework.transaction.support.TransactionSynchronizationManager");
    private static final boolean HAS_JDBC = HAS_SPRING && has("org.springframework.jdbc.datasource.ConnectionHolder");

    private static final @Nullable OrmSessions ORM =
            HAS_SPRING && has("org.springframework.orm.jpa.EntityManagerHolder") && has("org.hibernate.Session")
                    ? ServiceLoader.load(OrmSessions.class, OrmSessions.class.getClassLoader())
                            .findFirst()
                            .orElse(null)
                    : null;

    /** Orders leases and the mapper's reads. It only counts if there is a mapper. */
    private static final AtomicLong LEASES = new AtomicLong();

    /** What two requests must have in common to get the same lease. */
    record Request(LeaseKeeper keeper, LeaseCommand.Acquire command, String owner) {
        /** Leaves out the wait. Claims are not reentrant, so it also leaves out their owners and labels. */
        static Request of(LeaseSource source, LeaseCommand.Acquire asked, String owner) {
            return asked.isClaim()
                    ? new Request(
                            source.keeper(),
                            new LeaseCommand.Acquire(asked.namespace(), asked.targets(), asked.ttlMillis(), 0, ""),
                            "")
                    : new Request(source.keeper(), asked.waiting(0), owner);
        }
    }

    private final Set<TakenLease> kept = new LinkedHashSet<>();
    private final Map<Request, Set<TakenLease>> closed = new HashMap<>();
    private final List<Runnable> afterCommit = new ArrayList<>();
    private final List<Runnable> afterEnd = new ArrayList<>();

    private Snapshots.State snapshot = HAS_JDBC ? Snapshots.State.NOT_YET : Snapshots.State.NEVER;

    /** The leases of its last check, if that has passed and the transaction has not ended. */
    private List<TakenLease> checked = List.of();

    /** The innermost transaction that is suspended while this one runs. */
    private final @Nullable DatabaseTransaction suspended;
    /** The innermost of those that the thread can still write to, because it has another database. It keeps the same leases. */
    private final @Nullable DatabaseTransaction enclosing;

    DatabaseTransaction(@Nullable DatabaseTransaction suspended, @Nullable DatabaseTransaction enclosing) {
        this.suspended = suspended;
        this.enclosing = enclosing;
    }

    private static boolean has(String type) {
        try {
            Class.forName(type, false, DatabaseTransaction.class.getClassLoader());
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
    public static @Nullable DatabaseTransaction innermost() {
        DatabaseTransaction current = current();
        return current == null && HAS_SPRING ? SpringTransactions.suspended() : current;
    }

    /** The tasks that wait for the commit of any transaction of this thread. */
    public static Stream<Runnable> allAfterCommit() {
        return Stream.iterate(innermost(), Objects::nonNull, each -> each.suspended)
                .flatMap(each -> each.afterCommit.stream());
    }

    // ---- reading

    /**
     * Prepares the thread's database work for a blocking request. Returns whether the grant will outdate the thread's entities.
     *
     * @throws IllegalStateException if its transaction could not see the previous holder's writes
     */
    static boolean beforeLease(LeaseSource source, List<Target> targets) {
        DatabaseTransaction transaction = source.transaction();
        boolean asksDatabase = transaction != null && transaction.snapshot != Snapshots.State.NEVER;
        boolean hasSessions = ORM != null && ORM.exist();
        if (!(asksDatabase || hasSessions) || isProtected(source, targets)) {
            return false;
        }
        if (transaction != null && asksDatabase) {
            transaction.requireNoSnapshot(targets);
        }
        if (ORM != null && hasSessions) {
            ORM.releaseIdleConnections();
        }
        return hasSessions;
    }

    /** Whether the thread's leases already protect all targets. It has then read their rows under a lease. */
    private static boolean isProtected(LeaseSource source, List<Target> targets) {
        List<TakenLease> around = ThreadLeases.protecting();
        for (Target target : targets) {
            boolean isProtected = anyProtects(around, source, target);
            for (DatabaseTransaction each = innermost(); each != null && !isProtected; each = each.suspended) {
                isProtected = anyProtects(each.kept, source, target);
            }
            if (!isProtected) {
                return false;
            }
        }
        return true;
    }

    private static boolean anyProtects(Collection<TakenLease> leases, LeaseSource source, Target target) {
        for (TakenLease lease : leases) {
            if (lease.protects(source, target) && !lease.source.releasesEarly() && !lease.mayHaveOtherWriters()) {
                return true;
            }
        }
        return false;
    }

    private void requireNoSnapshot(List<Target> targets) {
        if (snapshot == Snapshots.State.NOT_YET) {
            snapshot = Snapshots.ofThread();
        }
        if (snapshot == Snapshots.State.TAKEN) {
            throw new IllegalStateException("can't lock " + targets + ", because this transaction has already run a"
                    + " statement or set a savepoint, and its isolation level keeps the snapshot of the first read. It would not see what the"
                    + " previous holder has committed, so it will roll back. Take the lease first, or use"
                    + " @Transactional(isolation = READ_COMMITTED). If the lease protects nothing that this transaction reads,"
                    + " take it with releasingEarly");
        }
    }

    static void markEntitiesAsOld() {
        if (ORM != null) {
            ORM.markAsOld();
        }
    }

    /** Returns the number of a lease that has just been granted. */
    static long countLease() {
        return ORM == null ? 0 : LEASES.incrementAndGet();
    }

    /** Marks the moment of a read, for {@link #hasLeaseAfter}. */
    public static long leasesSoFar() {
        return LEASES.get();
    }

    /** Whether the thread works under a lease that was granted after this moment, and that its older ones don't cover. */
    public static boolean hasLeaseAfter(long leasesSoFar) {
        List<TakenLease> older = ThreadLeases.protecting();
        for (DatabaseTransaction each = innermost(); each != null; each = each.suspended) {
            older.addAll(each.kept);
        }
        List<TakenLease> newer =
                older.stream().filter(lease -> lease.number > leasesSoFar).toList();
        older.removeIf(lease -> lease.number > leasesSoFar);
        return !newer.stream()
                .allMatch(lease ->
                        lease.held.targets().stream().allMatch(target -> anyProtects(older, lease.source, target)));
    }

    /** The thread begins to work under a lease that it has not waited for. Its snapshot may be newer than the lease. */
    static void entered(TakenLease lease) {
        DatabaseTransaction transaction = lease.source.transaction();
        if (transaction == null || !transaction.kept.contains(lease)) {
            markEntitiesAsOld();
        }
        if (transaction != null) {
            transaction.keep(lease);
        }
    }

    // ---- keeping

    public void keep(TakenLease lease) {
        if (!kept.contains(lease) && lease.addKeeper()) {
            kept.add(lease);
            if (enclosing != null) {
                enclosing.keep(lease);
            }
        }
    }

    /** The thread closes a lease that was open. */
    void closes(TakenLease lease, @Nullable Request request) {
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
    TakenLease reopen(Request request) {
        for (TakenLease lease : closed.getOrDefault(request, Set.of())) {
            if (!lease.isOpen()) {
                lease.reopen();
                return lease;
            }
        }
        return suspended == null ? null : suspended.reopen(request);
    }

    /** Whether a request of another owner may have to wait for the end of this transaction. */
    public boolean mayBlock(LeaseCommand.Acquire request) {
        return kept.stream()
                .anyMatch(lease -> !lease.isOpen()
                        && (lease.held.conflictsWith(request)
                                || (request.isClaim() && lease.held instanceof SemaphoreClaim)));
    }

    /** The tasks that run after the commit, before the leases end. A rollback to a savepoint drops those that came after it. */
    public List<Runnable> afterCommit() {
        return afterCommit;
    }

    /** Runs a task when its leases have ended, however it ends. */
    void afterEnd(Runnable task) {
        if (enclosing == null) {
            afterEnd.add(task);
        } else {
            enclosing.afterEnd(task);
        }
    }

    // ---- waiting

    /** The wait of a request that names none. */
    public Duration defaultWait() {
        long millis = SpringTransactions.millisLeft().orElse(UNSEEN_DEADLOCK.toMillis());
        return Duration.ofMillis(Math.clamp(millis, 1, LeaseCommand.TTL_MILLIS_MAX));
    }

    /** Explains the end of a default wait. Returns any other failure as it is. */
    public static WhatnotException afterDefaultWait(WhatnotException failure) {
        return failure.code() != ErrorCode.LOCK_TIMEOUT || innermost() == null
                ? failure
                : adding(
                        failure,
                        "Inside a transaction the default wait is the rest of its time-out, or else "
                                + ReadableDuration.of(UNSEEN_DEADLOCK)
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
                        .filter(lease -> !lease.isOpen() && (!lacksSlots || lease.held instanceof SemaphoreClaim))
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

    // ---- committing

    /** Called among Spring's callbacks before the commit. They come before the mapper's flush, which can wait for row locks. */
    void beforeCommit() {
        check();
        if (ORM != null && !checked.isEmpty()) {
            ORM.afterLastFlush(this::checkAgain);
        }
    }

    /**
     * Flushes and checks the thread's transaction, after all callbacks. For a listener of the transaction manager, which also sees
     * the transactions that begin under a lease.
     */
    public static void flushAndCheck(Runnable flush) {
        DatabaseTransaction current =
                SpringTransactions.current(!ThreadLeases.protecting().isEmpty());
        if (current == null || current.needed().isEmpty()) {
            return;
        }
        current.checked = List.of();
        if (!SpringTransactions.isReadOnly() && (ORM == null || !ORM.flushManually())) {
            flush.run();
        }
        current.check();
    }

    /** Repeats the last check of the thread's transaction, for an adapter that has delayed its commit. */
    public static void checkCurrentAgain() {
        DatabaseTransaction current = HAS_SPRING ? SpringTransactions.current(false) : null;
        if (current != null) {
            current.checkAgain();
        }
    }

    private void checkAgain() {
        if (!checked.isEmpty()) {
            check();
        }
    }

    private List<TakenLease> needed() {
        List<TakenLease> needed = ThreadLeases.protecting();
        needed.addAll(kept);
        return needed;
    }

    /** Throws if the transaction must not commit. */
    private void check() {
        checked = List.of();
        if (snapshot == Snapshots.State.TAKEN) {
            throw new IllegalStateException(
                    "the transaction is rolled back, because it has asked for a lease after its first"
                            + " statement. Take the lease first, or use @Transactional(isolation = READ_COMMITTED)");
        }
        List<TakenLease> needed = needed();
        for (TakenLease lease : needed) {
            if (!lease.held.isHeld()
                    && (lease.isOpen() || kept.contains(lease))) { // another thread may just have closed it
                throw lease.held.lostException("the lease on " + lease.held.targets()
                        + " was lost before the commit, so the transaction is rolled back: " + lease.held.reason()
                        + (lease.isOpen()
                                ? ". Close the lease, take it again, and repeat the transaction. If it protects no"
                                        + " transaction of this thread, take it from namespace.releasingEarly()"
                                : ". Repeat the transaction"));
            }
        }
        checked = needed;
    }

    /** @param mayWrite false if it is read-only */
    void ended(boolean hasCommitted, boolean mayWrite) {
        if (mayWrite) { // JPA reports a rollback also after a commit whose answer was lost
            checked.forEach(lease -> lease.held.noteCommits(hasCommitted ? Commits.CERTAIN : Commits.POSSIBLE));
        }
        checked = List.of();
        try {
            if (hasCommitted && enclosing != null) {
                enclosing.afterCommit.addAll(afterCommit);
            } else if (hasCommitted) {
                afterCommit.forEach(Runnable::run);
            }
        } finally {
            Map<HeldLease, CompletableFuture<Void>> releases = new LinkedHashMap<>();
            for (TakenLease lease : kept) {
                if (lease.removeKeeper()) {
                    releases.put(lease.held, lease.held.releaseForClose());
                }
            }
            releases.forEach(HeldLease::await);
            afterEnd.forEach(Runnable::run);
        }
    }
}
