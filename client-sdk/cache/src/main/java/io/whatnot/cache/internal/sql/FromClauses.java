package io.whatnot.cache.internal.sql;

import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gets the tokens of one statement, and reports the names in the places of tables in its FROM clauses. Columns often have such names too. */
final class FromClauses {
    /** Clearing a bit can take as long as the set is large. Deeper parentheses are miscounted. */
    private static final int DEPTH_MAX = 1_000;

    private static final Set<String> VERBS = Set.of("select", "update", "delete");
    private static final Set<String> BEFORE_TABLE = Set.of("only", "lateral", "[", "]", "{", "oj");
    private static final Set<String> AFTER_CLAUSE = Set.of(
            "where",
            "group",
            "having",
            "window",
            "order",
            "limit",
            "offset",
            "fetch",
            "for",
            "union",
            "intersect",
            "except",
            "returning",
            "values");

    private final Consumer<String> read;

    // For each depth of parentheses. FROM also stands in functions, as in extract(year from born).
    private final BitSet hasVerb = new BitSet();
    private final BitSet isInClause = new BitSet();
    private int depth;

    /** The names that WITH has given to queries. */
    private final Set<String> defined = new HashSet<>();

    private String latestName = "";
    private boolean expectsTable;
    private boolean hasOuterClause;
    private String previous = "";

    /** It is the table, unless a dot or a parenthesis follows. */
    private @Nullable String name;

    FromClauses(Consumer<String> read) {
        this.read = read;
    }

    /** Whether one stands outside of all parentheses. */
    boolean hasOuterClause() {
        return hasOuterClause;
    }

    /** The number of open parentheses. */
    int depth() {
        return depth;
    }

    void accept(SqlTokens token) {
        String code = token.code();
        boolean isQualified = name != null && code.equals(".");
        if (!isQualified && !code.equals("(")) {
            end();
        }
        name = null;
        boolean wasExpected = expectsTable;
        expectsTable = isQualified;
        if (code.equals("(")) {
            if (previous.equals("as")) {
                defined.add(latestName);
            }
            depth = Math.min(depth + 1, DEPTH_MAX);
            hasVerb.clear(depth);
            isInClause.set(depth, wasExpected);
            expectsTable = wasExpected;
        } else if (code.equals(")")) {
            depth = Math.max(0, depth - 1);
        } else if (previous.equals(".")) {
            name = wasExpected && token.isName() ? token.text() : null; // a column may have the name of a keyword
        } else if (VERBS.contains(code) || AFTER_CLAUSE.contains(code) || code.equals("with")) {
            hasVerb.set(depth, hasVerb.get(depth) || VERBS.contains(code));
            isInClause.clear(depth);
        } else if (code.equals("from") && hasVerb.get(depth) && !previous.equals("distinct")) {
            isInClause.set(depth);
            hasOuterClause |= depth == 0;
            expectsTable = true;
        } else if (code.equals("join") || code.equals("straight_join") || (code.equals(",") && isInClause.get(depth))) {
            expectsTable = true;
        } else if (wasExpected && BEFORE_TABLE.contains(code)) {
            expectsTable = true;
        } else if (wasExpected && token.isName()) {
            name = token.text();
        }
        previous = code;
        latestName = token.isName() && !code.equals("as") ? token.text() : latestName;
    }

    /** Call it after the last token. */
    void end() {
        if (name != null && !defined.contains(name)) {
            read.accept(TableName.shortened(name));
        }
        name = null;
    }
}
