package io.whatnot.cache.internal.sql;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets the tokens of one statement, and finds its writes. Columns can have the names of verbs, so a verb counts only where a statement can
 * begin: at the start, after WITH or EXPLAIN and their clauses, and inside the parentheses of a common table expression or a delta table.
 */
final class SqlStatement {
    private static final int HEAD_MAX = 16;

    /** They write only by a statement inside them. */
    private static final Set<String> QUERIES =
            Set.of("select", "with", "values", "table", "(", "show", "explain", "describe");

    /** They change no table, but may name one: {@code SET ROLE}, for example. */
    private static final Set<String> SETTINGS = Set.of("set", "reset", "savepoint", "release", "lock", "unlock");

    /** A statement follows them and their clauses. */
    private static final Set<String> PREFIXES = Set.of("with", "explain", "describe");

    private static final Set<String> BEFORE_NAME = Set.of("with", "recursive", ",", ".");
    private static final Set<String> BEFORE_INNER_STATEMENT = Set.of("as", "materialized", "table", "from");

    /** In SQL Server, they begin another statement even without a semicolon. */
    private static final Set<String> CHANGING =
            Set.of("insert", "update", "delete", "merge", "truncate", "alter", "drop");

    private final BiConsumer<String, Set<Change>> written;
    private final FromClauses from;
    private final List<String> head = new ArrayList<>();

    /** For each depth of parentheses, whether a prefix still lacks its statement. */
    private final BitSet isInPrefix = new BitSet();

    private boolean isAtStart = true;
    private String previous = "";
    private String beforePrevious = "";
    private @Nullable SqlWrite write;
    private boolean knowsAllTargets = true;

    // Only for a dialect that is not tested.
    private boolean followsStrayVerb;
    private boolean hasStrayVerb;
    private boolean hasUpdate;
    private boolean hasStrayInto;

    /**
     * @param written gets the tables of its plain writes
     * @param read gets the names that the statement reads from
     */
    SqlStatement(BiConsumer<String, Set<Change>> written, Consumer<String> read) {
        this.written = written;
        this.from = new FromClauses(read);
    }

    void accept(SqlTokens token) {
        String code = token.code();
        if (head.size() < HEAD_MAX) {
            head.add(code);
        }
        from.accept(token);
        int depth = from.depth();
        boolean mayBegin = isAtStart || (isInPrefix.get(depth) && !BEFORE_NAME.contains(previous));
        boolean isVerb = mayBegin && SqlWrite.VERBS.contains(code);
        boolean isUpsert = code.equals("update") && (previous.equals("do") || beforePrevious.equals("duplicate"));
        if (isVerb) {
            endWrite();
            write = new SqlWrite();
            hasUpdate |= code.equals("update");
        }
        if (write != null) {
            write.accept(token);
            if (isUpsert) {
                write.isUpsert();
            }
        }
        if (isVerb || code.equals("(") || (mayBegin && code.equals("select"))) {
            isInPrefix.clear(depth);
        } else if (isAtStart && PREFIXES.contains(code)) {
            isInPrefix.set(depth);
        }
        isAtStart = code.equals("(") && (isAtStart || BEFORE_INNER_STATEMENT.contains(previous));
        hasStrayVerb |= followsStrayVerb && !code.equals("("); // that is a function
        followsStrayVerb = CHANGING.contains(code) && !isVerb && !isUpsert && !previous.equals("for");
        hasStrayInto |= code.equals("into") && write != null && !SqlWrite.VERBS.contains(previous);
        beforePrevious = previous;
        previous = code;
    }

    /** Call it after the last token. */
    void end() {
        from.end();
        endWrite();
    }

    private void endWrite() {
        if (write != null) {
            String table = write.table();
            if (table == null) {
                knowsAllTargets = false;
            } else {
                written.accept(table, write.changes());
            }
        }
    }

    boolean isEmpty() {
        return head.isEmpty();
    }

    /** Whether it neither ends a transaction nor runs its literals. */
    boolean isDataStatement() {
        String first = head.get(0);
        return QUERIES.contains(first)
                || SqlWrite.VERBS.contains(first)
                || first.equals("savepoint")
                || first.equals("release");
    }

    /** Whether it begins with one of the words, or sets it. */
    boolean hasLeadingWord(Set<String> words) {
        return words.contains(head.get(0))
                || (head.get(0).equals("set") && head.stream().anyMatch(words::contains));
    }

    /** See {@link SqlScan#switchesContext}. */
    boolean switchesContext() {
        return SessionSettings.mayChooseTenant(head);
    }

    /** Whether it writes no other tables than those that it has reported. */
    boolean isUnderstood(boolean isDialectTested) {
        boolean isSetting = SETTINGS.contains(head.get(0))
                && head.indexOf("statement") != 1; // MariaDB's SET STATEMENT ... FOR UPDATE ...
        // In SQL Server, OUTPUT INTO writes a second table, and the table of an UPDATE can be an alias of its FROM
        // clause.
        boolean mayWriteMore = hasStrayVerb || hasStrayInto || (hasUpdate && from.hasOuterClause());
        return knowsAllTargets && (isDataStatement() || isSetting) && (isDialectTested || !mayWriteMore);
    }
}
