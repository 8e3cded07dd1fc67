package io.whatnot.cli.admin;

import io.whatnot.core.input.Inputs;
import io.whatnot.core.input.LineReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Keeps a backup under another name if its successor may lack its data. */
final class OldBackups {
    private static final String KEPT = ".kept-";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);

    private OldBackups() {}

    /**
     * The first line of a backup.
     *
     * @param revision empty in backups of old releases
     */
    private record Header(String clusterId, String epoch, Optional<Long> revision) {
        /** Empty if the file is no backup. */
        static Optional<Header> of(Path file) throws IOException {
            Map<String, String> properties = new HashMap<>();
            try (InputStream in = Inputs.open(file)) {
                String line = new LineReader(in, LineReader.VALUE_LINE_BYTES_MAX).nextNonBlank();
                try (JsonParser json =
                        new JsonFactory().createParser(ObjectReadContext.empty(), Objects.toString(line, ""))) {
                    while (json.nextToken() != null) {
                        if (json.currentToken() == JsonToken.PROPERTY_NAME) {
                            String name = json.currentName();
                            json.nextToken();
                            properties.put(name, json.getString());
                        }
                    }
                }
            } catch (IllegalArgumentException | JacksonException noBackup) {
                return Optional.empty();
            }
            return Optional.of(new Header(
                            properties.getOrDefault("clusterId", ""),
                            properties.getOrDefault("epoch", ""),
                            Optional.ofNullable(properties.get("readAt"))
                                    .filter(number -> number.matches("[0-9]{1,19}"))
                                    .map(Long::parseUnsignedLong)))
                    .filter(_ -> properties.containsKey("backup"));
        }

        /** Empty if the next backup has seen all changes that this one has. */
        Optional<String> whyNotIn(Header next) {
            if (revision.equals(Optional.of(0L))) {
                return Optional.empty();
            }
            if (!clusterId.isEmpty() && !next.clusterId.isEmpty() && !clusterId.equals(next.clusterId)) {
                return Optional.of("it is from another cluster, " + clusterId);
            }
            if (revision.isEmpty()) {
                return Optional.of("it is from an older release, and does not say which changes it has");
            }
            return epoch.equals(next.epoch) && revision.get() <= next.revision.orElse(0L)
                    ? Optional.empty()
                    : Optional.of("the cluster may have lost data since");
        }
    }

    /** Renames the old file if the new one must not replace it, and then returns a warning. */
    static Optional<String> keepIfNeeded(Path old, Path next) throws IOException {
        Optional<Header> header = Files.exists(old) ? Header.of(old) : Optional.empty();
        Optional<String> why = header.isEmpty()
                ? Optional.empty()
                : header.get().whyNotIn(Header.of(next).orElseThrow());
        if (why.isEmpty()) {
            return why;
        }
        Path kept = Files.move(
                old,
                old.resolveSibling(old.getFileName()
                        + KEPT
                        + TIME.format(Files.getLastModifiedTime(old).toInstant())));
        return Optional.of("the previous backup is kept as " + kept + ", because " + why.get()
                + ". If data is missing, restore that file. Otherwise delete it");
    }

    /** The files that were kept in place of this one, the oldest first. */
    static List<Path> keptBeside(Path file) throws IOException {
        Path real = file.toRealPath();
        Path folder = Objects.requireNonNull(real.getParent());
        if (!Files.isReadable(folder)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(each -> each.getFileName().toString().startsWith(real.getFileName() + KEPT))
                    .sorted()
                    .toList();
        }
    }
}
