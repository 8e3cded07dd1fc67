package io.whatnot.client;

import io.whatnot.core.model.Revision;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The status of a node.
 *
 * @param endpoint the endpoint that was asked
 * @param problem the reason if the node did not answer; otherwise empty, and all other fields are set
 * @param cluster the name of its cluster
 * @param node its name; if it did not answer, the name that the other nodes report, or empty
 * @param role leader, follower, learner, electing; rejoining: restarted without its log, and not a normal voter yet; joining:
 *     waits to be added; replaying: has started with a log on disk, and has not applied all committed entries yet. An
 *     elastic instance can also be client: keeps no data; or sealed: has stopped voting, so that the cluster can go on without a majority
 * @param leader the leader's endpoint for clients, if the node knows it
 * @param term the Raft term
 * @param appliedIndex the last log entry that it has applied, approximately
 * @param revision the revision of its state
 * @param version its software version
 * @param level the cluster's feature level, as far as it knows
 * @param levelMax the newest feature level that it supports
 * @param counts numbers of elements, sessions and so on, and the counters since its start, by name
 * @param clusterId the random id of its cluster, as 16 hexadecimal digits; empty if the node knows none
 * @param recoveryLeftMillis how long the cluster still refuses writes because it has lost its memory; 0 if it is not
 *     recovering, or the node's version does not report it
 * @param epoch the number that rises when the cluster re-forms after a loss of memory, or raises its tokens
 * @param log where it keeps its log, {@code memory} or {@code rocksdb}; empty if its version does not report it
 * @param leaderSince when it learned of the present leader, by its own clock; empty if it knows no leader, or its version
 *     does not report it
 * @param waitsFor why this instance of an elastic cluster has no cluster now, or why this node waits for its disk, and what an operator can do; otherwise empty
 */
public record NodeStatus(
        String endpoint,
        Optional<String> problem,
        String cluster,
        String node,
        String role,
        Optional<String> leader,
        long term,
        long appliedIndex,
        Revision revision,
        String version,
        int level,
        int levelMax,
        Map<String, Long> counts,
        String clusterId,
        long recoveryLeftMillis,
        long epoch,
        String log,
        Optional<Instant> leaderSince,
        String waitsFor) {}
