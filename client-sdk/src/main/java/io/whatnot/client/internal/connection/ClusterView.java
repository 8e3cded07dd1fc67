package io.whatnot.client.internal.connection;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.ClusterId;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.StreamFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What the client knows of the cluster: its id, its leader, and its nodes with their recent failures. The nodes are the
 * configured endpoints and the members that were last reported. Commands and watches share one view. Guarded by the
 * client lock.
 */
public final class ClusterView {
    /** The limit for the members that a node reports. */
    private static final int MEMBERS_MAX = 256;

    private static final long REBALANCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Logger log;
    private final ClientContext context;
    private final Map<String, KnownNode> nodes = new LinkedHashMap<>();
    private final List<Runnable> newClusterListeners = new ArrayList<>();
    private KnownRevisions revisions = new KnownRevisions();
    private @Nullable String leader;

    /** The last leader that a node has named, also if it has failed since. */
    private @Nullable String lastLeader;

    private @Nullable String warning;

    private int turn;
    private int detours;
    private long nextRebalanceNanos;

    /** Whether a node has last said that the own instance commits entries on arrival. */
    private boolean isOwnInstanceEarly;
    /** The endpoint of the elastic node in this process; null if there is none. */
    private @Nullable String ownInstance;
    /** Reads that node's status within the process. */
    private Supplier<V1.StatusReply> ownStatus = V1.StatusReply::getDefaultInstance;

    /** The id of the client's cluster; 0 until a node reports one. */
    private long clusterId;
    /** Counts the failures of all nodes, and so orders them. */
    private long failures;
    /** The count of failures when a node last accepted a connection; -1 if none ever did. */
    private long failuresAtAnswer = -1;
    /** The count of failures when a node of another cluster answered; -1 if one of the client's own has since. */
    private long failuresAtDoubt = -1;

    /** Creates a view of the configured endpoints. Different values of {@code begin} spread clients over the nodes. */
    public ClusterView(ClientContext context, int begin) {
        this.log = context.logger(ClusterView.class);
        this.context = context;
        this.turn = begin;
        this.nextRebalanceNanos = context.nanoTime();
        context.options().endpoints().forEach(endpoint -> nodes.put(endpoint, new KnownNode(endpoint, true)));
    }

    public List<String> endpoints() {
        return List.copyOf(nodes.keySet());
    }

    /**
     * Notes that the only configured endpoint is an elastic node in this process. It outlives all members and knows
     * the current ones. So the client asks it first, and it alone says which cluster is the client's.
     *
     * @param status is read when the connection to that node fails. A node without data has no users, so a client with
     *     a password can't log in there
     */
    public void followOwnInstance(Supplier<V1.StatusReply> status) {
        ownStatus = status;
        ownInstance = context.options().endpoints().get(0);
    }

    // ---- members

    /** Records the leader that a node reported; null if that node knows no leader. */
    void leaderIs(@Nullable String endpoint) {
        leader = endpoint;
        lastLeader = endpoint == null ? lastLeader : endpoint;
        if (endpoint != null && nodes.size() < context.options().endpoints().size() + MEMBERS_MAX) {
            nodes.computeIfAbsent(endpoint, each -> new KnownNode(each, false));
        }
    }

    /**
     * Replaces the members by those that a node reported, unless the list is empty or the client uses only its
     * configured endpoints. A configured endpoint that left is kept as a last resort.
     */
    public void membersAre(List<String> reported) {
        List<String> members =
                reported.stream().filter(Endpoints::isOne).limit(MEMBERS_MAX).toList();
        if (members.isEmpty() || !context.options().followLeader()) {
            return;
        }
        members.forEach(member -> nodes.computeIfAbsent(member, each -> new KnownNode(each, false)));
        nodes.values().forEach(node -> node.listed(members.contains(node.endpoint)));
        nodes.values().removeIf(node -> !node.configured && !node.isMember() && !node.endpoint.equals(leader));
    }

    /** Records what the node that serves the client's commands says about itself; empty if it is not impaired. */
    void warningIs(String endpoint, String text) {
        warning = text.isEmpty() ? null : "the node at " + endpoint + " is impaired: " + text;
    }

    /** Why the node that the client has last used is impaired. */
    public Optional<String> warning() {
        return Optional.ofNullable(warning);
    }

    void earlyMembersAre(List<String> reported) {
        isOwnInstanceEarly = ownInstance != null && reported.contains(ownInstance);
    }

    /** The own instance, if it answers sooner than the leader would; otherwise null. */
    public @Nullable String earlyInstance() {
        return isOwnInstanceEarly ? ownInstance : null;
    }

    /** Whether it does, and has neither failed nor lagged lately. */
    public boolean hasGoodEarlyInstance() {
        String own = earlyInstance();
        return own != null && !isAvoided(own) && !isLagging(own);
    }

    // ---- which cluster

    /** Runs the listener under the lock when the client moves to a new cluster, before it reads that cluster's frame. */
    public void onNewCluster(Runnable listener) {
        newClusterListeners.add(listener);
    }

    /**
     * Checks the cluster id of a frame. If this returns false, the caller must ignore the frame, close its connection,
     * and report that with {@link #failed}.
     *
     * <p>A node with another id is either a stranger that took an address, or a node of a cluster that was created
     * anew. The client moves to that cluster only when no known node answers for the old one.
     */
    public boolean accepts(String endpoint, long reportedId) {
        if (reportedId == 0) {
            return true;
        }
        if (clusterId == 0 || reportedId == clusterId) {
            clusterId = reportedId;
            failuresAtDoubt = -1;
            return true;
        }
        KnownNode node = node(endpoint);
        boolean isNews = node.otherClusterId != reportedId;
        node.otherClusterId = reportedId;
        if (failuresAtDoubt < 0) {
            failuresAtDoubt = failures;
        }
        if (ownInstance == null ? hasReplacedOurs(node) : isOfOwnInstance(endpoint, reportedId)) {
            moveTo(endpoint, reportedId);
            return true;
        }
        if (isNews) {
            log.warn(
                    "{} belongs to another cluster of the same name (id {}, not {}); the client uses it only if that cluster takes most of its endpoints",
                    endpoint,
                    ClusterId.text(reportedId),
                    ClusterId.text(clusterId));
        }
        return false;
    }

    private boolean isOfOwnInstance(String endpoint, long reportedId) {
        return isOwnInstance(endpoint) || ownStatus.get().getClusterId().equals(ClusterId.text(reportedId));
    }

    /**
     * Whether all other nodes failed, and the node's cluster has most of the addresses. A single stranger must not attract
     * the client while its own cluster is down, however long that takes.
     */
    private boolean hasReplacedOurs(KnownNode node) {
        if (!nodes.values().stream().allMatch(each -> each == node || each.failure > failuresAtDoubt)) {
            return false;
        }
        Predicate<KnownNode> same = each -> each.otherClusterId == node.otherClusterId;
        return isMajority(each -> each.configured, same) || isMajority(KnownNode::isMember, same);
    }

    private boolean isMajority(Predicate<KnownNode> among, Predicate<KnownNode> counted) {
        List<KnownNode> all = nodes.values().stream().filter(among).toList();
        return 2 * all.stream().filter(counted).count() > all.size();
    }

    private void moveTo(String endpoint, long newId) {
        log.warn(
                "the cluster was created anew: {} has the cluster id {}, and no node answers for {}. All leases are lost;"
                        + " watches and caches read the new state, and kept elements are put again",
                endpoint,
                ClusterId.text(newId),
                ClusterId.text(clusterId));
        clusterId = newId;
        failuresAtDoubt = -1;
        leader = null;
        revisions = new KnownRevisions();
        nodes.replaceAll((each, node) -> node.otherClusterId == newId ? new KnownNode(each, node.configured) : node);
        newClusterListeners.forEach(Runnable::run);
    }

    // ---- failures

    /** The node accepted a connection. */
    public void answered(String endpoint) {
        failuresAtAnswer = failures;
        node(endpoint).answered();
    }

    /** The node did not answer, or the client left it. */
    public void failed(String endpoint) {
        failed(endpoint, null);
    }

    /** The node failed; {@code end} says how its stream ended, if it did. */
    public void failed(String endpoint, @Nullable StreamFailure end) {
        node(endpoint).failed(++failures, context.nanoTime(), end != null && Errors.isRefusal(end) ? end : null);
        if (endpoint.equals(leader)) {
            leader = null;
        }
        if (isOwnInstance(endpoint)) {
            membersAre(ownStatus.get().getLeader().getMembersList());
        }
        turn++;
    }

    /**
     * Returns the error if the cluster, and not just a node, refuses this client; otherwise null. Every node must have
     * failed since the last success, and most of them by a refusal. One refusal is enough if no node ever answered.
     */
    public @Nullable WhatnotException refusal(Outcome outcome) {
        boolean allFailed = nodes.values().stream().allMatch(this::hasJustFailed);
        if (!allFailed || (failuresAtAnswer >= 0 && !isMajority(node -> !node.hasLeft(), KnownNode::hasRefused))) {
            return null;
        }
        return nodes.values().stream()
                .filter(KnownNode::hasRefused)
                .max(Comparator.comparingLong(node -> node.failure))
                .map(node -> node.refusal(outcome))
                .orElse(null);
    }

    private boolean hasJustFailed(KnownNode node) {
        return node.failure > Math.max(0, failuresAtAnswer);
    }

    public boolean isAvoided(String endpoint) {
        return node(endpoint).avoidedForNanos(context.nanoTime()) > 0;
    }

    /** How much longer a node that failed is to be avoided; 0 if it is not. */
    long avoidedForMillis(String endpoint) {
        long nanos = node(endpoint).avoidedForNanos(context.nanoTime());
        return nanos == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos) + 1;
    }

    /** Returns the node's record, or one that is not kept if the node is no longer a member. */
    private KnownNode node(String endpoint) {
        KnownNode node = nodes.get(endpoint);
        return node == null ? new KnownNode(endpoint, false) : node;
    }

    // ---- lagging nodes

    /** Records that the leader has reached the revision. */
    void leaderIsAt(long revision) {
        revisions.note(revision, context.nanoTime());
    }

    /** Whether the revision is at least the leader's last known revision. */
    boolean isCurrent(long revision) {
        return revisions.isCurrent(revision);
    }

    /** Returns whether a node that reports this revision lags, and if so marks it as lagging. */
    public boolean lagsAt(String endpoint, long revision) {
        long now = context.nanoTime();
        boolean lags = revisions.isLate(revision, now);
        if (lags) {
            node(endpoint).lags(now);
        }
        return lags;
    }

    /** Whether the node was found to lag lately. */
    public boolean isLagging(String endpoint) {
        return node(endpoint).isLagging(context.nanoTime());
    }

    // ---- choosing a node

    /**
     * Whether the client should wait at this node for a leader. The own instance searches on the same network, and knows
     * more instances than the client. But without data it forwards nothing, so any member that may answer is better.
     */
    boolean isBestToWaitAt(String endpoint) {
        return isOwnInstance(endpoint) && (!onlyShowsTheWay(node(endpoint)) || good().isEmpty());
    }

    /**
     * Returns another member, a different one each time, that may have the leader which the own instance has lost; null if all
     * have failed lately. That leader is the last choice, because the client shares its host with the own instance.
     */
    @Nullable
    String nextDetour() {
        List<String> others = new ArrayList<>(good());
        others.remove(ownInstance);
        if (others.size() > 1) {
            others.remove(lastLeader);
        }
        return others.isEmpty() ? null : others.get(Math.floorMod(detours++, others.size()));
    }

    /**
     * Whether to replace the connection to an endpoint that answers but does not serve. The user's only endpoint may be a load balancer,
     * which chooses another node only for a new connection. Returns true at most every two seconds.
     */
    public boolean isTimeToRebalance(String endpoint) {
        long now = context.nanoTime();
        if (ownInstance != null
                || context.options().endpoints().size() > 1
                || !node(endpoint).isAlias()
                || now - nextRebalanceNanos < 0) {
            return false;
        }
        nextRebalanceNanos = now + REBALANCE_NANOS;
        return true;
    }

    /** The other members, if the own instance is one. */
    List<String> fellowMembers() {
        return ownInstance == null || !node(ownInstance).isMember()
                ? List.of()
                : nodes.values().stream()
                        .filter(node -> node.isMember() && !isOwnInstance(node.endpoint))
                        .map(node -> node.endpoint)
                        .toList();
    }

    boolean hasOwnInstance() {
        return ownInstance != null;
    }

    boolean isOwnInstance(String endpoint) {
        return endpoint.equals(ownInstance);
    }

    /** Whether the node is the own instance, and has no data: it only shows the way to the members. */
    private boolean onlyShowsTheWay(KnownNode node) {
        return isOwnInstance(node.endpoint) && !node.isMember() && nodes.size() > 1;
    }

    /** Nodes that have not left, and neither failed nor lagged lately. */
    public List<String> good() {
        return nodes.values().stream()
                .filter(node -> !node.hasLeft() && !isAvoided(node.endpoint) && !isLagging(node.endpoint))
                .filter(node -> !onlyShowsTheWay(node))
                .map(node -> node.endpoint)
                .toList();
    }

    /** Returns the endpoint for commands: the leader if it is known, otherwise the own instance or {@link #next}. */
    String forCommands() {
        if (leader != null && !isAvoided(leader)) {
            return leader;
        }
        return ownInstance != null && !wasLastToFail(ownInstance) ? ownInstance : next();
    }

    private boolean wasLastToFail(String endpoint) {
        return failures > 0 && node(endpoint).failure == failures;
    }

    /**
     * Returns the best node to try. No node that failed is tried again before all others were.
     *
     * <p>When members come and go, all that the client knows may be gone, and each can cost seconds. So the client asks
     * its own instance after each failure of another node. After two failures, it prefers a configured endpoint that is
     * no member's, such as a name of all instances.
     */
    public String next() {
        long unanswered = failures - Math.max(0, failuresAtAnswer);
        if (ownInstance != null && unanswered > 0 && !wasLastToFail(ownInstance)) {
            return ownInstance;
        }
        long now = context.nanoTime();
        List<KnownNode> inTurn = new ArrayList<>(nodes.values());
        Collections.rotate(inTurn, -Math.floorMod(turn, inTurn.size()));
        Comparator<KnownNode> best = Comparator.<KnownNode>comparingLong(
                        node -> hasJustFailed(node) || node.avoidedForNanos(now) > 0 ? node.failure : 0)
                .thenComparing(node -> node.hasLeft() || node.otherClusterId != 0 || onlyShowsTheWay(node))
                .thenComparing(node -> node.isLagging(now))
                .thenComparing(node -> !(isOwnInstance(node.endpoint) || (unanswered > 1 && node.isAlias())));
        return Collections.min(inTurn, best).endpoint;
    }
}
