package io.whatnot.cli.io;

import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.util.List;

/**
 * Checks text that passes through the locale's encoding. Java silently decodes bytes that don't fit it as U+FFFD, and
 * encodes characters that don't fit it as "?".
 */
public final class Decoded {
    private static final String REMEDY = "; use UTF-8, and set LC_ALL=C.UTF-8 or another UTF-8 locale";

    private Decoded() {}

    /** Returns text from a terminal or a variable, unless it is damaged. The message does not quote it: it may be secret. */
    public static <T extends CharSequence> T require(String what, T text) {
        if (text.chars().anyMatch(character -> character == '\uFFFD')) {
            throw new IllegalArgumentException(what + " has bytes that are not valid in this locale" + REMEDY);
        }
        return text;
    }

    /** The same for a password from the terminal. */
    public static char[] require(char[] password) {
        require("the password", CharBuffer.wrap(password));
        return password;
    }

    /** Refuses arguments that another program would not get as they are. A script of the shell can contain them. */
    public static void requirePassable(List<String> arguments, Charset locale) {
        for (String argument : arguments) {
            if (!locale.newEncoder().canEncode(argument)) {
                throw new IllegalArgumentException("the argument \"" + argument
                        + "\" has characters that this locale does not support (" + locale + ")" + REMEDY);
            }
        }
    }

    /** The encoding of arguments, variables and file names. */
    public static Charset locale() {
        return Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
    }
}
