package io.whatnot.spring;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.stream.Collectors;

/** Where the lock of a key is: keys are any text, and sections of paths are not. */
final class KeyPath {
    private KeyPath() {}

    /** The path of a key below another; different keys have different ones. */
    static String below(String parent, String key) {
        String section = key.equals(".") || key.equals("..")
                ? key.replace(".", "%2E") // which are no sections
                : key.codePoints().mapToObj(KeyPath::encode).collect(Collectors.joining());
        return parent + "/" + section;
    }

    /** Half of a surrogate pair is no character, and would become a question mark. */
    private static String encode(int character) {
        return Character.getType(character) == Character.SURROGATE
                ? String.format(Locale.ROOT, "%%u%04X", character)
                : URLEncoder.encode(Character.toString(character), StandardCharsets.UTF_8);
    }
}
