package io.whatnot.hibernate.internal.stale;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.BasicValuedModelPart;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.metamodel.mapping.internal.ToOneAttributeMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** A column of an entity, with the value that the session believes it has, in the form that Hibernate would bind. */
record Column(SelectableMapping mapping, @Nullable Object value) {
    static List<Column> ofId(EntityEntry entry, SharedSessionContractImplementor session) {
        List<Column> columns = new ArrayList<>(1);
        add(entry.getPersister().getIdentifierMapping(), entry.getId(), session, columns);
        return columns;
    }

    /** The columns of its loaded attributes, including embedded values and foreign keys. */
    static List<Column> ofState(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        Object[] loaded = entry.getLoadedState(); // a read-only entity has no copy
        return ofState(loaded == null ? persister.getValues(entity) : loaded, persister, session);
    }

    /** The values may also come from {@link #detach}. */
    @SuppressWarnings("ReferenceEquality") // a marker
    static List<Column> ofState(
            @Nullable Object[] state, EntityPersister persister, SharedSessionContractImplementor session) {
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < persister.getNumberOfAttributeMappings(); i++) {
            AttributeMapping attribute = persister.getAttributeMapping(i);
            Object value = state[attribute.getStateArrayPosition()];
            if (value instanceof Column[] detached) {
                Collections.addAll(columns, detached);
            } else if (!attribute.isPluralAttributeMapping()
                    && value != LazyPropertyInitializer.UNFETCHED_PROPERTY
                    && (value != null || !mayHideItsTarget(attribute))) {
                add(attribute, value, session, columns);
            }
        }
        return columns;
    }

    /** Returns a basic value as it is, and any other as an array of its columns, which refers to no entity. */
    static @Nullable Object detach(ModelPart part, @Nullable Object value, SharedSessionContractImplementor session) {
        if (part instanceof BasicValuedModelPart) {
            return value;
        }
        List<Column> columns = new ArrayList<>(2);
        add(part, value, session, columns);
        return columns.toArray(Column[]::new);
    }

    /** Such a reference can be null although its column is not. */
    private static boolean mayHideItsTarget(AttributeMapping attribute) {
        return attribute instanceof ToOneAttributeMapping reference
                && (reference.hasNotFoundAction()
                        || reference.getEntityMappingType().getSoftDeleteMapping() != null
                        || reference.getEntityMappingType().hasWhereRestrictions());
    }

    private static void add(
            ModelPart part, @Nullable Object value, SharedSessionContractImplementor session, List<Column> columns) {
        part.breakDownJdbcValues(
                value,
                (_, bound, mapping) -> {
                    if (!mapping.isFormula()) {
                        columns.add(new Column(mapping, bound));
                    }
                },
                session);
    }
}
