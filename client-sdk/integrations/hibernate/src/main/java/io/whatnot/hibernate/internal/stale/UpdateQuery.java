package io.whatnot.hibernate.internal.stale;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Which rows a bulk or native statement may change. A program that updates one row after another must not pay for all its loaded
 * entities each time, or fail because of a row that it leaves alone. So this reads the usual conditions: columns that equal a value
 * or are in a list, joined by {@code and}. For any other statement, all rows of the tables that it mentions may match.
 *
 * <p>For an entity with several tables, Hibernate first selects the ids, into a temporary table or a {@code with} clause. That select
 * then has the conditions.
 */
final class UpdateQuery {
    /** In ascending order. */
    enum Match {
        NO,
        MAYBE,
        YES
    }

    private static final Pattern CHANGES = Pattern.compile("(?i)\\b(?:update|delete|merge|replace)\\b|insert into HT_");
    private static final Pattern QUOTES = Pattern.compile("[\"`\\[\\]]");
    private static final Pattern TOKEN =
            Pattern.compile("(?s)'[^']*+'|--[^\n]*+|/\\*.*?\\*/|(?<![\\w)?])-\\d++|[\\w$.\"`\\[\\]]++|\\S");

    /** Beside these words, a condition need not apply to each changed row. */
    private static final Set<String> UNCLEAR = Set.of("or", "xor", "case", "|", ";", "#");

    /**
     * @param name in lower case, without its qualifier and its quotes
     * @param depth how many parentheses are around it
     * @param parameter the value of a question mark
     */
    private record Token(
            String text, String name, int depth, @Nullable Object parameter) {
        String qualifier() {
            return entityOfAlias(plainName(text.substring(0, Math.max(0, text.lastIndexOf('.')))));
        }
    }

    private final List<Token> tokens = new ArrayList<>();

    /** The values that each column of the {@link #target} must have. */
    private final Map<String, List<@Nullable Object>> conditions = new HashMap<>();

    /** The table whose rows the conditions select; null if the statement has another form. */
    private @Nullable String target;

    /** A table within more parentheses than this is only read. */
    private int targetDepth = Integer.MAX_VALUE;

    private boolean hasOtherConditions;

    static boolean mayChangeRows(String sql) {
        return CHANGES.matcher(sql).find();
    }

    UpdateQuery(String sql, List<@Nullable Object> parameters) {
        int depth = 0;
        int marks = 0;
        for (String text : TOKEN.matcher(sql).results().map(MatchResult::group).toList()) {
            if (!text.startsWith("--") && !text.startsWith("/*")) {
                depth -= text.equals(")") ? 1 : 0;
                boolean isBound = text.equals("?") && marks++ < parameters.size();
                tokens.add(new Token(text, plainName(text), depth, isBound ? parameters.get(marks - 1) : null));
                depth += text.equals("(") ? 1 : 0;
            }
        }
        if (marks == parameters.size()) {
            readConditions(selection());
        }
    }

    /** The tokens from the changed table on, up to the end of its conditions; empty if there is no such part. */
    private List<Token> selection() {
        boolean hasIdClause = isAt(0, "with") && isAt(1, "id_cte");
        int table = -1;
        if (isAt(0, "update")) {
            table = 1;
        } else if (hasIdClause || (isAt(0, "insert") && hasIdTable())) {
            table = indexOf("from", tokens, hasIdClause ? 1 : 0) + 1;
        } else if (isAt(0, "delete") && indexOf("from", tokens, 0) <= 2) {
            table = indexOf("from", tokens, 0) + 1;
        }
        if (table <= 0 || table + 1 >= tokens.size()) {
            return List.of();
        }
        int depth = tokens.get(table).depth;
        return tokens.stream()
                .skip(table)
                .takeWhile(token -> token.depth >= depth)
                .toList();
    }

    private void readConditions(List<Token> selection) {
        if (selection.isEmpty()) {
            return;
        }
        int depth = selection.getFirst().depth;
        targetDepth = depth;
        if (selection.stream().anyMatch(token -> token.depth == depth && UNCLEAR.contains(token.name))) {
            return;
        }
        target = selection.getFirst().name;
        List<String> qualifiers = new ArrayList<>(List.of("", target));
        selection.stream()
                .skip(1)
                .filter(token -> !token.name.equals("as"))
                .limit(1)
                .forEach(alias -> qualifiers.add(entityOfAlias(alias.name)));
        int where = indexOf("where", selection, depth);
        List<Token> before = where < 0 ? selection : selection.subList(0, where);
        hasOtherConditions = indexOf("from", before, depth) >= 0
                || split(before, "join", depth).stream()
                        .skip(1)
                        .anyMatch(
                                joined -> joined.size() < 2 || !qualifiers.contains(entityOfAlias(joined.get(1).name)));
        for (List<Token> condition : where < 0
                ? List.<List<Token>>of()
                : split(selection.subList(where + 1, selection.size()), "and", depth)) {
            List<@Nullable Object> values = valuesOf(condition);
            if (values != null && qualifiers.contains(condition.getFirst().qualifier())) {
                conditions.put(condition.getFirst().name, values);
            } else {
                hasOtherConditions = true;
            }
        }
    }

    /** Reads {@code column = value} or {@code column in (values)}; null for anything else. */
    private static @Nullable List<@Nullable Object> valuesOf(List<Token> condition) {
        int size = condition.size();
        List<List<Token>> listed;
        if (size == 3 && condition.get(1).name.equals("=")) {
            listed = List.of(condition.subList(2, 3));
        } else if (size >= 5
                && condition.get(1).name.equals("in")
                && condition.getLast().name.equals(")")) {
            listed = split(condition.subList(3, size - 1), ",", condition.get(3).depth);
        } else {
            return null;
        }
        List<@Nullable Object> values = new ArrayList<>();
        for (List<Token> value : listed) {
            String text = value.size() == 1 ? value.getFirst().text : "";
            if (text.equals("?")) {
                values.add(value.getFirst().parameter);
            } else if (text.matches("-?\\d+")) {
                values.add(new BigDecimal(text));
            } else if (text.length() > 1 && text.startsWith("'")) {
                values.add(text.substring(1, text.length() - 1));
            } else {
                return null;
            }
        }
        return values;
    }

    /** Whether it only adds to or subtracts from what the database has, as in {@code set stock = stock - 1}. That overwrites nothing. */
    boolean isRelative() {
        int set = isAt(0, "update") && target != null ? indexOf("set", tokens, 0) : -1;
        if (set < 0) {
            return false;
        }
        List<Token> assignments = tokens.stream()
                .skip(set + 1L)
                .takeWhile(token -> token.depth > 0 || !token.name.equals("where"))
                .toList();
        return split(assignments, ",", 0).stream().allMatch(assignment -> {
            List<String> words = assignment.stream()
                    .map(Token::name)
                    .filter(name -> !name.equals("("))
                    .toList();
            return words.size() > 4
                    && words.get(2).equals(words.get(0))
                    && words.get(3).matches("\\+|-\\d*");
        });
    }

    private boolean isAt(int index, String name) {
        return index < tokens.size() && tokens.get(index).name.equals(name);
    }

    private boolean hasIdTable() {
        return tokens.stream().anyMatch(token -> token.text.startsWith("HT_"));
    }

    private static int indexOf(String name, List<Token> tokens, int depth) {
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.get(i).depth == depth && tokens.get(i).name.equals(name)) {
                return i;
            }
        }
        return -1;
    }

    private static List<List<Token>> split(List<Token> tokens, String separator, int depth) {
        List<List<Token>> parts = new ArrayList<>();
        List<Token> rest = tokens;
        for (int end = indexOf(separator, rest, depth); end >= 0; end = indexOf(separator, rest, depth)) {
            parts.add(rest.subList(0, end));
            rest = tokens.subList(tokens.size() - rest.size() + end + 1, tokens.size());
        }
        parts.add(rest);
        return parts;
    }

    /** Hibernate's aliases for the tables of one entity differ only after the underscore. */
    private static String entityOfAlias(String alias) {
        return alias.replaceFirst("(?<=\\d)_\\d+$", "");
    }

    private static String plainName(String name) {
        return name.startsWith("'")
                ? name
                : QUOTES.matcher(name.substring(name.lastIndexOf('.') + 1))
                        .replaceAll("")
                        .toLowerCase(Locale.ROOT);
    }

    /** NO if it changes no row of this class, YES if its conditions tell which, and otherwise MAYBE. */
    Match knowsRowsOf(EntityPersister entity) {
        List<String> tables = new ArrayList<>();
        entity.forEachMutableTable(table -> tables.add(plainName(table.getTableName())));
        boolean followsIdTable = !isAt(0, "insert") && hasIdTable();
        if (followsIdTable
                || tokens.stream().noneMatch(token -> token.depth <= targetDepth && tables.contains(token.name))) {
            return Match.NO;
        }
        return target != null && tables.contains(target) ? Match.YES : Match.MAYBE;
    }

    /** @param state the other columns. They may be stale, so they exclude a row only if no condition names its id */
    Match match(List<Column> id, Supplier<List<Column>> state) {
        Match byId = matchOf(id);
        if (byId == Match.NO || conditions.isEmpty()) {
            return byId == Match.NO || !hasOtherConditions ? byId : Match.MAYBE;
        }
        boolean namesId = id.stream().anyMatch(column -> conditions.containsKey(nameOf(column)));
        if (namesId) {
            return conditions.size() == id.size() && !hasOtherConditions ? byId : Match.MAYBE;
        }
        return matchOf(state.get()) == Match.NO ? Match.NO : Match.MAYBE;
    }

    private Match matchOf(List<Column> columns) {
        Match all = Match.YES;
        for (Column column : columns) {
            List<@Nullable Object> values = conditions.get(nameOf(column));
            Match any = values == null ? Match.YES : Match.NO;
            for (Object value : values == null ? List.<@Nullable Object>of() : values) {
                Match one = compare(column.value(), value);
                any = one.compareTo(any) > 0 ? one : any;
            }
            all = any.compareTo(all) < 0 ? any : all;
        }
        return all;
    }

    private static String nameOf(Column column) {
        return plainName(column.mapping().getSelectionExpression());
    }

    private static Match compare(@Nullable Object known, @Nullable Object value) {
        if (known == null || value == null) {
            return Match.MAYBE;
        } else if (known.equals(value)) {
            return Match.YES;
        } else if (known instanceof Number one && value instanceof Number other) {
            return one.longValue() == other.longValue() && Double.compare(one.doubleValue(), other.doubleValue()) == 0
                    ? Match.YES
                    : Match.NO;
        } else if (known instanceof String one && value instanceof String other) { // a collation may equate them
            boolean isAscii = (one + other).chars().allMatch(letter -> letter < 0x80);
            return isAscii && !one.strip().equalsIgnoreCase(other.strip()) ? Match.NO : Match.MAYBE;
        }
        return known instanceof UUID && value instanceof UUID ? Match.NO : Match.MAYBE;
    }
}
