package io.whatnot.hibernate.internal.invalidation;

import io.whatnot.hibernate.internal.cluster.Hashes;
import java.util.List;
import java.util.Map;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.EntityIdentifierMapping;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.jspecify.annotations.Nullable;

/** The columns of a table that hold the id of an entity. Readers and writers both make an id's hash from their values. */
public final class KeyColumns {
    private final List<String> names;
    private final EntityPersister entity;

    KeyColumns(List<String> names, EntityPersister entity) {
        this.names = names.stream().map(Hashes::plainName).toList();
        this.entity = entity;
    }

    /** The form in which the hash takes an id that a session has. */
    public static Object idOf(EntityPersister entity, Object id, SharedSessionContractImplementor session) {
        EntityIdentifierMapping mapping = entity.getIdentifierMapping();
        @Nullable Object[] parts = new Object[mapping.getJdbcTypeCount()];
        mapping.forEachJdbcValue(id, (index, value, type) -> parts[index] = disassemble(entity, index, value), session);
        return parts;
    }

    private static @Nullable Object disassemble(EntityPersister entity, int index, @Nullable Object value) {
        JdbcMapping type = entity.getIdentifierMapping().getJdbcMapping(index);
        return type.getValueConverter() != null && type instanceof BasicType<?> converted
                ? converted.disassemble(type.convertToDomainValue(value), entity.getFactory())
                : value;
    }

    List<String> names() {
        return names;
    }

    boolean anyIn(Map<String, @Nullable Object> values) {
        return names.stream().anyMatch(values::containsKey);
    }

    boolean isNullIn(Map<String, @Nullable Object> values) {
        return names.stream().anyMatch(name -> values.containsKey(name) && values.get(name) == null);
    }

    /** Null if a column is missing, or if another mapping has given it a type whose values can't be compared. */
    @Nullable
    Object idIn(Map<String, @Nullable Object> values) {
        EntityIdentifierMapping mapping = entity.getIdentifierMapping();
        @Nullable Object[] parts = new Object[mapping.getJdbcTypeCount()];
        if (names.size() != parts.length) {
            return null;
        }
        for (int i = 0; i < parts.length; i++) {
            Object value = values.get(names.get(i));
            if (value == null
                    || !mapping.getJdbcMapping(i)
                            .getJdbcJavaType()
                            .getJavaTypeClass()
                            .isInstance(value)) {
                return null;
            }
            parts[i] = disassemble(entity, i, value);
        }
        return parts;
    }
}
