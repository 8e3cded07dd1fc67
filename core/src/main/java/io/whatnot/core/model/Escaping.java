package io.whatnot.core.model;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.stream.Collectors;

/** Implements {@link SubPath#escape}. Its results must never change: processes of two releases would take different locks. */
final class Escaping {
    /** How much of a long text stays readable. */
    private static final int KEPT = 64;

    private Escaping() {}

    static String section(String text) {
        String encoded = switch (text) {
            case "" -> "%";
            case ".", ".." -> text.replace(".", "%2E");
            default ->
                hasSurrogate(text)
                        ? text.codePoints().mapToObj(Escaping::encode).collect(Collectors.joining())
                        : URLEncoder.encode(text, StandardCharsets.UTF_8);
        };
        // No encoded text has a plain ~, so none equals a shortened one.
        return encoded.length() <= SubPath.BYTES_MAX ? encoded : encoded.substring(0, KEPT) + "~" + sha256(encoded);
    }

    private static boolean hasSurrogate(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    /** Half of a surrogate pair is no character, and would become a question mark. */
    private static String encode(int character) {
        return Character.getType(character) == Character.SURROGATE
                ? String.format(Locale.ROOT, "%%u%04X", character)
                : URLEncoder.encode(Character.toString(character), StandardCharsets.UTF_8);
    }

    private static String sha256(String ascii) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(ascii.getBytes(StandardCharsets.US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has SHA-256", e);
        }
    }
}
