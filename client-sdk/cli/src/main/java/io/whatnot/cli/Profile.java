package io.whatnot.cli;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Options that somebody has written down for a cluster, in {@code ~/.config/whatnot/NAME.properties}: a line {@code option=value} each. What
 * the command line says wins over them. They win over environment variables if the command line names the profile; if only the environment does,
 * its other variables win.
 */
final class Profile implements IDefaultValueProvider {
    private static final String OPTION = "--profile";
    private static final String VARIABLE = "WHATNOT_PROFILE";

    /** The options that a profile may have, and the environment variable that stands for each; empty if there is none. */
    private static final Map<String, String> KNOWN = new TreeMap<>(Map.of(
            "connect", "WHATNOT_ENDPOINTS",
            "namespace", "WHATNOT_NAMESPACE",
            "timeout", "",
            "tls-ca", "WHATNOT_CLIENT_CA",
            "tls-cert", "WHATNOT_CLIENT_CERT",
            "tls-key", "WHATNOT_CLIENT_KEY",
            "user", "WHATNOT_USER",
            "password-file", "WHATNOT_PASSWORD",
            "token-file", "WHATNOT_TOKEN_FILE",
            "output", ""));

    private final Properties options;

    private Profile(Properties options) {
        this.options = options;
    }

    /**
     * The profile that the arguments or the environment name; null if they name none.
     *
     * @throws IllegalArgumentException if there is no such file, or something in it is not known
     */
    static @Nullable Profile of(List<String> arguments, Map<String, String> environment) {
        String option = named(arguments);
        String name = option == null ? environment.get(VARIABLE) : option;
        if (name == null || name.isEmpty()) {
            return null;
        }
        String configured = environment.get("XDG_CONFIG_HOME");
        Path folder = configured == null || configured.isEmpty()
                ? Path.of(System.getProperty("user.home"), ".config")
                : Path.of(configured);
        Profile profile = read(name, folder.resolve("whatnot"));
        if (option == null) {
            KNOWN.forEach((known, variable) -> {
                if (!environment.getOrDefault(variable, "").isEmpty()) {
                    profile.options.remove(known);
                }
            });
        }
        return profile;
    }

    /** Whatever stands behind "--" is the command's that is run, and not ours. */
    private static @Nullable String named(List<String> arguments) {
        int end = arguments.contains("--") ? arguments.indexOf("--") : arguments.size();
        for (int i = 0; i < end; i++) {
            if (arguments.get(i).equals(OPTION) && i + 1 < end) {
                return arguments.get(i + 1);
            }
            if (arguments.get(i).startsWith(OPTION + "=")) {
                return arguments.get(i).substring(OPTION.length() + 1);
            }
        }
        return null;
    }

    static Profile read(String name, Path folder) {
        Path file = folder.resolve(name + ".properties");
        Properties options = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            options.load(reader);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "profile " + name + ": " + file + " can't be read. Create it with one option on each line, such as"
                            + " connect=10.0.0.5:7400,10.0.0.6:7400",
                    e);
        }
        for (String option : options.stringPropertyNames()) {
            if (!KNOWN.containsKey(option)) {
                throw new IllegalArgumentException("profile " + name + ": " + file + " has \"" + option
                        + "\", which is no option of a profile; there are " + String.join(", ", KNOWN.keySet()));
            }
        }
        return new Profile(options);
    }

    @Override
    public String toString() {
        return options.toString();
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        return argument instanceof OptionSpec option
                ? options.getProperty(option.longestName().replaceFirst("^--", ""))
                : null;
    }
}
