package io.whatnot.client.internal.peers;

import io.whatnot.core.embedded.RestorableStore;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's record, in the subfolder {@code record}. Each version has a tag, and a file {@code TAG.txt}. The empty file {@code
 * TAG.current} names the current one. A write renames that file, which only one writer can do. So compare-and-set needs no file locks,
 * and a writer that is paused holds up nobody.
 *
 * <p>The last line of the text has the identity of the renamed file. A copy has another identity, which shows a restore.
 */
final class FileRecord implements RestorableStore {
    private static final String TAG = "[0-9]{18}-[0-9a-f]+";
    private static final String CURRENT = ".current";
    private static final String TEXT = ".txt";
    private static final int ATTEMPTS = 10;

    private final ClusterFolder cluster;
    private final Path folder;
    private final Supplier<@Nullable Set<Integer>> neighbours;
    private final Consumer<String> written;
    private final RandomGenerator random;

    FileRecord(
            ClusterFolder cluster,
            Supplier<@Nullable Set<Integer>> neighbours,
            Consumer<String> written,
            RandomGenerator random) {
        this.cluster = cluster;
        this.folder = cluster.path().resolve("record");
        this.neighbours = neighbours;
        this.written = written;
        this.random = random;
    }

    @Override
    public Reading inspect() throws IOException {
        return cluster.use(() -> {
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                String tag = currentTag().orElse(null);
                if (tag == null) {
                    return new Reading(null, "", false, neighbours.get());
                }
                try {
                    return read(tag);
                } catch (NoSuchFileException e) {
                    // Either the version was just replaced, or somebody has deleted its text, and so the record.
                    Files.deleteIfExists(folder.resolve(tag + CURRENT));
                }
            }
            throw new IOException("the record keeps changing");
        });
    }

    private Reading read(String tag) throws IOException {
        String identity = identityOf(folder.resolve(tag + CURRENT));
        String content = new String(Files.readAllBytes(folder.resolve(tag + TEXT)), StandardCharsets.UTF_8);
        boolean isIntact = Stamp.in(content).incarnation().equals(identity);
        return new Reading(
                new Version(Stamp.textOf(content), tag + " " + identity),
                identity,
                isIntact,
                isIntact ? null : neighbours.get());
    }

    /** There are two if an old copy was restored over the folder. */
    private Optional<String> currentTag() throws IOException {
        return ClusterFolder.namesIn(folder, "*" + CURRENT).stream()
                .filter(name -> name.matches(TAG + "\\" + CURRENT))
                .max(Comparator.naturalOrder())
                .map(name -> name.replace(CURRENT, ""));
    }

    private static String identityOf(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return (attributes.fileKey() + "@" + attributes.creationTime()).replace(' ', '_');
    }

    /** Renames a complete folder into place, which fails if one with files is there. */
    @Override
    public boolean create(String text) throws IOException {
        return cluster.use(() -> {
            List<String> leftovers = disposableNames();
            if (currentTag().isPresent()) {
                return false;
            }
            String tag = newTag(1);
            Path staged = cluster.path().resolve(tag + ".new");
            cluster.create();
            ClusterFolder.createLikeParent(staged);
            try {
                writeText(
                        staged.resolve(tag + TEXT), text, identityOf(Files.createFile(staged.resolve(tag + CURRENT))));
                delete(folder, leftovers);
                Files.deleteIfExists(folder);
                Files.move(staged, folder, StandardCopyOption.ATOMIC_MOVE);
                return true;
            } catch (FileSystemException e) {
                if (currentTag().isEmpty()) {
                    throw e;
                }
                return false;
            } finally {
                delete(staged, List.of(tag + TEXT, tag + CURRENT, ""));
            }
        });
    }

    @Override
    public boolean replace(Version read, String text) throws IOException {
        String[] tagAndIdentity = read.tag().split(" ", 2);
        Path current = folder.resolve(tagAndIdentity[0] + CURRENT);
        String tag = newTag(Long.parseLong(read.tag().split("-", 2)[0]) + 1);
        return cluster.use(() -> {
            // If the rename succeeds, these belong to earlier versions, or to writers who have lost.
            List<String> outdated = disposableNames();
            try (FileChannel renamed = FileChannel.open(current)) {
                writeText(folder.resolve(tag + TEXT), text, tagAndIdentity[1]);
                Files.move(current, folder.resolve(tag + CURRENT), StandardCopyOption.ATOMIC_MOVE);
                renamed.force(true);
            } catch (NoSuchFileException lost) {
                delete(folder, List.of(tag + TEXT));
                return false;
            }
            delete(folder, outdated);
            written.accept(text);
            return true;
        });
    }

    /** The files of versions, and what a file manager leaves behind. Other files keep a new record out, but are not lost. */
    private List<String> disposableNames() throws IOException {
        return ClusterFolder.namesIn(folder, "*").stream()
                .filter(name -> name.matches(TAG + "\\.(txt|current)|\\.DS_Store|Thumbs\\.db"))
                .toList();
    }

    private String newTag(long serial) {
        return String.format(Locale.ROOT, "%018d-%016x", serial, random.nextLong());
    }

    private static void writeText(Path file, String text, String identity) throws IOException {
        Files.writeString(
                file,
                Stamp.append(text, identity, "0"),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.WRITE,
                StandardOpenOption.DSYNC);
    }

    /** What can't be deleted does no harm. */
    private static void delete(Path folder, List<String> names) {
        names.forEach(name -> folder.resolve(name).toFile().delete());
    }
}
