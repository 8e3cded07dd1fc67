package io.whatnot.hibernate.internal.stale;

import io.whatnot.client.internal.lease.transaction.DatabaseTransaction;
import java.util.Arrays;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * What the updatable columns of an entity's row contained when the application read or wrote them. It refers to no entity.
 *
 * <p>Of a read, it keeps only a fingerprint where it can, because whatever it keeps outlives the entity until the next garbage
 * collection. Of a write, it keeps the values, because the database may have rounded them.
 *
 * @param values by attribute, as {@link Column#detach} returns them; null if the fingerprint covers all
 * @param leases how many leases the process had taken by then
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
record RowVersion(
        int idHash,
        boolean isRead,
        long fingerprint,
        @Nullable Object @Nullable [] values,
        long leases) implements KnownRow {
    private static final Object ABSENT = LazyPropertyInitializer.UNFETCHED_PROPERTY;

    static RowVersion read(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        return of(entity, entry.getId(), true, entry.getPersister(), entry, session);
    }

    /** @param entry null if the session has none yet */
    static RowVersion written(
            Object entity,
            Object id,
            EntityPersister persister,
            @Nullable EntityEntry entry,
            SharedSessionContractImplementor session) {
        return of(entity, id, false, persister, entry, session);
    }

    @SuppressWarnings("ReferenceEquality") // a marker
    private static RowVersion of(
            Object entity,
            Object id,
            boolean isRead,
            EntityPersister persister,
            @Nullable EntityEntry entry,
            SharedSessionContractImplementor session) {
        Object[] loaded = entry == null ? null : entry.getLoadedState(); // a read-only entity has no copy
        @Nullable Object[] state = loaded == null ? persister.getValues(entity) : loaded;
        Type[] types = persister.getPropertyTypes();
        Fingerprint fingerprint = new Fingerprint();
        @Nullable Object[] values = null;
        for (int i = 0; i < state.length; i++) {
            if (state[i] == ABSENT
                    || types[i] instanceof CollectionType
                    || !persister.getPropertyUpdateability()[i]) {
                continue;
            }
            Object value = Column.detach(persister.getAttributeMapping(i), state[i], session);
            if (!isRead || persister.getPropertyLaziness()[i] || !fingerprint.add(value)) {
                if (values == null) {
                    values = new Object[state.length];
                    Arrays.fill(values, ABSENT);
                }
                values[i] = loaded == null && types[i].isMutable()
                        ? Column.detach(
                                persister.getAttributeMapping(i),
                                types[i].deepCopy(state[i], session.getFactory()),
                                session)
                        : value;
            }
        }
        return new RowVersion(
                hashOf(id, persister, session), isRead, fingerprint.value(), values, DatabaseTransaction.leasesSoFar());
    }

    static int hashOf(Object id, EntityPersister persister, SharedSessionContractImplementor session) {
        Fingerprint fingerprint = new Fingerprint();
        fingerprint.add(Column.detach(persister.getIdentifierMapping(), id, session));
        return Long.hashCode(fingerprint.value());
    }

    @Override
    public RowVersion current() {
        return this;
    }
}
