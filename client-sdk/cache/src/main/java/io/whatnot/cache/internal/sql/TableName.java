package io.whatnot.cache.internal.sql;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The name of a table as people and Hibernate write it, in lower case and without quotes.
 *
 * @param qualifier its schema or database
 */
public record TableName(@Nullable String qualifier, String table) {
    private static final int BYTES_MAX = 63;

    public static TableName parse(String written) {
        String[] parts = Stream.of(written.toLowerCase(Locale.ROOT).split("\\.", -1))
                .map(part -> part.replaceAll("^[\\s\\p{Z}\\uFEFF\"'`\\[“”‘’]+|[\\s\\p{Z}\"'`\\]“”‘’]+$", ""))
                .toArray(String[]::new);
        return new TableName(parts.length > 1 ? parts[parts.length - 2] : null, shortened(parts[parts.length - 1]));
    }

    /** PostgreSQL ignores all but the first 63 bytes of a name. Elsewhere, tables that share them only cause needless evictions. */
    public static String shortened(String name) {
        if (name.length() <= BYTES_MAX / 3) {
            return name;
        }
        CharBuffer rest = CharBuffer.wrap(name);
        StandardCharsets.UTF_8.newEncoder().encode(rest, ByteBuffer.allocate(BYTES_MAX), true);
        return name.substring(0, rest.position());
    }

    public boolean means(Schema.Table other) {
        return table.equals(other.key()) && (qualifier == null || other.isIn(qualifier));
    }
}
