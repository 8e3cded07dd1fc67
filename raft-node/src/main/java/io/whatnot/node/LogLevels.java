package io.whatnot.node;

import io.whatnot.core.input.Inputs;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/** Reads log levels from the file {@code log.properties} next to the node's configuration file. The simple logger itself reads only the class path. */
final class LogLevels {
    private static final int BYTES_MAX = 1 << 20;
    private static final List<String> LEVELS = List.of("trace", "debug", "info", "warn", "error", "off");

    private LogLevels() {}

    /**
     * Returns the levels, keyed by the property names of SLF4J's simple logger. Empty if the file does not exist.
     *
     * @param configuration the node's configuration file; it is not read
     * @throws IOException if the file can't be read, or a level in it is wrong. The message says what to do
     */
    static Map<String, String> beside(Path configuration) throws IOException {
        Path file = configuration.resolveSibling("log.properties");
        Map<String, String> levels = new TreeMap<>();
        if (!Files.exists(file)) {
            return levels;
        }
        Properties lines = new Properties();
        try {
            lines.load(new StringReader(Inputs.text(file, BYTES_MAX)));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("can't read the log levels in " + file + ": " + e.getMessage(), e);
        }
        for (String logger : lines.stringPropertyNames()) {
            String level = lines.getProperty(logger).strip().toLowerCase(Locale.ROOT);
            if (!LEVELS.contains(level)) {
                throw new IOException(file + ": the level of " + logger + " is \"" + level + "\"; write one of "
                        + String.join(", ", LEVELS));
            }
            levels.put(logger.equals("root") ? "defaultLogLevel" : "log." + logger, level);
        }
        return levels;
    }
}
