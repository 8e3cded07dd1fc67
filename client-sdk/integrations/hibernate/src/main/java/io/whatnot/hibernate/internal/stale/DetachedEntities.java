package io.whatnot.hibernate.internal.stale;

import io.whatnot.client.internal.lease.transaction.DatabaseTransaction;
import io.whatnot.hibernate.internal.admission.Getters.Getter;
import io.whatnot.hibernate.internal.stale.WrittenRow.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.AbstractEvent;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.FlushEntityEventListener;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.event.spi.PostUpdateEvent;
import org.hibernate.event.spi.PostUpdateEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Lets the {@link Verifier} check an entity that is merged. Hibernate forgets what a detached entity was loaded with, and a merge
 * overwrites whatever the row contains by then. So this class keeps a {@link KnownRow} for each unversioned entity, for as long as
 * the application keeps the entity.
 */
public final class DetachedEntities
        implements PostLoadEventListener,
                PostInsertEventListener,
                PostUpdateEventListener,
                FlushEntityEventListener,
                MergeEventListener {
    private static final Getter LOADING_SESSION = Getter.of(PostLoadEvent.class, "getSession");
    private static final Getter MERGING_SESSION = Getter.of(MergeEvent.class, "getSession");
    private static final Getter WRITING_SESSION = Getter.of(AbstractEvent.class, "getSession");

    private final WeakIdentityMap<KnownRow> rows = new WeakIdentityMap<>();
    private final WeakIdentityMap<Outcome> lastTransactions = new WeakIdentityMap<>();

    private DetachedEntities() {}

    public static void addTo(EventListenerRegistry events) {
        DetachedEntities listener = new DetachedEntities();
        events.getEventListenerGroup(EventType.POST_LOAD).prependListener(listener); // before users' callbacks
        events.getEventListenerGroup(EventType.POST_INSERT).prependListener(listener);
        events.getEventListenerGroup(EventType.POST_UPDATE).prependListener(listener);
        events.getEventListenerGroup(EventType.FLUSH_ENTITY).appendListener(listener);
        events.getEventListenerGroup(EventType.MERGE).appendListener(listener);
    }

    private static boolean needsRow(EntityPersister persister) {
        return persister.isMutable() && !persister.isVersioned();
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        if (needsRow(event.getPersister()) && LOADING_SESSION.get(event) instanceof EventSource session) {
            // After a hit in a cache, the event's persister can be that of a superclass.
            EntityEntry entry = entryOf(event.getEntity(), session);
            if (entry != null) {
                rows.put(event.getEntity(), RowVersion.read(event.getEntity(), entry, session));
            }
        }
    }

    @Override
    public void onPostInsert(PostInsertEvent event) {
        written(event, event.getEntity(), event.getId(), event.getPersister());
    }

    @Override
    public void onPostUpdate(PostUpdateEvent event) {
        written(event, event.getEntity(), event.getId(), event.getPersister());
    }

    /** It runs after Hibernate's dirty check, and before the {@link Verifier}. */
    @Override
    public void onFlushEntity(FlushEntityEvent event) {
        EntityEntry entry = event.getEntityEntry();
        boolean isDeleted = entry.getStatus() == Status.DELETED;
        boolean hasNoLoadedState = entry.getStatus() == Status.MANAGED && entry.getLoadedState() == null;
        if (!needsRow(entry.getPersister()) || !(isDeleted || hasNoLoadedState || event.getDirtyProperties() != null)) {
            return;
        }
        // Hibernate 6 can reattach an entity without a merge. It then has no loaded state, or no lease has marked it.
        boolean mayBeReattached = entry.isExistsInDatabase() && (hasNoLoadedState || OldState.ifAny(entry) == null);
        if (mayBeReattached && isFromBeforeALease(event.getEntity())) {
            if (hasNoLoadedState) {
                throw Verifier.refuseUpdate(entry, event.getSession());
            }
            OldState.mark(entry, OldState.Cause.LEASE);
        }
        if (isDeleted) { // a listener for deletes would make Hibernate load each entity before it removes it
            writable(event.getEntity()).written(null, outcomeOf(event.getSession()));
        }
    }

    private boolean isFromBeforeALease(Object entity) {
        KnownRow row = rows.get(entity);
        RowVersion known = row == null ? null : row.current();
        return known != null && DatabaseTransaction.hasLeaseAfter(known.leases());
    }

    @Override
    public boolean requiresPostCommitHandling(EntityPersister persister) {
        return false;
    }

    private void written(Object event, Object entity, Object id, EntityPersister persister) {
        if (needsRow(persister) && WRITING_SESSION.get(event) instanceof EventSource session) {
            writable(entity)
                    .written(
                            RowVersion.written(entity, id, persister, entryOf(entity, session), session),
                            outcomeOf(session));
        }
    }

    private WrittenRow writable(Object entity) {
        KnownRow known = rows.get(entity);
        if (known instanceof WrittenRow row) {
            return row;
        }
        WrittenRow row = new WrittenRow(known == null ? null : known.current());
        rows.put(entity, row);
        return row;
    }

    private static @Nullable EntityEntry entryOf(Object entity, EventSource session) {
        return session.getPersistenceContextInternal().getEntry(entity);
    }

    private Outcome outcomeOf(EventSource session) {
        Outcome last = lastTransactions.get(session);
        if (last != null && !last.hasEnded) {
            return last;
        }
        Outcome outcome = new Outcome();
        lastTransactions.put(session, outcome);
        TransactionEnd.after(session, hasCommitted -> {
            outcome.isRolledBack = !hasCommitted;
            outcome.hasEnded = true;
        });
        return outcome;
    }

    @Override
    public void onMerge(MergeEvent event, MergeContext cascade) {
        onMerge(event);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onMerge(MergeEvent event) {
        Object detached = event.getEntity();
        KnownRow row = detached == null ? null : rows.get(detached);
        if (detached == null || row == null || !(MERGING_SESSION.get(event) instanceof EventSource session)) {
            return;
        }
        Object managed = Hibernate.unproxy(event.getResult());
        EntityEntry entry = entryOf(managed, session);
        if (managed == detached || entry == null || entry.isReadOnly()) {
            return;
        }
        RowVersion known = row.current();
        if (known != null) {
            if (known.idHash() != RowVersion.hashOf(entry.getId(), entry.getPersister(), session)) {
                return; // the application has changed the id, to copy the row
            }
            List<Runnable> checks = checksOf(known, detached, managed, entry, session);
            OldState state = OldState.of(entry); // the flush then knows that it was not reattached
            if (DatabaseTransaction.hasLeaseAfter(known.leases())) {
                checks.forEach(Runnable::run);
            } else {
                state.merged = new OldState.Merged(checks, outcomeOf(session));
            }
        }
        // Many programs keep using the original, so the copy's writes count for both.
        rows.put(managed, writable(detached));
    }

    private static List<Runnable> checksOf(
            RowVersion known, Object detached, Object managed, EntityEntry entry, EventSource session) {
        EntityPersister persister = entry.getPersister();
        RowVersion loaded = entry.isExistsInDatabase() ? RowVersion.read(managed, entry, session) : null;
        List<Runnable> checks = new ArrayList<>();
        checks.add(() -> Verifier.verifyMerge(entry, known, loaded, session));
        if (persister.hasCollections()) {
            forEachCollection(
                    persister.getPropertyTypes(),
                    persister.getValues(detached),
                    persister.getValues(managed),
                    (original, copy) -> checks.add(() -> Verifier.verifyMerge(entry, original, copy, session)));
        }
        return checks;
    }

    private static void forEachCollection(
            Type[] types,
            @Nullable Object[] originals,
            @Nullable Object[] copies,
            BiConsumer<PersistentCollection<?>, PersistentCollection<?>> action) {
        for (int i = 0; i < types.length; i++) {
            Object from = originals[i];
            Object to = copies[i];
            if (from instanceof PersistentCollection<?> original
                    && original.wasInitialized()
                    && to instanceof PersistentCollection<?> copy) {
                action.accept(original, copy);
            } else if (from != null && to != null && types[i] instanceof ComponentType embedded) {
                forEachCollection(
                        embedded.getSubtypes(),
                        embedded.getPropertyValues(from),
                        embedded.getPropertyValues(to),
                        action);
            }
        }
    }
}
