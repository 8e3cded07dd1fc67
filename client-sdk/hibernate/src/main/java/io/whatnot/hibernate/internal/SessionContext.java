package io.whatnot.hibernate.internal;

import io.whatnot.client.internal.coherence.Entry;
import io.whatnot.core.model.CacheKeys;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.hibernate.StatelessSession;
import org.hibernate.cache.spi.CacheTransactionSynchronization;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.internal.LogicalConnectionProvidedImpl;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.resource.transaction.spi.TransactionObserver;
import org.jspecify.annotations.Nullable;

/** What the cache knows of one session and its transaction. For one thread at a time, like the session. */
final class SessionContext implements CacheTransactionSynchronization, TransactionObserver {
    /** For each transaction. Further loads are not stored. */
    private static final int LOADS_MAX = 10_000;

    private enum Phase {
        NO_TRANSACTION,
        ACTIVE,
        COMMITTING
    }

    final ClusterLink cluster;

    /** The roles of the collections that it is loading for their own sake. */
    final List<String> initializing = new ArrayList<>();

    private final CoherentRegionFactory factory;
    private final SharedSessionContractImplementor session;
    private final List<Runnable> loads = new ArrayList<>();

    /** The roles with new rows, which a rollback to a savepoint may undo. */
    private final Set<Long> inserted = new HashSet<>();

    private Changes changes = new Changes();
    private Phase phase = Phase.NO_TRANSACTION;
    private Runnable release = () -> {};
    private boolean isObserving;

    /** No snapshot of its connection is older. Without auto-commit, one can begin before its transaction does. */
    private long sinceNanos = System.nanoTime();

    private long committingNanos;

    /** Null until a load in this phase has asked. */
    private @Nullable Boolean readsCommitted;

    SessionContext(CoherentRegionFactory factory, ClusterLink cluster, SharedSessionContractImplementor session) {
        this.factory = factory;
        this.cluster = cluster;
        this.session = session;
    }

    /** Sessions that share a connection have one context. */
    static SessionContext of(SharedSessionContractImplementor session) {
        SharedSessionContractImplementor owner =
                (SharedSessionContractImplementor) session.getJdbcCoordinator().getJdbcSessionOwner();
        return (SessionContext) owner.getCacheTransactionSynchronization();
    }

    // ---- reading

    @Override
    public long getCachingTimestamp() {
        return of(session).sinceNanos;
    }

    /** Whether the database would give this session the entry's value too. */
    boolean sees(Entry<?> entry, long role, long key) {
        return entry.isUnwrittenSince(sinceNanos) && (changes.isEmpty() || !changes.has(role, key));
    }

    boolean hasWritten(long group) {
        return changes.hasGroup(group);
    }

    /** Stores a load when it is certain to be committed. Returns false if that will never be. */
    boolean offer(long role, Runnable store) {
        if (phase == Phase.COMMITTING || loads.size() >= LOADS_MAX || inserted.contains(role) || !readsCommitted()) {
            return false;
        }
        if (phase == Phase.ACTIVE) {
            loads.add(store);
        } else {
            store.run();
        }
        return true;
    }

    /** A connection that the application has passed in may have a transaction of any age. PostgreSQL has no dirty reads, and would be asked each time. */
    private boolean readsCommitted() {
        LogicalConnectionImplementor logical = session.getJdbcCoordinator().getLogicalConnection();
        if (readsCommitted == null
                && logical.isPhysicallyConnected()
                && !(logical instanceof LogicalConnectionProvidedImpl)) {
            try {
                Connection connection = logical.getPhysicalConnection();
                readsCommitted = (phase == Phase.ACTIVE || connection.getAutoCommit())
                        && (session.getJdbcServices().getDialect() instanceof PostgreSQLDialect
                                || connection.getTransactionIsolation() != Connection.TRANSACTION_READ_UNCOMMITTED);
            } catch (SQLException unknown) {
                readsCommitted = false;
            }
        }
        return readsCommitted != null && readsCommitted;
    }

    // ---- writing

    /** Notes a write, before or after its statement. */
    void writes(Consumer<Changes> write) {
        if (phase == Phase.ACTIVE) {
            write.accept(changes);
            return;
        }
        Changes unattended = new Changes();
        write.accept(unattended);
        cluster.hideForAWhile(unattended);
    }

    /** Like {@link #writes}, but a lock or a refresh may be all that happens. */
    void touches(long role, Object id) {
        if (phase == Phase.ACTIVE) {
            changes.add(role, id);
        } else {
            cluster.invalidateAsync(CacheKeys.of(Hashes.key(role, id)));
        }
    }

    void inserts(long role) {
        if (phase == Phase.ACTIVE) {
            inserted.add(role);
        }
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
        readsCommitted = null;
    }

    /** Observers come after the last flush, and stateless sessions tell them too. An exception rolls the transaction back. */
    @Override
    public void beforeCompletion() {
        if (session instanceof StatelessSession) {
            factory.addAnonymousWritesSince(sinceNanos, changes);
        }
        if (!changes.isEmpty()) {
            release = cluster.beforeCommit(changes);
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
                loads.forEach(Runnable::run);
                release.run();
            } else if (!changes.isEmpty()) {
                cluster.invalidateAsync(changes.items());
            }
        } finally {
            phase = Phase.NO_TRANSACTION;
            readsCommitted = null;
            changes = new Changes();
            release = () -> {};
            loads.clear();
            inserted.clear();
            initializing.clear();
        }
    }

    @Override
    public void afterBegin() {}

    @Override
    public void transactionCompleting() {}

    @Override
    public void transactionCompleted(boolean hasCommitted) {}
}
