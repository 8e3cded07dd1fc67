package io.whatnot.cli.io;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.Optional;
import java.util.UUID;

/**
 * Writes what {@code --file} names. A file is replaced only when the new content is complete. Links are followed, and
 * pipes and devices are written to directly.
 */
public enum OutputFile {
    /** Only the owner can read the file. */
    PRIVATE,
    /** An existing file keeps its permissions, and a new one gets the usual ones. */
    USUAL;

    /** As in Linux. */
    private static final int LINKS_MAX = 40;

    /** Writes the content, and returns a summary of it. */
    public interface Content<T> {
        T writeTo(OutputStream out) throws IOException, InterruptedException;
    }

    /** Runs just before the complete content takes the place of the file, which need not exist. */
    public interface BeforeReplacing {
        void accept(Path file, Path content) throws IOException;
    }

    /** Writes to the file or, without one, to standard output. */
    public <T> T write(Optional<Path> name, Content<T> content) throws IOException, InterruptedException {
        return write(name, content, (_, _) -> {});
    }

    public <T> T write(Optional<Path> name, Content<T> content, BeforeReplacing last)
            throws IOException, InterruptedException {
        if (name.isEmpty()) { // System.out would hide that something could not be written
            return content.writeTo(new FileOutputStream(FileDescriptor.out));
        }
        Path named = name.get().toAbsolutePath();
        if (isPipeOrDevice(named)) {
            try (FileOutputStream out = new FileOutputStream(named.toFile())) {
                return content.writeTo(out);
            }
        }
        Path file = whereLinksLead(named);
        Path folder = file.getParent();
        if (folder == null || Files.isDirectory(file)) {
            throw new IllegalArgumentException(named + " is a folder; name a file");
        }
        if (!Files.isDirectory(folder)) {
            throw new FileSystemException(named.toString(), null, "there is no folder " + folder + "; create it");
        }
        if (this == USUAL && Files.exists(file) && !Files.isWritable(file)) {
            throw new AccessDeniedException(named.toString());
        }
        boolean mustCopy = this == USUAL && Files.exists(file) && !Files.isWritable(folder);
        Path part = mustCopy
                ? privateFile(Path.of(System.getProperty("java.io.tmpdir")), "whatnot-")
                : beside(file, folder);
        try {
            T summary;
            try (FileOutputStream out = new FileOutputStream(part.toFile())) {
                summary = content.writeTo(out);
                out.getFD().sync();
            }
            last.accept(file, part);
            if (mustCopy) {
                try (OutputStream out = Files.newOutputStream(file)) {
                    Files.copy(part, out);
                }
            } else {
                Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            }
            return summary;
        } finally {
            Files.deleteIfExists(part);
        }
    }

    private Path beside(Path file, Path folder) throws IOException {
        if (this == USUAL && !Files.exists(file)) {
            Path part = Files.createFile(folder.resolve("whatnot-" + UUID.randomUUID() + ".part"));
            part.toFile().deleteOnExit();
            return part;
        }
        Path part = privateFile(folder, file.getFileName() + ".");
        if (this == USUAL && Files.getFileAttributeView(file, PosixFileAttributeView.class) != null) {
            Files.setPosixFilePermissions(part, Files.getPosixFilePermissions(file));
        }
        return part;
    }

    /** Also of links that lead to no file yet. */
    private static Path whereLinksLead(Path named) throws IOException {
        Path file = named;
        for (int links = 0; Files.isSymbolicLink(file); links++) {
            if (links == LINKS_MAX) {
                throw new FileSystemException(named.toString(), null, "a link that leads to itself");
            }
            file = file.resolveSibling(Files.readSymbolicLink(file));
        }
        return file;
    }

    /** Also at the end of links. */
    public static boolean isPipeOrDevice(Path file) {
        return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
    }

    /** A new file that only its owner can read, and that is gone when this process gets a signal. */
    public static Path privateFile(Path folder, String prefix) throws IOException {
        Path file = Files.createTempFile(folder, prefix, ".part");
        file.toFile().deleteOnExit();
        return file;
    }
}
