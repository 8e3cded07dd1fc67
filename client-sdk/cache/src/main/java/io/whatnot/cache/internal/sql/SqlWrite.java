package io.whatnot.cache.internal.sql;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Gets the first tokens of an INSERT, UPDATE, DELETE, MERGE or REPLACE, and finds its table. */
final class SqlWrite {
    static final Set<String> VERBS = Set.of("insert", "update", "delete", "merge", "replace");

    private static final int TOKENS_MAX = 16;
    private static final Set<String> MODIFIERS = Set.of("low_priority", "high_priority", "delayed", "quick", "ignore");
    private static final Set<String> AFTER_INSERTED =
            Set.of("(", "values", "value", "select", "with", "set", "as", "default", "overriding", "table");
    private static final Set<String> AFTER_DELETED = Set.of(";", ")", "where", "returning", "order", "limit");

    /** @param code see {@link SqlTokens#code} */
    private record Token(String code, String name, boolean isName) {}

    private final List<Token> tokens = new ArrayList<>();
    private boolean isUpsert;

    void accept(SqlTokens token) {
        if (tokens.size() < TOKENS_MAX) {
            tokens.add(new Token(token.code(), TableName.shortened(token.text()), token.isName()));
        }
    }

    /** It updates the rows that it can't insert. */
    void isUpsert() {
        isUpsert = true;
    }

    Set<Change> changes() {
        return switch (at(0).code) {
            case "insert" -> isUpsert ? EnumSet.of(Change.INSERT, Change.UPDATE) : EnumSet.of(Change.INSERT);
            case "update" -> EnumSet.of(Change.UPDATE);
            case "delete" -> EnumSet.of(Change.DELETE);
            default -> EnumSet.range(Change.INSERT, Change.DELETE);
        };
    }

    /** Null unless it is certain to write one table only. */
    @Nullable
    String table() {
        String verb = at(0).code;
        int index = 1;
        while (MODIFIERS.contains(at(index).code)) {
            index++;
        }
        if (verb.equals("update") && index > 1) {
            return null; // outside MySQL, the first word of UPDATE ignore i SET is the table
        }
        if (!verb.equals("update") && !at(index++).code.equals(verb.equals("delete") ? "from" : "into")) {
            return null;
        }
        index = at(index).code.equals("only") ? index + 1 : index;
        while (at(index).isName && at(index + 1).code.equals(".")) {
            index += 2;
        }
        Token table = at(index++);
        boolean isAlone = switch (verb) {
            case "update" -> isNextAfterAlias(index, Set.of("set"));
            case "delete" -> isNextAfterAlias(index, AFTER_DELETED);
            case "merge" -> isNextAfterAlias(index, Set.of("using"));
            default -> AFTER_INSERTED.contains(at(index).code);
        };
        return table.isName && isAlone ? table.name : null;
    }

    private boolean isNextAfterAlias(int index, Set<String> expected) {
        int alias = at(index).code.equals("as") ? index + 1 : index;
        return expected.contains(at(index).code) || (at(alias).isName && expected.contains(at(alias + 1).code));
    }

    private Token at(int index) {
        return index < tokens.size() ? tokens.get(index) : new Token(tokens.size() < TOKENS_MAX ? ";" : "", "", false);
    }
}
