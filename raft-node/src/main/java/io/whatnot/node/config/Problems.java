package io.whatnot.node.config;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The problems of a configuration. Their number and length are bounded, because a wrong file can be anything. */
final class Problems {
    static final int COUNT_MAX = 50;

    /** A longer message loses its middle. It begins with the place, and ends with the solution. */
    private static final int HALF_LENGTH_MAX = 750;

    /** A key that was given in the place of a file's name, or of a flag. */
    private static final Pattern KEY = Pattern.compile("(?s)-*BEGIN[A-Z ]*PRIVATE KEY(.*END[A-Z ]*-+|.*)");

    private static final String HIDDEN = "(a private key; the text of a secret belongs in the variable WHATNOT_SECRET)";

    private final List<String> messages = new ArrayList<>();

    void add(String message) {
        if (messages.size() < COUNT_MAX) {
            messages.add(shortened(KEY.matcher(message).replaceAll(HIDDEN)).replaceAll("\\p{Cc}", "?"));
        }
    }

    private static String shortened(String message) {
        return message.length() <= 2 * HALF_LENGTH_MAX
                ? message
                : message.substring(0, HALF_LENGTH_MAX) + " [...] "
                        + message.substring(message.length() - HALF_LENGTH_MAX);
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    /** Whether further problems are dropped, so that a reader can stop looking for them. */
    boolean isFull() {
        return messages.size() == COUNT_MAX;
    }

    ConfigException exception() {
        return new ConfigException(messages);
    }
}
