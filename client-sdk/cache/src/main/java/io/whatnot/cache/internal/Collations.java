package io.whatnot.cache.internal;

import java.text.Normalizer;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** What databases ignore when they compare texts. The results are hashed, so all versions must agree on them. */
public final class Collations {
    private static final Pattern IGNORED = Pattern.compile("[\\p{M}\\p{Cf}\\p{Cc}\\p{Z}]");
    private static final Pattern FOLDED = Pattern.compile("[a-z0-9_:,@\\[\\]/-]*+");
    private static final Pattern LAST_ZEROS = Pattern.compile("(\\.\\d*[1-9])0++(?!\\d)|\\.0++(?!\\d)");

    /** Unicode does not decompose them. */
    private static final Map<String, String> LETTERS =
            Map.of("æ", "ae", "œ", "oe", "ø", "o", "ð", "d", "đ", "d", "ħ", "h", "ł", "l", "ß", "ss");

    private Collations() {}

    /** In upper case, and without accents, blanks and the forms of another width. */
    public static String plain(String text) {
        return IGNORED.matcher(Normalizer.normalize(text, Normalizer.Form.NFKD))
                .replaceAll("")
                .toUpperCase(Locale.ROOT);
    }

    /**
     * The same in lower case, so that most keys stay as they are. It also replaces the Latin letters with a stroke and the ligatures, and drops
     * the last zeros of decimals.
     */
    public static String folded(String text) {
        if (FOLDED.matcher(text).matches()) {
            return text;
        }
        String folded = LAST_ZEROS.matcher(plain(text).toLowerCase(Locale.ROOT)).replaceAll("$1");
        for (Map.Entry<String, String> letter : LETTERS.entrySet()) {
            folded = folded.replace(letter.getKey(), letter.getValue());
        }
        return folded;
    }
}
