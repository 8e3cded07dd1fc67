package io.whatnot.hibernate.internal.invalidation;

import java.util.Map;
import org.hibernate.persister.collection.CollectionPersister;
import org.jspecify.annotations.Nullable;

/**
 * One statement that Hibernate sends for an entity or a collection. The names of columns are {@linkplain Hashes#plainName plain}.
 *
 * @param collection the one that sends it; null if an entity does
 * @param set the values that it writes
 * @param where the values by which it finds its rows
 */
public record RowWrite(
        Kind kind,
        String table,
        @Nullable CollectionPersister collection,
        Map<String, @Nullable Object> set,
        Map<String, @Nullable Object> where) {
    /** What becomes of the rows. */
    public enum Kind {
        INSERT,
        UPDATE,
        DELETE
    }
}
