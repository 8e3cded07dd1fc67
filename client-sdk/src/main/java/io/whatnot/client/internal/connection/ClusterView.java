package io.whatnot.client.internal.connection;

import io.whatnot.core.wire.Endpoints;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client's view of the cluster: the endpoints, the leader, the nodes that recently failed to answer, and the nodes
 * that lag the leader by more than a second.
 */
public final class ClusterView {
    /** For this long after a failure, a node is used only if no other is available. */
    private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** For this long, a lagging node is used only if no other is available. Doubles each time the node lags again. */
    private static final long LAGGING_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

    private static final long LAGGING_NANOS_MAX = TimeUnit.SECONDS.toNanos(80);

    /** The limit for adding endpoints that nodes report. The configured endpoints count towards it. */
    private static final int ENDPOINTS_MAX = 256;

    private record Lag(long pauseNanos, long untilNanos) {}

    private final List<String> endpoints = new ArrayList<>();
    private final Map<String, Long> avoidedUntil = new HashMap<>();
    private final Map<String, Lag> lagging = new HashMap<>();
    private final KnownRevisions known = new KnownRevisions();
    private @Nullable String leader;
    private int turn;

    /** Creates a view of the endpoints. Different values of {@code begin} spread clients over the nodes. */
    public ClusterView(List<String> endpoints, int begin) {
        this.endpoints.addAll(endpoints);
        this.turn = begin;
    }

    /** Records the leader that a node reported; null if that node knows no leader. */
    void leaderIs(@Nullable String endpoint) {
        leader = endpoint;
        if (endpoint != null && !endpoints.contains(endpoint)) {
            endpoints.add(endpoint);
        }
    }

    /** Adds the members that a node reported to the known endpoints. */
    public void membersAre(List<String> members) {
        for (String member : members) {
            if (!endpoints.contains(member) && Endpoints.isOne(member) && endpoints.size() < ENDPOINTS_MAX) {
                endpoints.add(member);
            }
        }
    }

    /** The node did not answer. */
    public void failed(String endpoint, long nowNanos) {
        avoidedUntil.put(endpoint, nowNanos + AVOIDED_NANOS);
        if (endpoint.equals(leader)) {
            leader = null;
        }
        turn++;
    }

    public void answered(String endpoint) {
        avoidedUntil.remove(endpoint);
    }

    public boolean isAvoided(String endpoint, long nowNanos) {
        return avoidedForNanos(endpoint, nowNanos) > 0;
    }

    /** How much longer a node that failed is to be avoided; 0 if it is not. */
    long avoidedForNanos(String endpoint, long nowNanos) {
        Long until = avoidedUntil.get(endpoint);
        return until == null ? 0 : Math.max(0, until - nowNanos);
    }

    // ---- lagging nodes

    /** Records that the leader has reached the revision. */
    void leaderIsAt(long revision, long nowNanos) {
        known.note(revision, nowNanos);
    }

    /** Whether the revision is at least the leader's last known revision. */
    boolean isCurrent(long revision) {
        return known.isCurrent(revision);
    }

    /** Returns whether a node that reports this revision lags, and if so marks it as lagging. */
    public boolean lagsAt(String endpoint, long revision, long nowNanos) {
        if (!known.isLate(revision, nowNanos)) {
            return false;
        }
        Lag before = lagging.get(endpoint);
        if (before == null || nowNanos - before.untilNanos > LAGGING_NANOS_MAX) {
            lagging.put(endpoint, new Lag(LAGGING_NANOS_MIN, nowNanos + LAGGING_NANOS_MIN));
        } else if (!isLagging(endpoint, nowNanos)) {
            long pause = Math.min(2 * before.pauseNanos, LAGGING_NANOS_MAX);
            lagging.put(endpoint, new Lag(pause, nowNanos + pause));
        }
        return true;
    }

    /** Whether the node was found to lag lately. */
    public boolean isLagging(String endpoint, long nowNanos) {
        Lag lag = lagging.get(endpoint);
        return lag != null && lag.untilNanos - nowNanos > 0;
    }

    /** Nodes that neither failed nor lagged lately, so far as is known. */
    public List<String> good(long nowNanos) {
        return endpoints.stream()
                .filter(endpoint -> !isAvoided(endpoint, nowNanos) && !isLagging(endpoint, nowNanos))
                .toList();
    }

    // ---- choosing a node

    /** Returns the endpoint for commands: the leader if it is known, otherwise the next node in rotation. */
    String forCommands(long nowNanos) {
        if (leader != null && !isAvoided(leader, nowNanos)) {
            return leader;
        }
        return inTurn(nowNanos);
    }

    /** Returns the endpoint for watches: the next node in rotation. */
    public String forWatches(long nowNanos) {
        return inTurn(nowNanos);
    }

    private String inTurn(long nowNanos) {
        String behind = null;
        for (int i = 0; i < endpoints.size(); i++) {
            String endpoint = endpoints.get(Math.floorMod(turn + i, endpoints.size()));
            if (!isAvoided(endpoint, nowNanos)) {
                if (!isLagging(endpoint, nowNanos)) {
                    return endpoint;
                }
                behind = behind == null ? endpoint : behind;
            }
        }
        if (behind != null) {
            return behind;
        }
        // All nodes failed recently: choose the node with the oldest failure.
        return endpoints.stream()
                .min((a, b) -> Long.compare(avoidedUntil.getOrDefault(a, 0L), avoidedUntil.getOrDefault(b, 0L)))
                .orElseThrow();
    }

    public List<String> endpoints() {
        return List.copyOf(endpoints);
    }
}
