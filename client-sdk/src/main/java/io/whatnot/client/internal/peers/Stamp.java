package io.whatnot.client.internal.peers;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where and when a record was written. It is the last line of the row's content, which is a comment to the record's readers.
 *
 * @param incarnation see {@link Dialect#incarnation}
 * @param mark see {@link Dialect#writerOrTime}
 */
record Stamp(String incarnation, long mark) {
    static final Stamp NONE = new Stamp("", 0);

    private static final String LINE = "# written in ";
    private static final Pattern FORM = Pattern.compile("(\\S+) ([0-9]{1,18})");

    static Stamp parse(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches() ? new Stamp(parts.group(1), Long.parseLong(parts.group(2))) : NONE;
    }

    static Stamp in(String content) {
        int start = content.lastIndexOf(LINE);
        return start < 0 ? NONE : parse(content.substring(start + LINE.length()));
    }

    static String textOf(String content) {
        int start = content.lastIndexOf(LINE);
        return start < 0 ? content : content.substring(0, start);
    }

    /** @param mark empty if the database appends it */
    static String append(String text, String incarnation, String mark) {
        return text + LINE + incarnation + " " + mark;
    }
}
