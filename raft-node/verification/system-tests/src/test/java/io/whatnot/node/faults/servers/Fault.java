package io.whatnot.node.faults.servers;

import io.whatnot.node.faults.FaultKind;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** What is done to a cluster and its clients; the letter and number are those of the list of faults in the design. */
enum Fault implements FaultKind {
    /** F1, F6: the leader is killed and comes back without its memory. */
    KILL_LEADER("kill", 5, Faults::killLeader),
    /** F1: a follower likewise, away for long enough that it needs a snapshot (F8). */
    KILL_FOLLOWER("kill", 4, Faults::killFollower),
    /** F1: as many as can be spared, at once. */
    KILL_MINORITY("kill", 2, Faults::killMinority),
    /** F1, F14: all but one, at once or one after another: the one keeps the state. */
    KILL_ALL_BUT_ONE("kill", 2, Faults::killAllButOne),
    /** F1, F14: all; in memory nothing is left. */
    KILL_ALL("kill", 1, Faults::killAll),
    /** F15: the leader is asked to stop, and hands over first. */
    HAND_OVER("leader", 3, Faults::handOver),
    /** F15: the leader is paused for a little every two seconds, and each time another leads. */
    CHASE_LEADER("leader", 2, Faults::chaseLeader),
    /** F15: an operator moves leadership every two seconds. */
    MOVE_LEADER("leader", 3, Faults::moveLeader),
    /** F7: another node takes the place of one, which may come back though it was removed. */
    REPLACE_MEMBER("members", 3, Faults::replaceMember),
    /** F7: another node comes as a learner, is promoted, and then one goes. */
    PROMOTE_MEMBER("members", 2, Faults::promoteMember),
    /** F7: one goes, and then another comes. */
    REMOVE_AND_ADD_MEMBER("members", 2, Faults::removeAndAddMember),
    /** F2: SIGSTOP. */
    PAUSE_LEADER("pause", 5, Faults::pauseLeader),
    /** F2. */
    PAUSE_FOLLOWER("pause", 3, Faults::pauseFollower),
    /** F2: so many at once that nothing goes on. */
    PAUSE_MAJORITY("pause", 2, Faults::pauseMajority),
    /** F2. */
    PAUSE_CLIENT("client", 4, Faults::pauseClient),
    /** F13: while it waits, holds, renews. */
    KILL_CLIENT("client", 4, Faults::killClient),
    /** F3: a client reaches no node, or nothing reaches it. */
    CUT_OFF_CLIENT("client", 2, Faults::cutOffClient),
    /** F3: two halves. */
    HALVES("partition", 4, Faults::halves),
    /** F3: the leader alone. */
    LEADER_ALONE("partition", 4, Faults::leaderAlone),
    /** F3: the leader, or a follower, hears or is heard, but not both. */
    ONE_WAY("partition", 4, Faults::oneWay),
    /** F3: each reaches but its neighbours, both ways or one. */
    RING("partition", 2, Faults::ring),
    /** F3: two halves with one node in both. */
    BRIDGE("partition", 2, Faults::bridge),
    /** F4: up to half a second everywhere. */
    DELAY("delay", 3, Faults::delay),
    /** F4: as TCP makes of it, and connections that break. */
    LOSS("delay", 3, Faults::loss),
    /** F4: only from the followers to the leader. */
    LATE_ACKNOWLEDGEMENTS("delay", 3, Faults::lateAcknowledgements),
    /** F4. */
    BREAK_CONNECTIONS("delay", 2, Faults::breakConnections),
    /** F6: a node comes back with old metadata, refuses, and is put right. */
    OLD_METADATA("metadata", 1, Faults::oldMetadata),
    /** F11: a node can't write its metadata; rather than vote without it, the node waits, or stops if its log is on disk. */
    BLOCK_METADATA("metadata", 1, Faults::blockMetadata),
    /** F17: the connections of clients swallow all bytes for good, while new ones work. */
    SILENT_CLIENTS("silence", 2, Survivors.OBJECTS_AND_LEASES, Faults::silenceClients),
    /** F17: the same between nodes. */
    SILENT_NODES("silence", 2, Survivors.OBJECTS_AND_LEASES, Faults::silenceNodes),
    /** F17: both at once. */
    SILENT_ALL("silence", 2, Survivors.OBJECTS_AND_LEASES, Faults::silenceAll),
    /** F18: a node's machine dies without closing its connections, and the node returns at another address. */
    NEW_ADDRESS("address", 2, Survivors.OBJECTS_AND_LEASES, Faults::newAddress),
    /** F18: a node of a cluster with another name takes a node's address. */
    OTHER_CLUSTER("address", 2, Survivors.OBJECTS_AND_LEASES, Faults::otherCluster),
    /** F18: the same, but only the cluster's id differs. */
    SAME_NAME_CLUSTER("address", 2, Survivors.OBJECTS_AND_LEASES, Faults::sameNameCluster),
    /** F19: the clients must connect again, and their supplier of tokens blocks or throws for some seconds. */
    LATE_CREDENTIALS("credentials", 2, Survivors.OBJECTS, Faults::lateCredentials),
    /** F19: the same, but it supplies an expired token. */
    REFUSED_CREDENTIALS("credentials", 2, Survivors.OBJECTS, Faults::refusedCredentials);

    /** What the clients check before the next fault, which could hide the damage by breaking connections. */
    enum Survivors {
        /** Nothing: the next fault may meet clients that still recover. A later check finds what stays broken. */
        UNCHECKED,
        /** All open objects work again; leases may be lost. */
        OBJECTS,
        /** All open objects work again, and no lease with the default ttl is lost. */
        OBJECTS_AND_LEASES
    }

    private final String group;
    private final int weight;
    private final Survivors survivors;

    @SuppressWarnings("ImmutableEnumChecker") // a method of Faults each
    private final Action action;

    Fault(String group, int weight, Action action) {
        this(group, weight, Survivors.UNCHECKED, action);
    }

    Fault(String group, int weight, Survivors survivors, Action action) {
        this.survivors = survivors;
        this.group = group;
        this.weight = weight;
        this.action = action;
    }

    /** How a fault is brought about. */
    interface Action {
        /** Does it, and undoes it; tells to whom in words. */
        String on(Faults faults) throws IOException, InterruptedException;
    }

    @Override
    public String groupName() {
        return group;
    }

    @Override
    public int weight() {
        return weight;
    }

    Survivors survivors() {
        return survivors;
    }

    /** Whether it needs a cluster with TLS and access control. */
    boolean needsSecurity() {
        return group.equals("credentials");
    }

    String inflict(Faults on) throws IOException, InterruptedException {
        return action.on(on);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Those of these names and groups.
     *
     * @throws IllegalArgumentException if there is none of such a name
     */
    static List<Fault> parse(String names) {
        return FaultKind.select(List.of(values()), names);
    }
}
