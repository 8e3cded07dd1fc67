package io.whatnot.node.members.fixed.folder;

import io.whatnot.node.members.fixed.folder.RaftMetadata.Membership;
import io.whatnot.node.raft.base.RaftMember;
import io.whatnot.node.raft.log.CheckedFile;
import io.whatnot.node.raft.log.Voters;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The file that stores a node's metadata. Writes are atomic, and reads detect corruption. */
public final class MetadataFile {
    private static final String NAME = "raft-metadata";

    private final CheckedFile file;

    public MetadataFile(Path folder) {
        this.file = new CheckedFile(
                folder.resolve(NAME),
                "It contains the votes of this node. Make it readable for this user",
                "This node no longer knows how it has voted. Remove it from the cluster, delete its data"
                        + " folder, and add it again under a new name");
    }

    public Path path() {
        return file.path();
    }

    /**
     * Reads the metadata; empty if it was never written.
     *
     * @throws IOException if the file can't be read, or is damaged
     */
    public Optional<RaftMetadata> read() throws IOException {
        if (!Files.exists(file.path())) {
            return Optional.empty();
        }
        Map<String, String> values = file.read();
        try {
            return Optional.of(new RaftMetadata(
                    file.value(values, "cluster"),
                    file.value(values, "node"),
                    Long.parseLong(file.value(values, "incarnation")),
                    Long.parseUnsignedLong(file.value(values, "nonce"), 16),
                    founders(list(file.value(values, "founders"))),
                    file.truth(values, "voter"),
                    Long.parseLong(file.value(values, "term")),
                    file.value(values, "votedFor"),
                    new Voters(
                            Long.parseLong(file.value(values, "configurationTerm")),
                            Long.parseLong(file.value(values, "configurationIndex")),
                            list(file.value(values, "configuration")),
                            list(file.value(values, "configurationOld")),
                            list(values.getOrDefault("configurationLearners", ""))),
                    Long.parseLong(file.value(values, "epoch")),
                    Long.parseLong(file.value(values, "longestTtlMillis")),
                    membership(values)));
        } catch (NumberFormatException e) {
            throw file.damaged("a number in it is invalid: " + e.getMessage());
        }
    }

    /** Files from versions without membership changes lack these keys. Their nodes were founders. */
    private Membership membership(Map<String, String> values) throws IOException {
        if (!values.containsKey("members")) {
            return new Membership(0, false, !file.value(values, "founders").isEmpty(), List.of());
        }
        List<RaftMember> known = new ArrayList<>();
        for (String text : list(file.value(values, "members"))) {
            String[] parts = text.split("[=/]", -1);
            if (parts.length != 3) {
                throw file.damaged("member \"" + text + "\" in it is invalid");
            }
            known.add(new RaftMember(parts[0], parts[1], parts[2]));
        }
        long clusterId = Long.parseUnsignedLong(values.getOrDefault("clusterId", "0"), 16); // the releases write none
        return new Membership(clusterId, file.truth(values, "joined"), file.truth(values, "counted"), known);
    }

    private static String text(List<RaftMember> known) {
        return known.stream()
                .map(member -> member.name() + "=" + member.client() + "/" + member.raft())
                .collect(Collectors.joining(","));
    }

    private static List<String> list(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }

    private static Map<String, Long> founders(List<String> texts) {
        Map<String, Long> founders = new TreeMap<>();
        for (String text : texts) {
            int at = text.indexOf('@');
            founders.put(text.substring(at + 1), Long.parseUnsignedLong(text.substring(0, Math.max(0, at)), 16));
        }
        return founders;
    }

    private static String text(Map<String, Long> founders) {
        return new TreeMap<>(founders)
                .entrySet().stream()
                        .map(founder -> Long.toHexString(founder.getValue()) + "@" + founder.getKey())
                        .collect(Collectors.joining(","));
    }

    /** Whether the process has no free file descriptor. An exception would say so only in the language of the system. */
    boolean lacksDescriptor() {
        try {
            FileChannel.open(path()).close();
            return false;
        } catch (IOException e) {
            return Files.isReadable(path());
        }
    }

    /** What to do after a failed write. */
    String remedy() {
        return lacksDescriptor()
                ? "Raise the limit of open files (ulimit -n)"
                : "Make the folder writable, or free disk space";
    }

    /**
     * Replaces the metadata, and returns when it is on disk.
     *
     * @throws IOException if the write fails; the old metadata then remains
     */
    public void write(RaftMetadata metadata) throws IOException {
        file.write("cluster=" + metadata.cluster() + "\n"
                + "node=" + metadata.node() + "\n"
                + "incarnation=" + metadata.incarnation() + "\n"
                + "nonce=" + Long.toHexString(metadata.nonce()) + "\n"
                + "founders=" + text(metadata.founders()) + "\n"
                + "voter=" + metadata.voter() + "\n"
                + "term=" + metadata.term() + "\n"
                + "votedFor=" + metadata.votedFor() + "\n"
                + "configurationTerm=" + metadata.configuration().term() + "\n"
                + "configurationIndex=" + metadata.configuration().index() + "\n"
                + "configuration=" + String.join(",", metadata.configuration().voters()) + "\n"
                + "configurationOld="
                + String.join(",", metadata.configuration().old()) + "\n"
                + "configurationLearners="
                + String.join(",", metadata.configuration().learners()) + "\n"
                + "epoch=" + metadata.epoch() + "\n"
                + "longestTtlMillis=" + metadata.longestTtlMillis() + "\n"
                + "clusterId=" + Long.toHexString(metadata.clusterId()) + "\n"
                + "joined=" + metadata.membership().joined() + "\n"
                + "counted=" + metadata.membership().counted() + "\n"
                + "members=" + text(metadata.membership().known()) + "\n");
    }
}
