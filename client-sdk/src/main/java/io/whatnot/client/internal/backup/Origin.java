package io.whatnot.client.internal.backup;

import io.whatnot.client.NodeStatus;
import io.whatnot.core.model.Revision;
import java.util.Comparator;
import java.util.List;

/**
 * What a backup says about the tokens of its cluster. The header has it in properties that older versions ignore.
 *
 * @param clusterId empty if unknown
 * @param term the highest Raft term of the nodes; 0 if unknown
 * @param revision the highest revision of the nodes. Unless the cluster is elastic, the header keeps only its epoch
 */
record Origin(String clusterId, long term, long revision) {
    static final Origin UNKNOWN = new Origin("", 0, 0);

    /** A cluster in one process has no elections, so a restore can raise its epoch above its term, but hardly this far. */
    private static final long ELASTIC_EPOCH_MIN = 1_000;

    long epoch() {
        return Revision.epochOf(revision);
    }

    /** Whether its epochs follow the clock. The epoch of servers never exceeds their term. */
    boolean isElastic() {
        return epoch() > term && epoch() >= ELASTIC_EPOCH_MIN;
    }

    /** Describes the cluster of the leader or, without one, of the node with the newest data. */
    static Origin of(List<NodeStatus> nodes) {
        String id = nodes.stream()
                .max(Comparator.comparing((NodeStatus node) -> node.role().equals("leader"))
                        .thenComparing(node -> node.problem().isEmpty())
                        .thenComparing(NodeStatus::revision))
                .map(NodeStatus::clusterId)
                .orElse("");
        return new Origin(
                id,
                nodes.stream().mapToLong(NodeStatus::term).max().orElse(0),
                nodes.stream().mapToLong(node -> node.revision().value()).max().orElse(0));
    }

    static Origin of(BackupLine header) {
        return header.has("term")
                ? new Origin(header.text("clusterId"), number(header, "term", Integer.MAX_VALUE), revisionOf(header))
                : UNKNOWN;
    }

    private static long revisionOf(BackupLine header) {
        long least = Revision.startOf(number(header, "epoch", Revision.EPOCH_MAX));
        return header.has("revision") ? Math.max(least, number(header, "revision", Long.MAX_VALUE)) : least;
    }

    private static long number(BackupLine header, String name, long most) {
        long number = header.number(name);
        if (number < 0 || number > most) {
            throw new IllegalArgumentException(name + " is " + number + ", but must be from 0 to " + most
                    + "; use the first line as it was written");
        }
        return number;
    }

    /** Adds what a read has shown, in case no node has reported its status. */
    Origin including(Revision read) {
        return new Origin(clusterId, term, Math.max(revision, read.value()));
    }

    BackupLine addTo(BackupLine header) {
        BackupLine line = header.with("clusterId", clusterId).with("term", term).with("epoch", epoch());
        return isElastic() ? line.with("revision", revision) : line;
    }
}
