package io.whatnot.core.state.map;

/** Abbreviations of keys, for an {@link OrderedMap} that compares numbers first. */
public final class Abbreviations {
    private Abbreviations() {}

    /**
     * Packs the first nine characters of a name into a number, with seven bits for each. A smaller name never gets a
     * greater number. All characters outside ASCII count as one character that ends the name.
     */
    public static long ofName(String name) {
        long packed = 0;
        for (int i = 0; i < Math.min(9, name.length()); i++) {
            long character = Math.min(0x7f, name.charAt(i));
            packed |= character << (56 - 7 * i);
            if (character == 0x7f) {
                break;
            }
        }
        return packed;
    }
}
