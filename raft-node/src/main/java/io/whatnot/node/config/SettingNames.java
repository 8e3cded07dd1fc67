package io.whatnot.node.config;

import io.whatnot.core.input.Typos;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Finds settings by their names, also by misspelled ones. */
final class SettingNames {
    /** Far longer than the name of any setting. Longer text is not compared with the names. */
    static final int LENGTH_MAX = 100;

    private SettingNames() {}

    static @Nullable Setting find(String key) {
        return Arrays.stream(Setting.values())
                .filter(setting -> setting.key().equals(key))
                .findFirst()
                .orElse(null);
    }

    /** Whether there are settings below a name. */
    static boolean isSection(String key) {
        return Arrays.stream(Setting.values()).anyMatch(setting -> setting.key().startsWith(key + "."));
    }

    /** Suggests the setting most similar to an unknown name. On a tie, prefers the closest length. */
    static String nearest(String key) {
        return Arrays.stream(Setting.values())
                .map(Setting::key)
                .filter(known -> key.length() <= LENGTH_MAX)
                .min(Comparator.<String>comparingInt(known -> distance(known, key))
                        .thenComparingInt(known -> Math.abs(known.length() - key.length())))
                .filter(known -> distance(known, key) <= 1 + key.length() / 3)
                .map(known -> "; did you mean " + known + "?")
                .orElse("; the settings are "
                        + String.join(
                                ", ",
                                Arrays.stream(Setting.values())
                                        .map(Setting::key)
                                        .toList()));
    }

    private static int distance(String known, String key) {
        return Typos.between(known.toLowerCase(Locale.ROOT), key.toLowerCase(Locale.ROOT));
    }
}
