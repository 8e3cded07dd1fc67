package io.whatnot.spring.tables;

import io.whatnot.cache.internal.SqlTokens;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Gets the tokens of one statement, and tells whether it is a query or a plain write. It keeps only the first few. */
final class SqlStatement {
    private static final int HEAD_MAX = 16;

    /** They write only with a writing keyword. */
    private static final Set<String> QUERIES =
            Set.of("select", "with", "values", "table", "(", "show", "explain", "describe");

    /** They change no table, but may name one: {@code SET ROLE}, for example. */
    private static final Set<String> SETTINGS = Set.of("set", "reset", "savepoint", "release", "lock", "unlock");

    /** Together with the queries, they neither end a transaction nor run their literals. */
    private static final Set<String> DATA =
            Set.of("insert", "update", "delete", "merge", "replace", "savepoint", "release");

    private static final Set<String> MODIFIERS =
            Set.of("low_priority", "high_priority", "delayed", "quick", "ignore", "only");
    private static final Set<String> AFTER_INSERTED =
            Set.of("(", "values", "value", "select", "with", "set", "as", "default", "overriding");
    private static final Set<String> AFTER_DELETED = Set.of(";", "where", "returning", "order", "limit");

    record Write(String table, Set<Change> changes) {}

    /** @param code see {@link SqlTokens#code} */
    private record Token(String code, String text, boolean isName) {}

    private static final Token END = new Token(";", "", false);

    private final List<Token> head = new ArrayList<>();
    private final FromClauses from;
    private String previous = "";
    private String beforePrevious = "";
    private int writingKeywords;
    private int intos;
    private boolean isUpsert;

    /** @param read gets the names that the statement reads from */
    SqlStatement(Consumer<String> read) {
        this.from = new FromClauses(read);
    }

    void accept(SqlTokens token) {
        String code = token.code();
        if (head.size() < HEAD_MAX) {
            head.add(new Token(code, token.text(), token.isName()));
        }
        from.accept(token);
        if (code.equals("update")) {
            boolean isOfUpsert =
                    previous.equals("do") || (previous.equals("key") && beforePrevious.equals("duplicate"));
            boolean isOfLock = previous.equals("for") || (previous.equals("key") && beforePrevious.equals("no"));
            isUpsert |= isOfUpsert;
            writingKeywords += isOfUpsert || isOfLock ? 0 : 1;
        } else if (code.equals("delete")
                || (previous.equals("insert") && !code.equals("(")) // in MySQL, that is a function
                || (code.equals("into") && (previous.equals("merge") || previous.equals("replace")))) {
            writingKeywords++;
        }
        intos += code.equals("into") ? 1 : 0;
        beforePrevious = previous;
        previous = code;
    }

    /** Call it after the last token. */
    void end() {
        from.end();
    }

    boolean isEmpty() {
        return head.isEmpty();
    }

    boolean isDataStatement() {
        return QUERIES.contains(at(0).code) || DATA.contains(at(0).code);
    }

    /** Whether it begins with one of the words, or sets it. */
    boolean hasLeadingWord(Set<String> words) {
        return words.contains(at(0).code)
                || (at(0).code.equals("set") && head.stream().anyMatch(token -> words.contains(token.code)));
    }

    boolean isReadOnly() {
        boolean isPrefix = at(1).code.equals("statement"); // MariaDB's SET STATEMENT ... FOR UPDATE ...
        return writingKeywords == 0 && (QUERIES.contains(at(0).code) || (SETTINGS.contains(at(0).code) && !isPrefix));
    }

    /** Empty unless it is certain to write one table only. */
    Optional<Write> plainWrite() {
        String verb = at(0).code;
        int index = skipModifiers(1);
        if (writingKeywords != 1
                || (verb.equals("insert") && (intos != 1 || !at(index++).code.equals("into")))
                || (verb.equals("delete") && !at(index++).code.equals("from"))) {
            return Optional.empty();
        }
        index = at(index).code.equals("only") ? index + 1 : index;
        while (at(index).isName && at(index + 1).code.equals(".")) {
            index += 2;
        }
        Token table = at(index++);
        boolean isPlain = table.isName
                && switch (verb) {
                    case "insert" -> AFTER_INSERTED.contains(at(index).code);
                    // In SQL Server, the name can be an alias of the FROM clause.
                    case "update" -> isNextAfterAlias(index, Set.of("set")) && !from.hasOuterClause();
                    case "delete" -> isNextAfterAlias(index, AFTER_DELETED);
                    default -> false;
                };
        if (!isPlain) {
            return Optional.empty();
        }
        Change change = verb.equals("insert") ? Change.INSERT : verb.equals("update") ? Change.UPDATE : Change.DELETE;
        return Optional.of(new Write(table.text, isUpsert ? EnumSet.of(change, Change.UPDATE) : EnumSet.of(change)));
    }

    private int skipModifiers(int first) {
        int index = first;
        while (MODIFIERS.contains(at(index).code)) {
            index++;
        }
        return index;
    }

    private boolean isNextAfterAlias(int index, Set<String> expected) {
        int alias = at(index).code.equals("as") ? index + 1 : index;
        return expected.contains(at(index).code) || (at(alias).isName && expected.contains(at(alias + 1).code));
    }

    private Token at(int index) {
        return index < head.size() ? head.get(index) : head.size() < HEAD_MAX ? END : new Token("", "", false);
    }
}
