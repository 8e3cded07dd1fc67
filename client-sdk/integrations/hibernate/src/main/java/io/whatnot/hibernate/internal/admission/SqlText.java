package io.whatnot.hibernate.internal.admission;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.cache.internal.sql.SqlTokens;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What the words of a statement, or of a fragment in a mapping, give away. It parses nothing, so it errs on the safe side.
 * It takes linear time.
 *
 * @param names all its words and quoted names in lower case, among which are its tables
 * @param isChanging whether its result can change without a write
 * @param readsOnlyTables whether a fragment is a function of its row's columns and of the tables in its subqueries
 */
public record SqlText(Set<String> names, boolean writes, boolean locks, boolean isChanging, boolean readsOnlyTables) {
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_$]++");
    private static final Pattern CALL = ofWords("(?<![\\w$])([\\w$]++)\"?\\s*+\\(");
    private static final Pattern LOCK =
            ofWords("\\b(for\\s++(no\\s++key\\s++|key\\s++)?(update|share)|lock\\s++in|updlock|holdlock)\\b");
    private static final Pattern WRITE =
            ofWords("(?<![\\w.'\"`])((insert|merge|replace)\\s++(\\w++\\s++)?into|delete\\s++from|truncate\\s++table"
                    + "|update\\W++(\\w++\\W++){1,7}?set)\\b|[(;]\\s*+(delete\\b|truncate\\s++[^(])");
    private static final Pattern CHANGING = ofWords(
            "(?<![\\w.])(current_(date|time|timestamp|user|setting)|session_user|localtime(stamp)?|sys(date|timestamp)|next\\s++value"
                    + "|(now|curdate|curtime|get(utc)?date|sys(utc)?datetime(offset)?|age|\\w+_timestamp|utc_\\w+|(\\w+_)?(rand|random|uuid)|newid|nextval)(?=\"?\\s*+\\())\\b"
                    + "|(?<![\\w@<])@\\w");

    /** PostgreSQL reads these literals as times. A text that only looks like one merely keeps its query from being cached. */
    private static final Pattern RELATIVE_TIME = ofWords("'[^\\p{L}']*+(now|today|tomorrow|yesterday)\\b");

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

    /** Aggregates, and the words that stand before a parenthesis in a subquery. */
    private static final Set<String> IN_SUBQUERY = Set.of(
            "select",
            "exists",
            "from",
            "join",
            "on",
            "where",
            "having",
            "any",
            "all",
            "distinct",
            "count",
            "sum",
            "min",
            "max",
            "avg");

    /** Weighed by characters, because an application can make statements of any length. */
    private static final Cache<String, SqlText> KNOWN = Caffeine.newBuilder()
            .maximumWeight(1_000_000)
            .<String, SqlText>weigher((sql, text) -> sql.length())
            .executor(Runnable::run)
            .build();

    public static SqlText of(String sql) {
        return KNOWN.get(sql, SqlText::scan);
    }

    /** Whether a fragment is a function of its row's columns. */
    public boolean readsOnlyItsRow() {
        return readsOnlyTables && !names.contains("select");
    }

    private static Pattern ofWords(String regex) {
        return Pattern.compile(regex, Pattern.UNICODE_CHARACTER_CLASS);
    }

    private static SqlText scan(String sql) {
        String lower = sql.toLowerCase(Locale.ROOT);
        Set<String> names =
                WORD.matcher(lower).results().map(MatchResult::group).collect(Collectors.toCollection(HashSet::new));
        SqlTokens tokens = SqlTokens.ofCode(sql);
        String code = codeOf(tokens, names);
        boolean mayHideCode = tokens.isAmbiguous() || sql.contains("["); // SQL Server's quotes
        Predicate<Pattern> has = pattern -> pattern.matcher(code).find()
                || (mayHideCode && pattern.matcher(lower).find());
        boolean isChanging = has.test(CHANGING) || RELATIVE_TIME.matcher(lower).find();
        return new SqlText(
                Set.copyOf(names),
                has.test(WRITE),
                has.test(LOCK),
                isChanging,
                !isChanging
                        && !code.contains("@")
                        && CALL.matcher(code)
                                .results()
                                .allMatch(call -> PURE.contains(call.group(1))
                                        || (names.contains("select") && IN_SUBQUERY.contains(call.group(1)))));
    }

    /** The text without literals and comments. It adds the quoted names to the others, and leaves each as one word. */
    private static String codeOf(SqlTokens tokens, Set<String> names) {
        StringBuilder code = new StringBuilder();
        while (tokens.next()) {
            code.append(tokens.followsGap() || tokens.kind() == SqlTokens.Kind.LITERAL ? " " : "")
                    .append(tokens.code());
            if (tokens.kind() == SqlTokens.Kind.QUOTED_NAME) {
                names.add(tokens.text());
                code.append('"')
                        .append(tokens.text().replaceAll("[^\\p{L}\\p{N}]", "_"))
                        .append('"');
            }
        }
        return code.toString();
    }
}
