package io.whatnot.hibernate.internal.stale;

import io.whatnot.hibernate.internal.stale.OldState.Cause;
import io.whatnot.hibernate.internal.stale.UpdateQuery.Match;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.hibernate.Cache;
import org.hibernate.SessionFactory;
import org.hibernate.StaleObjectStateException;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.collection.spi.PersistentMap;
import org.hibernate.collection.spi.PersistentSet;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.FlushEntityEventListener;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.ast.tree.expression.JdbcParameter;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.hibernate.sql.exec.spi.JdbcParameterBinding;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Verifies {@link OldState} before it is written, and fails like an optimistic lock if it is stale. It follows Hibernate's dirty
 * check, so it runs before the first statement of a flush, whose writes it would mistake for another's.
 */
public final class Verifier implements FlushEntityEventListener {
    @Override
    public void onFlushEntity(FlushEntityEvent event) {
        EntityEntry entry = event.getEntityEntry();
        OldState state = OldState.ifAny(entry);
        if (state == null) {
            return;
        }
        if (state.isMergeOld
                && state.merged != null) { // also if it is not dirty: another may have made the same change
            state.merged.checks().forEach(Runnable::run);
            state.merged = null;
            state.isMergeOld = false;
        }
        boolean isDeleted = entry.getStatus() == Status.DELETED;
        if ((isDeleted || hasDirtyColumns(event)) && !entry.getPersister().isVersioned()) {
            verifyRow(event.getEntity(), entry, state, false, event.getSession());
        }
        if (!isDeleted && !state.collections.isEmpty()) {
            for (PersistentCollection<?> collection : List.copyOf(state.collections.keySet())) {
                verifyIfWritten(collection, entry, state, event.getSession());
            }
        }
    }

    /**
     * Fails unless the row still has the version that a merged entity knew.
     *
     * @param loaded the version of the copy into which it was merged; null if the merge has found no row
     */
    static void verifyMerge(EntityEntry entry, RowVersion known, @Nullable RowVersion loaded, EventSource session) {
        String difference = null;
        if (loaded == null) {
            difference = "its row was deleted";
        } else if (known.isRead() && known.fingerprint() != loaded.fingerprint()) {
            difference = "its row has changed";
        } else if (known.values() != null) {
            List<Column> columns = Column.ofState(known.values(), entry.getPersister(), session);
            columns.removeIf(column -> !column.mapping().isUpdateable());
            difference = new StoredRow(entry, columns, session).difference().orElse(null);
        }
        if (difference != null) {
            throw refuse(entry, difference, Cause.LEASE, _ -> {}, session);
        }
    }

    /**
     * Hibernate gives the copy of a collection the original's snapshot, and then the usual check applies. It simply overwrites a map,
     * or a collection without a snapshot, which version 7 omits in a read-only session.
     */
    static void verifyMerge(
            EntityEntry owner, PersistentCollection<?> original, PersistentCollection<?> copy, EventSource session) {
        PersistenceContext entities = session.getPersistenceContextInternal();
        CollectionPersister persister = OldState.unguardedPersisterOf(copy, entities);
        Object snapshot = original.getStoredSnapshot();
        if (persister == null || !persister.isMutable()) {
            return;
        }
        String name = "its collection " + persister.getRole();
        if (snapshot != null && !(original instanceof PersistentMap)) {
            OldState.mark(copy, entities, Cause.LEASE);
        } else if (snapshot == null && original.isDirty()) {
            throw refuse(
                    owner, name + " is from a read-only session, and may have changed", Cause.LEASE, _ -> {}, session);
        } else if (new StoredElements(copy, persister, session)
                .differFrom(snapshot == null ? original.getSnapshot(persister) : snapshot)) {
            throw refuse(owner, name + " has changed", Cause.LEASE, _ -> {}, session);
        }
    }

    /** Hibernate 6's {@code update} writes a detached entity without loading its row, so there is nothing to compare with. */
    static StaleObjectStateException refuseUpdate(EntityEntry entry, EventSource session) {
        return refuse(
                entry,
                "unlike a merge, Session.update can't tell whether its row has changed",
                Cause.LEASE,
                _ -> {},
                session);
    }

    private static boolean hasDirtyColumns(FlushEntityEvent event) {
        Type[] types = event.getEntityEntry().getPersister().getPropertyTypes();
        int[] dirty = event.getDirtyProperties();
        return dirty != null && IntStream.of(dirty).anyMatch(property -> !(types[property] instanceof CollectionType));
    }

    private static void verifyIfWritten(
            PersistentCollection<?> collection, EntityEntry owner, OldState state, EventSource session) {
        CollectionEntry entry = session.getPersistenceContextInternal().getCollectionEntry(collection);
        CollectionPersister persister = entry == null ? null : entry.getLoadedPersister();
        Cause cause = state.collections.get(collection);
        if (entry == null || persister == null || cause == null || (entry.isReached() && !collection.isDirty())) {
            return;
        }
        // Single inserts and deletes write nothing stale back. Under a lease, the program has still decided by stale
        // elements.
        boolean hasRowPerChange = entry.isReached()
                && !collection.empty()
                && !persister.hasIndex()
                && (collection instanceof PersistentSet || persister.isOneToMany());
        if (cause != Cause.LEASE && hasRowPerChange) {
            return;
        }
        if (new StoredElements(collection, persister, session).differFrom(collection.getStoredSnapshot())) {
            throw refuse(
                    owner,
                    "its collection " + persister.getRole() + " has changed",
                    cause,
                    cache -> cache.evictCollectionData(persister.getRole(), entry.getLoadedKey()),
                    session);
        }
        state.collections.remove(collection);
    }

    private static void verifyRow(
            Object entity,
            EntityEntry entry,
            OldState state,
            boolean isQuery,
            SharedSessionContractImplementor session) {
        compareRow(entity, entry, state, isQuery, session);
        if (state.cause != null && state.difference != null) {
            throw refuse(
                    entry,
                    state.difference,
                    state.cause,
                    cache -> cache.evictEntityData(entry.getEntityName(), entry.getId()),
                    session);
        }
    }

    /** An update query can also write the columns that an update of the entity leaves out. */
    private static void compareRow(
            Object entity,
            EntityEntry entry,
            OldState state,
            boolean isQuery,
            SharedSessionContractImplementor session) {
        if (state.cause == null || state.difference != null) {
            return;
        }
        List<Column> columns = Column.ofState(entity, entry, session);
        columns.removeIf(column -> !column.mapping().isUpdateable()
                && !(isQuery && column.mapping().isInsertable()));
        state.difference = new StoredRow(entry, columns, session).difference().orElse(null);
        if (state.difference == null) {
            state.cause = null;
        }
    }

    /** Verifies the entities whose rows a bulk or native statement may change. The program may have computed its values from them, and it checks no version. */
    public static void beforeStatement(
            JdbcOperation statement, JdbcParameterBindings bindings, SharedSessionContractImplementor session) {
        if (session.getPersistenceContextInternal().getNumberOfManagedEntities() == 0
                || !UpdateQuery.mayChangeRows(statement.getSqlString())) {
            return;
        }
        UpdateQuery query = new UpdateQuery(statement.getSqlString(), parametersOf(statement, bindings));
        boolean isRelative = query.isRelative();
        Map<EntityPersister, Match> byClass = new HashMap<>();
        List<OldState> written = new ArrayList<>();
        forEachLoaded(session, (entity, entry) -> {
            Match match = byClass.computeIfAbsent(entry.getPersister(), query::knowsRowsOf);
            if (match == Match.YES) {
                match = query.match(Column.ofId(entry, session), () -> Column.ofState(entity, entry, session));
            }
            if (match != Match.NO) {
                OldState state = OldState.of(entry);
                if (isRelative) { // later, its own change would look like another's
                    compareRow(entity, entry, state, true, session);
                } else {
                    verifyRow(entity, entry, state, true, session);
                }
                if (match == Match.YES && state.cause == null && !state.isWrittenByQuery) {
                    state.isWrittenByQuery = true;
                    written.add(state);
                }
            }
        });
        if (!written.isEmpty()) {
            TransactionEnd.after(session, _ -> written.forEach(state -> state.isWrittenByQuery = false));
        }
    }

    /** The thread is about to write these classes by plain JDBC. Later, its own change would look like another's. */
    public static void beforePlainWrite(Predicate<EntityPersister> isWritten) {
        for (SharedSessionContractImplementor session : BoundSessions.all()) {
            forEachLoaded(session, (entity, entry) -> {
                OldState state = OldState.ifAny(entry);
                if (state != null && isWritten.test(entry.getPersister())) {
                    compareRow(entity, entry, state, true, session);
                }
            });
        }
    }

    private static void forEachLoaded(
            SharedSessionContractImplementor session, BiConsumer<Object, EntityEntry> action) {
        for (Map.Entry<Object, EntityEntry> each :
                session.getPersistenceContextInternal().reentrantSafeEntityEntries()) {
            EntityEntry entry = each.getValue();
            if (entry.isExistsInDatabase()
                    && (entry.getStatus() == Status.MANAGED || entry.getStatus() == Status.READ_ONLY)) {
                action.accept(each.getKey(), entry);
            }
        }
    }

    private static List<@Nullable Object> parametersOf(JdbcOperation statement, JdbcParameterBindings bindings) {
        List<@Nullable Object> values = new ArrayList<>();
        for (Object binder : statement.getParameterBinders()) {
            JdbcParameterBinding binding =
                    binder instanceof JdbcParameter parameter ? bindings.getBinding(parameter) : null;
            values.add(binding == null ? null : binding.getBindValue());
        }
        return values;
    }

    private static StaleObjectStateException refuse(
            EntityEntry entry,
            String difference,
            Cause cause,
            Consumer<Cache> evict,
            SharedSessionContractImplementor session) {
        if (session.isTransactionInProgress()) {
            session.markForRollbackOnly();
        }
        Cache cache = ((SessionFactory) session.getFactory()).getCache();
        switch (cause) {
            case LEASE -> {}
            case CACHE -> evict.accept(cache);
            case QUERY_CACHE -> cache.evictQueryRegions();
        }
        String remedy = cause == Cause.LEASE
                ? " since it was loaded before a lease. Take the lease before that read, or load the entity again under the lease, as with EntityManager.refresh"
                : " since it was stored in the second-level cache, which has dropped it now. Repeat the transaction";
        return new Stale(entry, difference + remedy);
    }

    /** Hibernate 6's exception takes no text. */
    private static final class Stale extends StaleObjectStateException {
        private static final long serialVersionUID = 1;

        private final String why;

        Stale(EntityEntry entry, String why) {
            super(entry.getEntityName(), entry.getId());
            this.why = why;
        }

        @Override
        @SuppressWarnings("OverrideThrowableToString")
        public String getMessage() {
            return "the transaction is rolled back, because its write relies on the stale entity " + getEntityName()
                    + " with the id " + getIdentifier() + ": " + why;
        }
    }
}
