package io.whatnot.cache.internal.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Reads SQL of any dialect from left to right, and keeps only the current token. Where dialects disagree on the end of a literal or a
 * comment, it goes on as the standard says, and reports the text as {@linkplain #isAmbiguous ambiguous}.
 */
public final class SqlTokens {
    public enum Kind {
        WORD,
        QUOTED_NAME,
        LITERAL,
        SYMBOL
    }

    private final String sql;

    /** Whether it also reads the insides of literals, comments and quotes, and begins words only at letters. */
    private final boolean isRaw;

    private int position;
    private boolean isInStatement;
    private boolean isAmbiguous;
    private boolean followsGap;
    private Kind kind = Kind.SYMBOL;
    private String text = "";

    private SqlTokens(String sql, boolean isRaw) {
        this.sql = sql;
        this.isRaw = isRaw;
    }

    public static SqlTokens ofCode(String sql) {
        return new SqlTokens(sql, false);
    }

    public static SqlTokens ofAllText(String sql) {
        return new SqlTokens(sql, true);
    }

    /** The words of a name, which any text has that mentions it. */
    public static List<String> wordsOf(String name) {
        List<String> words = new ArrayList<>();
        for (SqlTokens tokens = ofAllText(name); tokens.next(); ) {
            if (tokens.kind == Kind.WORD) {
                words.add(tokens.text);
            }
        }
        return words;
    }

    public Kind kind() {
        return kind;
    }

    /** In lower case and without quotes; empty for a literal. */
    public String text() {
        return text;
    }

    public boolean isName() {
        return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
    }

    /** The text of a word or a symbol, and otherwise one that equals neither. */
    public String code() {
        return kind == Kind.WORD || kind == Kind.SYMBOL ? text : "";
    }

    /** Whether a blank or a comment comes before it. */
    public boolean followsGap() {
        return followsGap;
    }

    public boolean isAmbiguous() {
        return isAmbiguous;
    }

    /** Returns false at the end. */
    public boolean next() {
        int end = position;
        skipBlanksAndComments();
        followsGap = position > end;
        if (position >= sql.length()) {
            return false;
        }
        char first = sql.charAt(position);
        if (isLetter(first) || (!isRaw && isDigit(first))) {
            readWord();
        } else if (!isRaw && (first == '\'' || first == '"' || first == '`')) {
            readQuoted(first);
        } else {
            isAmbiguous |=
                    first == '#' || (first == '$' && !isDigit(at(position + 1))) || sql.startsWith("//", position);
            set(Kind.SYMBOL, String.valueOf(first));
            position++;
        }
        isInStatement = first != ';';
        return true;
    }

    private void skipBlanksAndComments() {
        while (position < sql.length()) {
            char next = sql.charAt(position);
            if (next <= ' ' || isBlank(next)) {
                position++;
            } else if (!isRaw && (sql.startsWith("--", position) || (next == '#' && !isInStatement))) {
                isAmbiguous |= isInStatement && at(position + 2) > ' '; // in MySQL, 1--2 is 3
                while (position < sql.length() && at(position) != '\n' && at(position) != '\r') {
                    position++;
                }
            } else if (!isRaw && sql.startsWith("/*", position)) {
                skipBlockComment();
            } else {
                return;
            }
        }
    }

    /** MySQL runs the comments that begin with an exclamation mark, and PostgreSQL nests them. */
    private void skipBlockComment() {
        position += 2;
        isAmbiguous |= at(position) == '!' || sql.startsWith("M!", position);
        while (position < sql.length() && !sql.startsWith("*/", position)) {
            isAmbiguous |= sql.startsWith("/*", position);
            position++;
        }
        position += 2;
    }

    private void readWord() {
        int start = position;
        boolean isNumber = true;
        for (char next = at(position);
                isLetter(next) || isDigit(next) || (!isRaw && next == '$');
                next = at(++position)) {
            isNumber &= isDigit(next);
        }
        if (isNumber) {
            set(Kind.LITERAL, "");
        } else {
            set(Kind.WORD, sql.substring(start, position).toLowerCase(Locale.ROOT));
            isAmbiguous |= at(position) == '\'' && (text.equals("q") || text.equals("nq")); // Oracle's own quotes
        }
    }

    private void readQuoted(char quote) {
        int start = ++position;
        boolean isEscaped = false;
        while (position < sql.length()) {
            char next = sql.charAt(position);
            if (next == quote) {
                isAmbiguous |= isEscaped;
                if (at(position + 1) != quote) {
                    break;
                }
                position++;
            }
            isEscaped = next == '\\' && !isEscaped;
            position++;
        }
        isAmbiguous |= position >= sql.length();
        if (quote == '\'') {
            set(Kind.LITERAL, "");
        } else {
            String single = String.valueOf(quote);
            set(
                    Kind.QUOTED_NAME,
                    sql.substring(start, position)
                            .replace(single + single, single)
                            .toLowerCase(Locale.ROOT));
        }
        position++;
    }

    private void set(Kind kind, String text) {
        this.kind = kind;
        this.text = text;
    }

    private char at(int index) {
        return index < sql.length() ? sql.charAt(index) : ' ';
    }

    private static boolean isLetter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || (c > 127 && !isBlank(c));
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isBlank(char c) {
        return c > 127 && (Character.isSpaceChar(c) || c == '\uFEFF');
    }
}
