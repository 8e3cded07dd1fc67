package io.whatnot.hibernate.internal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.client.internal.coherence.KeyHash;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.text.Normalizer;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster learns of roles, tables and ids. All versions must agree on it. Two rows may share a hash, but one row must never have
 * two. So a hash leaves out the tenant, since tenants can share a row, and whatever a database may ignore when it compares ids.
 */
final class Hashes {
    /** Every write of a table also counts for this group. */
    static final long ANY_TABLE = group("any table", "");

    static final long EVERYTHING = KeyHash.UNKNOWN.asGroup();

    private static final Pattern IGNORED = Pattern.compile("[\\p{M}\\p{Cf}\\p{Cc}\\p{Z}]");

    private static final Cache<String, Long> TABLES =
            Caffeine.newBuilder().maximumSize(10_000).executor(Runnable::run).build();

    private Hashes() {}

    /** The group of all instances of a root entity or a collection. */
    static long role(String name) {
        return group("role", name);
    }

    static long table(String name) {
        return TABLES.get(name, Hashes::ofPlainName);
    }

    /** Native queries spell a table in their own way. */
    private static long ofPlainName(String name) {
        return group(
                "table",
                name.substring(name.lastIndexOf('.') + 1)
                        .replaceAll("[\"`\\[\\]]", "")
                        .toLowerCase(Locale.ROOT));
    }

    static long queryRegion(String name) {
        return group("queries", name);
    }

    private static long group(String kind, String name) {
        return KeyHash.of(kind + " " + name).asGroup();
    }

    /** @param id disassembled, so a composite one is an array */
    static long key(long role, @Nullable Object id) {
        return KeyHash.of(role + " " + textOf(id)).asKey();
    }

    private static String textOf(@Nullable Object id) {
        if (id instanceof Long
                || id instanceof Integer
                || id instanceof Short
                || id instanceof BigInteger
                || id instanceof UUID
                || id instanceof LocalDate) {
            return id.toString();
        } else if (id instanceof String || id instanceof Character) {
            return IGNORED.matcher(Normalizer.normalize(id.toString(), Normalizer.Form.NFKD))
                    .replaceAll("")
                    .toUpperCase(Locale.ROOT);
        } else if (id instanceof Object[] parts) {
            return Arrays.stream(parts).map(Hashes::textOf).collect(Collectors.joining(","));
        } else if (id instanceof BigDecimal number) {
            return number.stripTrailingZeros().toString();
        } else if (id instanceof byte[] bytes) {
            return HexFormat.of().formatHex(bytes);
        }
        return id instanceof Enum<?> constant ? constant.name() : "";
    }
}
