package io.whatnot.hibernate.internal.invalidation;

import io.whatnot.hibernate.internal.cluster.Changes;
import java.util.Set;
import org.hibernate.persister.collection.CollectionPersister;
import org.jspecify.annotations.Nullable;

/** The cached values of one role, as far as they depend on one table. What a statement does not give away drops the whole role. */
sealed interface TableReader {
    long role();

    void add(RowWrite write, Changes changes);

    /** An entity. It ignores the one-to-many collections whose columns it does not map. */
    record OfEntity(long role, KeyColumns id, Set<CollectionPersister> ignored) implements TableReader {
        @Override
        public void add(RowWrite write, Changes changes) {
            if (ignored.contains(write.collection())) {
                return;
            }
            if (write.kind() != RowWrite.Kind.INSERT) {
                addRow(role, id.idIn(write.where()), changes);
            }
            // An id that the database generates is added when it is known.
            if (id.anyIn(write.set())) {
                addRow(role, id.idIn(write.set()), changes);
            }
        }
    }

    /**
     * A collection falls with each of its elements. So a writer need not know the former owner, which another transaction may have changed.
     *
     * @param owner null if this table has only the elements
     * @param element null if they are values
     * @param isRestricted whether an update can reveal an element
     * @param ignoresOtherColumns whether an update matters only if it has the owner's columns
     * @param hasOptionalOwner whether an insert that leaves out the owner's columns makes them null, unless they have a default
     */
    record OfCollection(
            long role,
            @Nullable KeyColumns owner,
            @Nullable KeyColumns element,
            boolean isRestricted,
            boolean ignoresOtherColumns,
            boolean hasOptionalOwner)
            implements TableReader {
        @Override
        public void add(RowWrite write, Changes changes) {
            if (write.kind() == RowWrite.Kind.UPDATE
                    && ignoresOtherColumns
                    && (owner == null || !(owner.anyIn(write.set()) || owner.anyIn(write.where())))) {
                return;
            }
            Object former = owner == null ? null : owner.idIn(write.where());
            if (write.kind() != RowWrite.Kind.INSERT) {
                Object row = element == null ? null : element.idIn(write.where());
                if (former == null && row != null) {
                    changes.addElement(role, row);
                } else {
                    addRow(role, former, changes);
                }
            }
            if (owner != null && owner.anyIn(write.set())) {
                if (!owner.isNullIn(write.set())) {
                    addRow(role, owner.idIn(write.set()), changes);
                }
            } else if (write.kind() == RowWrite.Kind.INSERT
                    ? owner != null && !hasOptionalOwner
                    : write.kind() == RowWrite.Kind.UPDATE && isRestricted && former == null) {
                changes.addGroup(role);
            }
        }
    }

    /** A role that any write of the table can change, or any deletion. */
    record Whole(long role, boolean onlyDeletions) implements TableReader {
        @Override
        public void add(RowWrite write, Changes changes) {
            if (!onlyDeletions || write.kind() == RowWrite.Kind.DELETE) {
                changes.addGroup(role);
            }
        }
    }

    private static void addRow(long role, @Nullable Object id, Changes changes) {
        if (id == null) {
            changes.addGroup(role);
        } else {
            changes.add(role, id);
        }
    }
}
