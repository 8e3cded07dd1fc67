package io.whatnot.node.members.fixed.folder;

import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.log.CheckedFile;
import io.whatnot.node.raft.log.Voters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The folder with a node's durable log and snapshots, and a file that names their owner. The node uses them only if
 * they are <em>whole</em>: they contain everything that it ever acknowledged. They are not whole while a node with lost
 * state is catching up. If the node stops during that time, it restarts with an empty log.
 *
 * <p>The folder contains {@code entries} (RocksDB), {@code snapshots} and the file {@code owner}. A log belongs to the
 * node if it has the nonce of the metadata, and is up to date if it has the number of the last start. After a loss of
 * state, it is whole when it contains the entry {@code Rejoined}, or the epoch that this node has begun.
 */
final class LogFolder {
    /** The name of this folder inside the data folder. */
    static final String NAME = "raft-log";

    private final Path folder;
    private final CheckedFile owner;

    LogFolder(Path data) {
        this.folder = data.resolve(NAME);
        this.owner = new CheckedFile(
                folder.resolve("owner"),
                "It names the node that the log belongs to. Make it readable for this user",
                remedy());
    }

    /**
     * The node that owns the log.
     *
     * @param cluster the cluster it belongs to
     * @param node the node's name
     * @param nonce the nonce of the node's metadata
     * @param start the node's start count when the log was last opened
     * @param whole whether the log contains everything that the node ever acknowledged
     * @param forced whether the log is kept although it is not whole, because the node must help to begin an epoch
     */
    record Owner(String cluster, String node, long nonce, long start, boolean whole, boolean forced) {
        /** Creates the owner record from a node's metadata. */
        static Owner of(RaftMetadata metadata, boolean whole, boolean forced) {
            return new Owner(
                    metadata.cluster(), metadata.node(), metadata.nonce(), metadata.incarnation(), whole, forced);
        }
    }

    Path path() {
        return folder;
    }

    private Path entries() {
        return folder.resolve("entries");
    }

    Path snapshots() {
        return folder.resolve("snapshots");
    }

    /** The advice for the operator if the log can't be used. */
    String remedy() {
        return "If you can't repair it, remove " + folder + " and start the node again: the leader sends it the data";
    }

    /**
     * Reads the owner; empty if there is no log.
     *
     * @throws IOException if a log exists but its owner can't be determined
     */
    Optional<Owner> owner() throws IOException {
        if (!Files.exists(owner.path())) {
            if (Files.exists(folder) && !isEmpty(folder)) {
                throw new IOException(
                        folder + " is damaged: the file " + owner.path().getFileName()
                                + ", which names the node that the log belongs to, is missing. " + remedy());
            }
            return Optional.empty();
        }
        Map<String, String> values = owner.read();
        try {
            return Optional.of(new Owner(
                    owner.value(values, "cluster"),
                    owner.value(values, "node"),
                    Long.parseUnsignedLong(owner.value(values, "nonce"), 16),
                    Long.parseLong(owner.value(values, "start")),
                    owner.truth(values, "whole"),
                    values.containsKey("forced")));
        } catch (NumberFormatException e) {
            throw owner.damaged("a number in it is invalid: " + e.getMessage());
        }
    }

    private static boolean isEmpty(Path folder) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.findAny().isEmpty();
        }
    }

    /** Writes the owner file, and returns when it is on disk. */
    void write(Owner of) throws IOException {
        Files.createDirectories(folder);
        owner.write("cluster=" + of.cluster() + "\n"
                + "node=" + of.node() + "\n"
                + "nonce=" + Long.toHexString(of.nonce()) + "\n"
                + "start=" + of.start() + "\n"
                + "whole=" + of.whole() + "\n"
                + (of.forced() ? "forced=true\n" : ""));
    }

    /**
     * Opens or creates the log.
     *
     * @param group the name of the log in JRaft's error messages
     * @param library where RocksDB's native library may be put while the process runs
     * @throws IOException if the log must exist but is missing or incomplete
     */
    DiskLogStorage open(
            String group, boolean mustBeThere, Path library, Predicate<Voters> configurations, FatalError fatal)
            throws IOException {
        Path entries = entries();
        if (mustBeThere && !Files.exists(entries.resolve("CURRENT"))) {
            throw new IOException("the log in " + entries + " is missing or incomplete. " + remedy());
        }
        RocksLibrary.load(library);
        try {
            return DiskLogStorage.open(group, entries, configurations, fatal);
        } catch (IOException e) {
            throw new IOException(
                    "the log in " + entries + " can't be opened: " + e.getMessage() + ". Does another process use it? "
                            + remedy(),
                    e);
        }
    }

    /** Deletes the log and the snapshots, if any. The owner file is deleted last. */
    void delete() throws IOException {
        deleteAll(entries());
        deleteAll(snapshots());
        deleteAll(folder);
    }

    /** Deletes a folder recursively, if it exists. */
    static void deleteAll(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }
}
