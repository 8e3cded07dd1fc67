package io.whatnot.hibernate.internal.admission;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What the words of a statement, or of a fragment in a mapping, give away. It parses nothing, so it errs on the safe side.
 *
 * @param names all its words in lower case, among which are its tables
 * @param isChanging whether its result can change without a write
 * @param readsOnlyItsRow whether a fragment is a function of its row's columns
 */
public record SqlText(Set<String> names, boolean writes, boolean locks, boolean isChanging, boolean readsOnlyItsRow) {
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_$]++");
    private static final Pattern NO_CODE = Pattern.compile("'[^']*+'|--[^\\n]*+|/\\*.*?\\*/", Pattern.DOTALL);
    private static final Pattern CALL = Pattern.compile("([\\p{L}\\p{N}_$]++)[\"`]?\\s*+\\(");
    private static final Pattern LOCK =
            Pattern.compile("\\b(for\\s+(no\\s+key\\s+|key\\s+)?(update|share)|lock\\s+in|updlock|holdlock)\\b");
    private static final Pattern WRITE = Pattern.compile(
            "(?<![\\w.\"`])((insert|merge|replace)\\s+(ignore\\s+)?into|delete\\s+from|update\\s+(\\S+\\s+){1,4}set)\\b");
    private static final Pattern CHANGING = Pattern.compile(
            "(?<![\\w.])(current_(date|time|timestamp|user|setting)|session_user|localtime(stamp)?|sys(date|timestamp)|next\\s+value"
                    + "|(now|curdate|curtime|getdate|sysdatetime|\\w+_timestamp|utc_\\w+|rand|random|(\\w+_)?uuid|newid|nextval)(?=\\s*\\())\\b");
    private static final Set<String> PURE = Set.of(
            "and",
            "or",
            "not",
            "in",
            "when",
            "then",
            "else",
            "case",
            "between",
            "like",
            "coalesce",
            "nullif",
            "ifnull",
            "nvl",
            "greatest",
            "least",
            "cast",
            "decimal",
            "numeric",
            "varchar",
            "char",
            "upper",
            "lower",
            "concat",
            "concat_ws",
            "trim",
            "length",
            "char_length",
            "substring",
            "substr",
            "replace",
            "left",
            "right",
            "abs",
            "round",
            "floor",
            "ceiling",
            "mod",
            "extract");

    /** Weighed by characters, because an application can make statements of any length. */
    private static final Cache<String, SqlText> KNOWN = Caffeine.newBuilder()
            .maximumWeight(1_000_000)
            .<String, SqlText>weigher((sql, text) -> sql.length())
            .executor(Runnable::run)
            .build();

    public static SqlText of(String sql) {
        return KNOWN.get(sql, SqlText::scan);
    }

    private static SqlText scan(String sql) {
        String lower = sql.toLowerCase(Locale.ROOT);
        String code = NO_CODE.matcher(lower).replaceAll(" ");
        Set<String> names =
                WORD.matcher(lower).results().map(MatchResult::group).collect(Collectors.toUnmodifiableSet());
        boolean isChanging = CHANGING.matcher(code).find();
        return new SqlText(
                names,
                WRITE.matcher(code).find(),
                LOCK.matcher(code).find(),
                isChanging,
                !isChanging
                        && !names.contains("select")
                        && !code.contains("@")
                        && CALL.matcher(code).results().allMatch(call -> PURE.contains(call.group(1))));
    }
}
