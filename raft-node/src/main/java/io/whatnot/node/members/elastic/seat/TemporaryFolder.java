package io.whatnot.node.members.elastic.seat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The folder of an instance. Only its user can read it. */
public final class TemporaryFolder {
    private static final Logger LOG = LoggerFactory.getLogger(TemporaryFolder.class);

    static final String REMEDY = "Make that folder writable, in Kubernetes by an emptyDir volume, or name another one"
            + " by the node setting \"data\"";

    private TemporaryFolder() {}

    /** Creates a folder with a new name. */
    public static Path createIn(Path parent) throws IOException {
        try {
            if (!Files.isDirectory(parent)) {
                Files.createDirectories(parent);
            }
            return Files.createTempDirectory(parent, "whatnot-");
        } catch (IOException e) {
            throw new IOException(
                    "an instance needs a temporary folder for snapshots, but can't create one in " + parent + " (" + e
                            + "). " + REMEDY,
                    e);
        }
    }

    /** Lets the JVM delete a folder and its present content after all shutdown hooks. A failure is only logged. */
    public static void deleteOnExit(Path folder) {
        try (Stream<Path> all = Files.walk(folder)) {
            all.forEach(path -> path.toFile().deleteOnExit()); // the JVM deletes them in reverse order
        } catch (IOException | UncheckedIOException | IllegalStateException e) {
            LOG.debug("the temporary folder {} is gone, or may stay: {}", folder, e.toString());
        }
    }

    /** Deletes a folder and its content, if it exists. A failure is only logged. */
    public static void delete(Path folder) {
        try {
            if (Files.exists(folder)) {
                MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        } catch (IOException e) {
            LOG.warn("the temporary folder {} can't be deleted: {}", folder, e.toString());
        }
    }
}
