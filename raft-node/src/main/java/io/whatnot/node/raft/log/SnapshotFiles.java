package io.whatnot.node.raft.log;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.whatnot.core.state.State;
import io.whatnot.core.state.image.ImageReader;
import io.whatnot.core.state.image.ImageWriter;
import io.whatnot.core.time.PacedOutputStream;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The files of a snapshot: the state image and its position in the log. JRaft also stores the position, in a file
 * without a checksum. If the two positions differ, the snapshot is refused as damaged.
 */
public final class SnapshotFiles {
    static final String IMAGE = "image";
    static final String POSITION = "position";

    /** The names of the files that {@link #write} creates. */
    public static final List<String> NAMES = List.of(IMAGE, POSITION);

    private SnapshotFiles() {}

    /**
     * Writes a snapshot of the state into a folder, and returns when it is on disk.
     *
     * @param maySleep whether there is time to let other threads run; see {@link PacedOutputStream}
     */
    public static void write(State state, SnapshotMeta meta, Path folder, BooleanSupplier maySleep) throws IOException {
        Path image = folder.resolve(IMAGE);
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(image), 1 << 16)) {
            ImageWriter.write(state, new PacedOutputStream(out, maySleep));
        }
        CheckedFile.sync(image);
        position(folder).write(text(meta));
    }

    /**
     * Reads the state from a snapshot.
     *
     * @param names the files that JRaft lists; a snapshot from an older version has no position file
     * @throws IOException if a file is missing or damaged
     * @throws io.whatnot.core.state.UnsupportedLevelException if it is of a feature level that this software doesn't
     *     know
     */
    public static State read(SnapshotMeta meta, Path folder, Collection<String> names, int levelMax)
            throws IOException {
        if (!names.contains(IMAGE) || !NAMES.containsAll(names)) {
            throw new IOException("it has the files " + names + ", but should have " + NAMES);
        }
        if (names.contains(POSITION)) {
            CheckedFile position = position(folder);
            Map<String, String> values = position.read();
            String text = text(meta);
            for (String line : text.lines().toList()) {
                String key = line.substring(0, line.indexOf('='));
                if (!line.equals(key + "=" + position.value(values, key))) {
                    throw new IOException("its meta data are damaged: they say " + line + ", and should say " + key
                            + "=" + values.get(key));
                }
            }
        }
        try (InputStream in = new BufferedInputStream(Files.newInputStream(folder.resolve(IMAGE)), 1 << 16)) {
            return ImageReader.read(in, levelMax);
        } catch (IOException e) {
            throw new IOException("its image is damaged or can't be read: " + e.getMessage(), e);
        }
    }

    /** The content of the file with the position. */
    static byte[] position(SnapshotMeta meta) {
        return CheckedFile.content(text(meta));
    }

    private static CheckedFile position(Path folder) {
        return new CheckedFile(
                folder.resolve(POSITION),
                "It contains the snapshot's position in the log",
                "It belongs to the snapshot");
    }

    private static String text(SnapshotMeta meta) {
        return "index=" + meta.getLastIncludedIndex() + "\n"
                + "term=" + meta.getLastIncludedTerm() + "\n"
                + "peers=" + String.join(",", meta.getPeersList()) + "\n"
                + "oldPeers=" + String.join(",", meta.getOldPeersList()) + "\n"
                + "learners=" + String.join(",", meta.getLearnersList()) + "\n"
                + "oldLearners=" + String.join(",", meta.getOldLearnersList()) + "\n";
    }

    /** The configuration as of a snapshot. */
    public static Voters voters(SnapshotMeta meta) {
        return new Voters(
                meta.getLastIncludedTerm(),
                meta.getLastIncludedIndex(),
                meta.getPeersList(),
                meta.getOldPeersList(),
                meta.getLearnersList());
    }
}
