package io.whatnot.hibernate.internal.session;

import io.whatnot.cache.internal.Obstacle;
import io.whatnot.cache.internal.Reason;
import io.whatnot.cache.internal.TenantKey;
import io.whatnot.client.internal.coherence.read.Entry;
import io.whatnot.hibernate.internal.admission.Admission;
import io.whatnot.hibernate.internal.admission.Origin;
import io.whatnot.hibernate.internal.cluster.Changes;
import java.lang.ref.WeakReference;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.hibernate.SessionEventListener;
import org.hibernate.cache.spi.CacheTransactionSynchronization;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.transaction.spi.TransactionObserver;
import org.jspecify.annotations.Nullable;

/** What the cache knows of one session and its transaction. For one thread at a time, like the session. */
public final class SessionContext implements CacheTransactionSynchronization, TransactionObserver {
    private enum Phase {
        NO_TRANSACTION,
        ACTIVE,
        COMMITTING
    }

    final CacheServices services;

    /** The innermost statement whose rows it is reading. */
    Origin origin = Origin.UNSEEN;

    /** That statement, if its result may be cached. */
    @Nullable
    CachedQuery query;

    /** Whether the session had no connection before its outermost running statement. */
    boolean hasFreshConnection;

    /** Whether it has opened a stream of a native query, whose rows it may read at any later time. */
    boolean hasNativeStream;

    /** That of a load by id which has not asked the cache yet. */
    @Nullable
    Object loadingId;

    /** The entities that the cache has served, until Hibernate has assembled them. */
    final Set<EntityKey> hits = new HashSet<>(0);

    private final SharedSessionContractImplementor session;

    /** They wait for the commit. */
    private final Map<Load.Store, Map<Object, Load>> loads = new HashMap<>();

    private final List<Runnable> releases = new ArrayList<>();
    private Changes changes = new Changes();
    private Phase phase = Phase.NO_TRANSACTION;
    private boolean hasFailed;
    private boolean isObserving;
    private boolean watchesClose;
    private @Nullable BooleanSupplier isOpen;
    private Admission.@Nullable Snapshot snapshot;

    /** When the session began or last committed. Without auto-commit, a snapshot can begin before its transaction does. */
    private long sinceNanos = System.nanoTime();

    private long committingNanos;

    public SessionContext(CacheServices services, SharedSessionContractImplementor session) {
        this.services = services;
        this.session = session;
    }

    /** Sessions that share a connection have one context. */
    public static SessionContext of(SharedSessionContractImplementor session) {
        return Objects.requireNonNull(ifCached(session));
    }

    /** Null if the session's factory has no such cache. */
    static @Nullable SessionContext ifCached(SharedSessionContractImplementor session) {
        SharedSessionContractImplementor owner =
                (SharedSessionContractImplementor) session.getJdbcCoordinator().getJdbcSessionOwner();
        return owner.getCacheTransactionSynchronization() instanceof SessionContext context ? context : null;
    }

    // ---- reading

    public Origin origin() {
        return origin;
    }

    public boolean mayBeReadingNativeRows() {
        return origin == Origin.NATIVE_QUERY || hasNativeStream;
    }

    /** Whether a load by this id is asking the cache. */
    public boolean isLoading(Object id) {
        boolean isIt = id.equals(loadingId);
        loadingId = null;
        return isIt;
    }

    public void served(EntityKey entity) {
        hits.add(entity);
    }

    public @Nullable CachedQuery query() {
        return query;
    }

    @Override
    public long getCachingTimestamp() {
        return of(session).sinceNanos;
    }

    /** Whether the database would give this session the same value. */
    public boolean sees(Load load) {
        return !hasFailed && load.entry().isUnwrittenSince(sinceNanos) && !isUncommitted(load.items());
    }

    private boolean isUncommitted(long[] items) {
        return changes.hasAny(items) || services.plain().hidesAny(items);
    }

    /** PostgreSQL refuses the rest of the transaction, and {@code find} can swallow that failure. */
    void statementFailed() {
        hasFailed = phase == Phase.ACTIVE;
    }

    /** What this transaction has loaded itself. */
    public @Nullable Load ownLoad(Load.Store store, Object key) {
        return loads.getOrDefault(store, Map.of()).get(key);
    }

    /**
     * Stores a value when it is certain to be committed data. A load can be as old as its session's snapshot, so the time of the miss proves
     * nothing. Returns false if it will not be stored.
     *
     * @param items the hashes of all that it depends on
     */
    public boolean offer(Load.Store store, String subject, Object plainKey, Object value, Supplier<long[]> items) {
        Object key = services.localKey(plainKey);
        if (TenantKey.isOfUnknownTenant(key)) {
            return refuse(store, Obstacle.UNKNOWN_TENANT);
        } else if (!services.hasStarted().getAsBoolean()) {
            return refuse(store, Obstacle.NO_CLUSTER);
        } else if (phase == Phase.COMMITTING) {
            return refuse(store, Obstacle.ENDING_TRANSACTION);
        } else if (loads.getOrDefault(store, Map.of()).size() >= store.capacity()) {
            return refuse(store, Obstacle.TOO_MANY);
        }
        long[] all = items.get();
        Entry<Object> entry = services.cluster().coherence.beginLoad(all[0], all);
        if (entry == null || isUncommitted(all) || !isOnAllReplicas(entry, sinceNanos)) {
            return refuse(store, obstacleOf(isUncommitted(all) ? null : entry, sinceNanos));
        }
        Load load = new Load(entry.fill(value), all);
        Admission admission = services.admission();
        if (phase == Phase.ACTIVE) {
            loads.computeIfAbsent(store, same -> new HashMap<>()).put(key, load);
        } else if (admission.admits(
                subject, admission.withoutTransaction(session, hasFreshConnection), store.counts())) {
            store.store(key, load);
        } else {
            return false;
        }
        return true;
    }

    private static boolean refuse(Load.Store store, Reason why) {
        store.counts().unstored.count(why);
        return false;
    }

    private Obstacle obstacleOf(@Nullable Entry<?> entry, long snapshotNanos) {
        if (!services.cluster().coherence.mayServe()) {
            return Obstacle.NO_CLUSTER;
        }
        return entry != null && entry.isUnwrittenSince(snapshotNanos) ? Obstacle.REPLICA_LAG : Obstacle.WRITTEN;
    }

    private boolean isOnAllReplicas(Entry<?> entry, long snapshotNanos) {
        return entry.isUnwrittenSince(snapshotNanos - services.replicaLag().toNanos());
    }

    // ---- writing

    /** The one on which it is about to write. */
    Connection connection() {
        return session.getJdbcCoordinator().getLogicalConnection().getPhysicalConnection();
    }

    /** Code of Hibernate that sends statements. */
    interface Sending<T, E extends Throwable> {
        T run() throws E;
    }

    /** Runs statements that were noted, so that a wrapped data source does not take them for plain ones. */
    <T, E extends Throwable> T withOwnStatements(Sending<T, E> sending) throws E {
        boolean former = services.plain().setOwn(true);
        try {
            return sending.run();
        } finally {
            services.plain().setOwn(former);
        }
    }

    /** Notes a write before its statement. */
    public void writes(Consumer<Changes> write) {
        write.accept(changes);
        if (phase == Phase.ACTIVE) {
            watchClose();
            return;
        }
        Changes late = new Changes();
        write.accept(late);
        if (late.isEmpty()) {
            return;
        } else if (phase == Phase.COMMITTING) { // as by the flush of a child session
            releases.add(services.cluster().beforeCommit(late));
        } else {
            services.cluster().hideWhile(late, isOpen());
        }
    }

    /** Hibernate reports no end of a transaction whose session is closed, and some pools then commit it. */
    private void watchClose() {
        if (!watchesClose) {
            watchesClose = true;
            session.getEventListenerManager().addListener(new SessionEventListener() {
                private static final long serialVersionUID = 1;

                private boolean hasEnded;

                @Override
                public void end() {
                    hasEnded = true;
                }

                @Override
                public void jdbcConnectionReleaseEnd() {
                    if (hasEnded && phase == Phase.ACTIVE) {
                        afterCompletion(false, false);
                    }
                }
            });
        }
    }

    /** Like {@link #writes}, but a lock or a refresh may be all that happens. */
    public void touches(long role, Object id) {
        if (phase == Phase.ACTIVE) {
            changes.add(role, id);
        } else {
            Changes one = new Changes();
            one.add(role, id);
            services.cluster().invalidateLater(one);
        }
    }

    /** For any thread. It also turns false if the application forgets the session. */
    private BooleanSupplier isOpen() {
        if (isOpen == null) {
            WeakReference<SessionContext> open = new WeakReference<>(this);
            session.getEventListenerManager().addListener(new SessionEventListener() {
                private static final long serialVersionUID = 1;

                @Override
                public void end() {
                    open.clear();
                }
            });
            isOpen = () -> !open.refersTo(null);
        }
        return isOpen;
    }

    // ---- its transactions

    @Override
    public void transactionJoined() {
        if (!isObserving) {
            isObserving = true;
            session.getTransactionCoordinator().addObserver(this);
        }
        if (phase != Phase.NO_TRANSACTION) { // Hibernate does not report every failure
            afterCompletion(false, false);
        }
        phase = Phase.ACTIVE;
    }

    /** Observers come after the last flush, and stateless sessions tell them too. An exception rolls the transaction back. */
    @Override
    public void beforeCompletion() {
        if (!loads.isEmpty()) {
            snapshot = services.admission().beforeCommit(session, sinceNanos);
        }
        if (!changes.isEmpty()) {
            releases.add(services.cluster().beforeCommit(changes));
        }
        phase = Phase.COMMITTING;
        committingNanos = System.nanoTime();
    }

    /** A commit that has failed may still take effect, so its mark stays. A rollback may not undo all, as after MySQL's TRUNCATE. */
    @Override
    public void afterCompletion(boolean hasCommitted, boolean isDelayed) {
        try {
            if (hasCommitted && phase == Phase.COMMITTING) {
                sinceNanos = committingNanos;
                storeLoads();
                AfterCommit.run(releases);
            } else if (!changes.isEmpty()) {
                services.cluster().invalidateLater(changes);
            }
        } finally {
            phase = Phase.NO_TRANSACTION;
            changes = changes.isEmpty() ? changes : new Changes();
            hasFailed = false;
            snapshot = null;

            releases.clear();
            hits.clear();
            loads.forEach((store, ofStore) -> ofStore.forEach((key, load) -> refuse(store, Obstacle.ROLLED_BACK)));
            loads.clear();
        }
    }

    private void storeLoads() {
        Admission.Snapshot read = snapshot;
        if (read == null) {
            return;
        }
        read.committed().run();
        loads.forEach((store, ofStore) -> ofStore.forEach((key, load) -> {
            if (!services.admission().admits("a transaction", read.refusal(), store.counts())) {
                return;
            }
            if (isOnAllReplicas(load.entry(), read.sinceNanos())) {
                store.store(key, load);
            } else {
                refuse(store, obstacleOf(load.entry(), read.sinceNanos()));
            }
        }));
        loads.clear();
    }

    @Override
    public void afterBegin() {}

    @Override
    public void transactionCompleting() {}

    @Override
    public void transactionCompleted(boolean hasCommitted) {}
}
