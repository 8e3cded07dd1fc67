package io.whatnot.spring.tables;

import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The name of a table as people and Hibernate write it, in lower case and without quotes.
 *
 * @param qualifier its schema or database
 */
public record TableName(@Nullable String qualifier, String table) {
    public static TableName parse(String written) {
        String[] parts = Stream.of(written.toLowerCase(Locale.ROOT).split("\\.", -1))
                .map(part -> part.replaceAll("^[\\s\\p{Z}\\uFEFF\"'`\\[“”‘’]+|[\\s\\p{Z}\"'`\\]“”‘’]+$", ""))
                .toArray(String[]::new);
        return new TableName(parts.length > 1 ? parts[parts.length - 2] : null, parts[parts.length - 1]);
    }

    boolean means(Schema.Table other) {
        return table.equals(other.key()) && (qualifier == null || other.isIn(qualifier));
    }
}
