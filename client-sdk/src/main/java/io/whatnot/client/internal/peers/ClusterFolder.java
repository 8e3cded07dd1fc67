package io.whatnot.client.internal.peers;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * The folder of one cluster in a shared directory. It has these entries:
 *
 * <ul>
 *   <li>{@code ENDPOINT.instance} for each instance, with a random version and the content of its row;
 *   <li>{@code whatnot-process-*.lock} for each instance: see {@link ProcessLock};
 *   <li>{@code record}: see {@link FileRecord};
 *   <li>{@code *.pem}, the certificates of operators;
 *   <li>{@code other-clients}, once a process without a lock file may have had a session.
 * </ul>
 */
record ClusterFolder(Path path) implements Row.Source {
    private static final String INSTANCE = ".instance";
    private static final String OTHER_CLIENTS = "other-clients";
    private static final int FILE_BYTES_MAX = 64 << 10;

    /** An access to the folder. */
    interface Use<T> {
        T run() throws IOException;
    }

    /** The JDK's messages often have only a path. */
    static String explain(Path directory, IOException failure) {
        return "the directory " + directory + " can't be used (" + failure
                + "). It must be a directory in which all instances may create and read files, and whose folder \"record\" has no foreign files";
    }

    <T> T use(Use<T> use) throws IOException {
        try {
            return use.run();
        } catch (IOException e) {
            throw new IOException(explain(path, e), e);
        } catch (DirectoryIteratorException e) {
            throw new IOException(explain(path, Objects.requireNonNull(e.getCause())), e);
        }
    }

    /** Creates the folder if it is missing. */
    void create() throws IOException {
        if (!Files.isDirectory(path)) {
            createLikeParent(path);
        }
    }

    /** With the permissions of its parent, because containers may run as different users. */
    static void createLikeParent(Path folder) throws IOException {
        Path parent = Files.createDirectories(Objects.requireNonNull(folder.getParent()));
        try {
            Files.setPosixFilePermissions(Files.createDirectory(folder), Files.getPosixFilePermissions(parent));
        } catch (FileAlreadyExistsException | UnsupportedOperationException e) {
            Files.createDirectories(folder); // throws unless it is a folder now
        }
    }

    /** The names in a folder; none if it is missing. */
    static List<String> namesIn(Path folder, String glob) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, glob)) {
            return StreamSupport.stream(files.spliterator(), false)
                    .limit(Instances.ROWS_MAX)
                    .map(file -> file.getFileName().toString())
                    .toList();
        } catch (NoSuchFileException deleted) {
            return List.of();
        }
    }

    /** Returns whether the instance's file was missing. Readers see the old text or the new one. */
    boolean write(String endpoint, long version, String content) throws IOException {
        create();
        Path next = Files.writeString(path.resolve(Long.toHexString(version) + ".new"), version + " " + content + "\n");
        boolean wasMissing = Files.notExists(fileOf(endpoint));
        Files.move(next, fileOf(endpoint), StandardCopyOption.ATOMIC_MOVE);
        return wasMissing;
    }

    boolean delete(String endpoint) throws IOException {
        return Files.deleteIfExists(fileOf(endpoint));
    }

    private Path fileOf(String endpoint) {
        return path.resolve(URLEncoder.encode(endpoint, StandardCharsets.UTF_8) + INSTANCE);
    }

    /** The row of an instance; empty if its file is missing, or was cut by a power failure. */
    Optional<Row> read(String endpoint) throws IOException {
        String[] parts = textOf(fileOf(endpoint)).strip().split(" ", 2);
        return parts.length == 2 ? Optional.of(new Row(endpoint, parts[0].hashCode(), parts[1], "")) : Optional.empty();
    }

    @Override
    public List<Row> readAll() throws IOException {
        return use(() -> {
            List<Row> rows = new ArrayList<>();
            for (String name : namesIn(path, "*.{instance,pem}")) {
                if (name.endsWith(INSTANCE)) {
                    String encoded = name.substring(0, name.length() - INSTANCE.length());
                    if (encoded.matches("([\\w.-]|%[35][ABD])+")) {
                        read(URLDecoder.decode(encoded, StandardCharsets.UTF_8)).ifPresent(rows::add);
                    }
                } else {
                    noteOtherClients();
                    rows.add(new Row(name, 0, textOf(path.resolve(name)), ""));
                }
            }
            return rows;
        });
    }

    private static String textOf(Path file) throws IOException {
        try (InputStream in = Files.isRegularFile(file) ? Files.newInputStream(file) : InputStream.nullInputStream()) {
            return new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8);
        } catch (NoSuchFileException deleted) {
            return "";
        }
    }

    void noteOtherClients() throws IOException {
        create();
        if (!mayHaveOtherClients()) {
            Files.writeString(
                    path.resolve(OTHER_CLIENTS),
                    "Clients without a lock file may use this cluster. After a crash of most instances, it waits until their leases have ended.\n");
        }
    }

    boolean mayHaveOtherClients() {
        return !Files.notExists(path.resolve(OTHER_CLIENTS));
    }
}
