package io.whatnot.cli;

import java.util.ArrayList;
import java.util.List;

/**
 * A line as the words that a POSIX shell would make of it: blanks separate them, single quotes keep everything, double quotes keep all but backslashes before
 * {@code "} and {@code \}, and a backslash elsewhere keeps the next character. Nothing else has a meaning. A word that begins with # begins a comment.
 * JLine's parser has other rules for backslashes, so it would change the values in users' scripts.
 *
 * @param words without their quotes
 * @param lastStart where in the line the last word begins; the length of the line if it ends between words
 * @param isOpen whether a quote is not closed, or the line ends with a backslash
 */
record ShellWords(List<String> words, int lastStart, boolean isOpen) {
    private static final char NONE = 0;

    ShellWords {
        words = List.copyOf(words);
    }

    static ShellWords of(String line) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        int start = -1; // of the word; -1 between words
        char quote = NONE;
        for (int at = 0; at < line.length(); at++) {
            char c = line.charAt(at);
            if (start < 0) {
                if (Character.isWhitespace(c)) {
                    continue;
                }
                if (c == '#') {
                    return new ShellWords(words, line.length(), false);
                }
                start = at;
            }
            if (c == '\\' && quote != '\'') {
                if (at + 1 == line.length()) {
                    words.add(word.toString());
                    return new ShellWords(words, start, true);
                }
                char next = line.charAt(at + 1);
                if (quote == '"' && next != '"' && next != '\\') {
                    word.append(c);
                } else {
                    word.append(next);
                    at++;
                }
            } else if (c == quote) {
                quote = NONE;
            } else if (quote == NONE && (c == '"' || c == '\'')) {
                quote = c;
            } else if (quote == NONE && Character.isWhitespace(c)) {
                words.add(word.toString());
                word.setLength(0);
                start = -1;
            } else {
                word.append(c);
            }
        }
        if (start >= 0) {
            words.add(word.toString());
        }
        return new ShellWords(words, start >= 0 ? start : line.length(), quote != NONE);
    }

    /** A word as it has to be written, so that it is read as it is. */
    static String quoted(String word) {
        return word.matches("[\\w/.,:=@%+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
