package io.whatnot.client.internal.peers;

import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Label selectors. The API server parses and applies them; this class only refuses obvious mistakes early. */
final class LabelSelector {
    private static final int CHARACTERS_MAX = 512;
    private static final Pattern CHARACTERS = Pattern.compile("[A-Za-z0-9._/=!<>(),\\s-]+");
    private static final Pattern COMMA_OUTSIDE_PARENTHESES = Pattern.compile(",(?![^(]*\\))");

    private LabelSelector() {}

    /** The selector with its terms sorted and without needless blanks, so that all instances name their service alike. */
    static String canonical(String labels) {
        String text = Objects.requireNonNull(labels, "labels must not be null").strip();
        if (text.length() > CHARACTERS_MAX) {
            throw new IllegalArgumentException(
                    "the selector has " + text.length() + " characters; shorten it to at most " + CHARACTERS_MAX);
        }
        String selector = COMMA_OUTSIDE_PARENTHESES
                .splitAsStream(text)
                .map(term -> term.strip()
                        .replaceAll("\\s*([=!,])\\s*", "$1")
                        .replaceAll("\\s+", " ")
                        .replace("==", "="))
                .sorted()
                .collect(Collectors.joining(","));
        if (!CHARACTERS.matcher(selector).matches()) {
            throw new IllegalArgumentException("\"" + text + "\" is not a label selector."
                    + " Name the labels of the service's pods, such as app=shop or app=shop,tier=web");
        }
        return selector;
    }
}
