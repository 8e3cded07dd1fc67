package io.whatnot.hibernate.internal.cluster;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.cache.internal.Collations;
import io.whatnot.client.internal.coherence.KeyHash;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster learns of roles, tables and ids. All versions must agree on it. Two rows may share a hash, but one row must never have
 * two. So a hash leaves out the tenant, since tenants can share a row, and whatever a database may ignore when it compares ids.
 *
 * <p>Ids are told apart by their texts, whole and decimal numbers, UUIDs, enums, bytes and local dates. Entities whose ids differ
 * only in other parts are dropped together.
 */
public final class Hashes {
    /** Every write of a table also counts for this group. */
    public static final long ANY_TABLE = group("any table", "");

    public static final long EVERYTHING = KeyHash.UNKNOWN.asGroup();

    /** ASCII, Russian, Chinese and Korean. If a collation takes two such texts for equal, they have the same hash. */
    private static final Pattern COMPARABLE =
            Pattern.compile("[\\x00-\\x7F\\x{410}-\\x{44F}\\x{4E00}-\\x{9FFF}\\x{AC00}-\\x{D7A3}]*");

    private static final Cache<String, Long> TABLES =
            Caffeine.newBuilder().maximumSize(10_000).executor(Runnable::run).build();

    private Hashes() {}

    /** The group of all instances of a root entity or a collection. */
    public static long role(String name) {
        return group("role", name);
    }

    public static long table(String name) {
        return TABLES.get(name, same -> group("table", plainName(name)));
    }

    /** Mappings and native queries spell a table or a column in their own ways. */
    public static String plainName(String name) {
        return name.substring(name.lastIndexOf('.') + 1)
                .strip()
                .replaceAll("[\"`\\[\\]]", "")
                .toLowerCase(Locale.ROOT);
    }

    public static long queryRegion(String name) {
        return group("queries", name);
    }

    private static long group(String kind, String name) {
        return KeyHash.of(kind + " " + name).asGroup();
    }

    /** @param id disassembled, so a composite one is an array */
    static long key(long role, @Nullable Object id) {
        return KeyHash.of(role + " " + textOf(id)).asKey();
    }

    /** Every write of an id with a text also counts for this group. */
    static long anyText(long role) {
        return group("any text", Long.toString(role));
    }

    /** The item that is written when this row is. */
    public static long ofRow(long role, @Nullable Object id) {
        return isComparable(id) ? key(role, id) : anyText(role);
    }

    /** The item that is written when an element may have left a collection of this role, or moved in it. */
    public static long ofElement(long collection, Object id) {
        return ofRow(collection, asElement(id));
    }

    /** Keeps it apart from the ids of owners. */
    static Object asElement(Object id) {
        return new Object[] {true, id};
    }

    /** Whether the hash covers all spellings of an id. Collations disagree on the others: ä can equal a or ae, and ø can equal o. */
    static boolean isComparable(@Nullable Object id) {
        return !hasText(id, text -> !COMPARABLE.matcher(text).matches());
    }

    static boolean hasText(@Nullable Object id, Predicate<String> test) {
        if (id instanceof Object[] parts) {
            return Arrays.stream(parts).anyMatch(part -> hasText(part, test));
        }
        return (id instanceof String || id instanceof Character) && test.test(id.toString());
    }

    private static String textOf(@Nullable Object id) {
        if (id == null) {
            return "";
        }
        return switch (id) {
            case Long _, Integer _, Short _, BigInteger _, UUID _, LocalDate _ -> id.toString();
            case String _, Character _ -> Collations.plain(id.toString());
            case Object[] parts -> Arrays.stream(parts).map(Hashes::textOf).collect(Collectors.joining(","));
            case BigDecimal number -> number.stripTrailingZeros().toString();
            case byte[] bytes -> HexFormat.of().formatHex(bytes);
            case Enum<?> constant -> constant.name();
            default -> "";
        };
    }
}
