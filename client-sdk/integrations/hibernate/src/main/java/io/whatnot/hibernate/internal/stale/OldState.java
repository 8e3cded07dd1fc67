package io.whatnot.hibernate.internal.stale;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityEntryExtraState;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.persister.collection.CollectionPersister;
import org.jspecify.annotations.Nullable;

/** Which parts of a loaded entity may be stale. It is attached to Hibernate's entry, so a refresh or an eviction drops it. */
public final class OldState implements EntityEntryExtraState {
    /** Why state may be stale. */
    public enum Cause {
        LEASE,
        CACHE,
        QUERY_CACHE
    }

    /** Null if the entity's own columns are current, or have been verified. */
    @Nullable
    Cause cause;

    /** How its row differs, once that is known. */
    @Nullable
    String difference;

    /** Its collections that have yet to be verified. */
    final IdentityHashMap<PersistentCollection<?>, Cause> collections = new IdentityHashMap<>(0);

    /** Whether an update query of the running transaction has written its row, which was current before. */
    boolean isWrittenByQuery;

    /** A merge that needs these checks if a lease follows it in its transaction. */
    record Merged(List<Runnable> checks, WrittenRow.Outcome transaction) {}

    @Nullable
    Merged merged;

    /** Whether a lease has followed that merge in its transaction. */
    boolean isMergeOld;

    private @Nullable EntityEntryExtraState next;

    private OldState() {}

    static @Nullable OldState ifAny(EntityEntry entry) {
        return entry.getExtraState(OldState.class);
    }

    static OldState of(EntityEntry entry) {
        OldState state = ifAny(entry);
        if (state == null) {
            state = new OldState();
            entry.addExtraState(state);
        }
        return state;
    }

    /** Marks an entity's own columns, unless the transaction has written its row, which nobody else can change then. */
    public static void mark(EntityEntry entry, Cause cause) {
        if (entry.getLockMode() != LockMode.WRITE && entry.isExistsInDatabase()) {
            OldState state = of(entry);
            state.cause = state.cause == null && !state.isWrittenByQuery ? cause : state.cause;
            state.isMergeOld |= cause == Cause.LEASE && state.merged != null && !state.merged.transaction.hasEnded;
        }
    }

    /** Marks a collection, unless Hibernate writes none of its rows, or checks its owner's version. */
    public static void mark(PersistentCollection<?> collection, PersistenceContext entities, Cause cause) {
        if (unguardedPersisterOf(collection, entities) != null && collection.getOwner() != null) {
            EntityEntry owner = entities.getEntry(collection.getOwner());
            if (owner != null) {
                of(owner).collections.putIfAbsent(collection, cause);
            }
        }
    }

    static @Nullable CollectionPersister unguardedPersisterOf(
            PersistentCollection<?> collection, PersistenceContext entities) {
        CollectionEntry loaded = entities.getCollectionEntry(collection);
        CollectionPersister persister = loaded == null ? null : loaded.getLoadedPersister();
        return persister == null || persister.isInverse() || persister.isVersioned() ? null : persister;
    }

    /** Marks all collections whose elements are loaded. */
    public static void markCollections(PersistenceContext entities, Cause cause) {
        entities.forEachCollectionEntry(
                (collection, _) -> {
                    if (collection.wasInitialized()) {
                        mark(collection, entities, cause);
                    }
                },
                false);
    }

    static void markAll(PersistenceContext entities, Cause cause) {
        for (Map.Entry<Object, EntityEntry> each : entities.reentrantSafeEntityEntries()) {
            mark(each.getValue(), cause);
        }
        markCollections(entities, cause);
    }

    @Override
    public void addExtraState(EntityEntryExtraState state) {
        if (next == null) {
            next = state;
        } else {
            next.addExtraState(state);
        }
    }

    @Override
    public <T extends EntityEntryExtraState> @Nullable T getExtraState(Class<T> type) {
        return next == null ? null : type.isInstance(next) ? type.cast(next) : next.getExtraState(type);
    }
}
