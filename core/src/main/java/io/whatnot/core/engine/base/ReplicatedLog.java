package io.whatnot.core.engine.base;

import com.google.protobuf.ByteString;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Secret;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.state.State;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The engine's interface to the log. Entries appended on the leader are applied on every node in the same order. An
 * entry is never lost once any node has applied it.
 */
public interface ReplicatedLog extends AutoCloseable {
    /** An entry that changes nothing. The log itself may append it at any time. */
    static byte[] emptyEntry() {
        return EntryCodec.encode(1, List.of(), 0); // an old time does not set the cluster's clock back
    }

    /** Starts the log, which notifies the listener from now on. */
    void start(Listener listener);

    /**
     * Appends an entry; never blocks. Either the listener receives the entry with {@code context}, or {@code context}
     * is notified of a failure. After a failure, the entry may still be applied.
     *
     * @param term the leader's term; the entry is not appended in any other term
     * @param entry the bytes; the caller must not modify them afterwards
     * @param context passed back with the entry when this process applies it
     */
    void append(long term, byte[] entry, Context context);

    /**
     * Confirms with a majority an index that covers all entries that any node has applied at the time of this call. Notifies {@code callback} once this node has
     * applied up to that index. Works on any node that knows the leader.
     */
    void readIndex(ReadIndexCallback callback);

    /**
     * The cluster's random id; 0 while this node knows none. Once it is known, it never changes, not even after a loss
     * of all memory. Never blocks.
     */
    default long clusterId() {
        return 0;
    }

    /** False while this node keeps no copy of the log, and only shows clients the way to the members. */
    default boolean hasReplica() {
        return true;
    }

    /** Why this node has no cluster now, and what an operator can do; empty if the log has nothing to add. */
    default String waitsFor() {
        return "";
    }

    /** Whether the log has room for more entries. If not, only priority requests should be appended. */
    boolean hasRoom();

    /** Why only priority requests may be appended now, although the log has room; empty if there is no such reason. */
    default String whyPaused() {
        return "";
    }

    /**
     * Why this node must not serve as the leader now, because other nodes may have gone on without it; empty if it may.
     * The answer depends on the clock, so ask after a request has arrived. Never blocks.
     */
    default String whyFenced() {
        return "";
    }

    /** What the leader has last said of {@link #whyFenced}. It is only for reports. */
    default String whyLeaderIsFenced() {
        return "";
    }

    /** The term as far as this node knows; 1 for a log without elections. */
    default long term() {
        return 1;
    }

    /** Whether entries go over a network. An entry is then so expensive that it can be worth waiting for more requests. */
    default boolean usesNetwork() {
        return false;
    }

    /** The ttl on this node's disk, for which a re-forming cluster waits. Never blocks. */
    long storedTtlMillis();

    /**
     * Raises the ttl on this node's disk to at least this. Never blocks. Raises and falls take effect in the order of
     * their calls.
     *
     * @param then runs once the disk has it, on any thread
     */
    void raiseStoredTtl(long millis, Runnable then);

    /** Lowers the ttl on this node's disk to at most this. Otherwise like {@link #raiseStoredTtl}. */
    void lowerStoredTtl(long millis, Runnable then);

    /**
     * Asks the other nodes for their supported feature levels and their memory. Never blocks. Calls {@code told} once
     * with the results for all nodes, on any thread, possibly before this method returns.
     */
    void askLevels(Consumer<List<NodeLevel>> told);

    /** Asks the other voters for the users that they keep outside their state. Otherwise like {@link #askLevels}. */
    default void askUsers(Consumer<List<StoredUsers>> told) {
        told.accept(List.of());
    }

    /**
     * The users that a node keeps outside its state.
     *
     * @param list an encoded {@link UserList}; empty if the node has none, or if it is unknown
     * @param writtenMillis when the node stored it
     * @param problem why the list is unknown; otherwise empty
     * @param isWorthRetrying whether the problem may pass
     */
    record StoredUsers(String node, ByteString list, long writtenMillis, String problem, boolean isWorthRetrying) {
        /** A node that has answered. */
        public static StoredUsers of(String node, ByteString list, long writtenMillis) {
            return new StoredUsers(node, list, writtenMillis, "", false);
        }

        /** A node whose list is unknown. */
        public static StoredUsers unknown(String node, String problem, boolean isWorthRetrying) {
            return new StoredUsers(node, ByteString.EMPTY, 0, problem, isWorthRetrying);
        }
    }

    /**
     * Changes the membership or transfers leadership. Call on the leader. Never blocks.
     *
     * @param told receives the outcome once, on any thread, possibly before this method returns
     */
    void changeMembers(MemberChange change, Consumer<MemberOutcome> told);

    /**
     * A change of members: see {@link io.whatnot.core.model.AdminCommand.ChangeMembers}.
     *
     * @param action the kind of change
     * @param member the member to change
     * @param other the new member for a replacement; otherwise empty
     */
    record MemberChange(Action action, String member, String other) {
        /** The kind of membership change. */
        public enum Action {
            /** Adds the node as a learner, then promotes it to voter. */
            ADD,
            /** Adds the node as a learner. */
            ADD_LEARNER,
            /** Promotes a learner to voter. */
            PROMOTE,
            /** Removes the member. */
            REMOVE,
            /** Replaces the member with another node. */
            REPLACE,
            /** Transfers leadership to the member. */
            TRANSFER
        }

        /** As operators write it, for example {@code replace n1 127.0.0.1:7401}. */
        @Override
        public String toString() {
            return action.name().toLowerCase(Locale.ROOT).replace('_', '-') + " " + member
                    + (other.isEmpty() ? "" : " " + other);
        }
    }

    /**
     * The outcome of a membership change.
     *
     * @param kind success, or the kind of failure
     * @param problem a human-readable reason for the failure
     */
    record MemberOutcome(Kind kind, String problem) {
        /** The change is committed. */
        public static final MemberOutcome DONE = new MemberOutcome(Kind.DONE, "");

        /** Success, or the kind of failure. */
        public enum Kind {
            /** The change is committed. */
            DONE,
            /** Rejected permanently: the request is invalid. */
            WRONG,
            /** Rejected: the member limit is reached. */
            TOO_MANY,
            /** Rejected temporarily: the caller may retry. */
            NOT_NOW,
            /** Interrupted: all or part of the change may have taken effect, or may still take effect. */
            UNKNOWN
        }
    }

    /**
     * The feature level and memory that another node reports.
     *
     * @param node identifies the node
     * @param levelMax the newest feature level of its software; 0 if unknown
     * @param problem why the level is unknown; otherwise empty
     * @param memory how much memory it has
     * @param coveredRevision see {@link Listener#coveredRevision}; 0 if unknown
     */
    record NodeLevel(String node, int levelMax, String problem, Memory memory, long coveredRevision) {
        /** A node that has reported its level. */
        public static NodeLevel of(String node, int levelMax) {
            return new NodeLevel(node, levelMax, "", Memory.UNKNOWN, 0);
        }

        /** A node that has not reported its level. */
        public static NodeLevel unknown(String node, String problem) {
            return new NodeLevel(node, 0, problem, Memory.UNKNOWN, 0);
        }

        /** Returns a copy with the memory that the node has reported. */
        public NodeLevel withMemory(Memory now) {
            return new NodeLevel(node, levelMax, problem, now, coveredRevision);
        }

        /** Returns a copy with the covered revision that the node has reported. */
        public NodeLevel covering(long revision) {
            return new NodeLevel(node, levelMax, problem, memory, revision);
        }

        /** Whether the node has reported its level. */
        public boolean isKnown() {
            return levelMax != 0;
        }
    }

    /**
     * The memory of a node.
     *
     * @param heapBytes the maximum heap size; 0 if unknown
     * @param logBytes the most bytes of the log that are in the heap; 0 if it is on disk
     * @param usedPercent how much of the heap was in use after the latest collection
     */
    record Memory(long heapBytes, long logBytes, int usedPercent) {
        /** The value for a node that has not reported its memory. */
        public static final Memory UNKNOWN = new Memory(0, 0, 0);

        private static final long RESERVE_BYTES = 16 << 20;

        /** The limit for sessions, locks and pools, which may exceed that for elements by a quarter and a reserve. */
        public static long withReserve(long stateBytesMax) {
            return stateBytesMax + Math.min(stateBytesMax / 4 + RESERVE_BYTES, Long.MAX_VALUE - stateBytesMax);
        }

        public boolean isKnown() {
            return heapBytes != 0;
        }

        /** How many bytes of state fit into the heap. */
        public long stateBytesMax() {
            return isKnown() ? new HeapBudget(heapBytes).stateBytes(logBytes) : Long.MAX_VALUE;
        }
    }

    /** The memory of this node. */
    default Memory memory() {
        return Memory.UNKNOWN;
    }

    /**
     * Encodes an entry recording that the leader of {@code term} knows that a voter has lost its state.
     *
     * @param voter the voter that lost its state
     * @param incarnation the voter's incarnation in which its state was lost
     */
    static byte[] rejoinedEntry(String voter, long incarnation, long term) {
        return entryOf(new ClusterCommand.Rejoined(voter, incarnation, term));
    }

    /** Encodes an entry that records the cluster's id. */
    static byte[] identifyEntry(long clusterId) {
        return entryOf(new ClusterCommand.Identify(clusterId));
    }

    private static byte[] entryOf(ClusterCommand command) {
        return EntryCodec.encode(0, List.of(RequestCodec.encode(new Request(0, 0, 0, List.of(), "", command))));
    }

    /** Transfers leadership if this node is the leader, then stops the log. */
    @Override
    void close();

    /** Names a session to the engine. Unlike its id, this is known before the session opens, and no cluster repeats it. */
    record SessionKey(Secret secret) {}

    /** The context of an entry that this node appended. */
    interface Context {
        /** The entry will not be applied with this context. It may still be applied without it, or never. */
        void failed();
    }

    /**
     * Makes the leader step down into this term, so that the next leader has a later one. Does not block.
     *
     * @return true if no election is needed, because this log never begins an epoch
     */
    default boolean reachTerm(long term) {
        return true;
    }

    /**
     * Null unless this is the log of an elastic cluster. Then the keeper alone decides which ttls are shared, and replaces
     * {@link #reachTerm}. Always returns the same.
     */
    default @Nullable RecordKeeper recordKeeper() {
        return null;
    }

    /** Whether this node has started with its whole log on disk. */
    default boolean hasStoredEntries() {
        return false;
    }

    /** The entries that this node stores after an index, committed or not. The iterator may read the disk. */
    default Iterator<ByteString> storedEntriesAfter(long index) {
        return Collections.emptyIterator();
    }

    /** The highest epoch to which a cluster is raised so that its tokens exceed those of an earlier cluster. */
    long RAISED_EPOCH_MAX = Revision.RAISED_EPOCH_MAX;

    /** Receives the result of {@link #readIndex}. */
    interface ReadIndexCallback {
        /** This node has applied every entry that was committed when the read index was requested. */
        void caughtUp();

        /** The read index could not be determined. */
        void failed(String why);
    }

    /**
     * Information for the leader of a re-forming cluster.
     *
     * @param longestTtlMillis the longest ttl recorded on any voter's disk. With a first revision, the exact length of
     *     the recovery
     * @param firstRevision where the epoch begins; 0 if the epoch is the term. A leader whose state has reached the epoch
     *     of this revision begins none, so an elastic log names the same one to each leader of a generation
     */
    record Reforming(long longestTtlMillis, long firstRevision) {
        /** For a log whose epochs are its terms. */
        public Reforming(long longestTtlMillis) {
            this(longestTtlMillis, 0);
        }

        /** The epoch that the leader of this term must have begun before it serves. */
        public long epoch(long term) {
            return firstRevision == 0 ? term : Revision.epochOf(firstRevision);
        }
    }

    /** Receives notifications from the log. Called by one thread at a time; must not block. */
    interface Listener {
        /** The next entry is committed. */
        void applied(long index, ByteString entry, @Nullable Context context);

        /**
         * This node is the leader and has applied all entries of earlier terms. May be called twice for a term.
         *
         * @param reforming null unless committed entries may have been lost; the leader must then begin a new epoch
         *     before it serves clients
         */
        void leading(long term, @Nullable Reforming reforming);

        /**
         * This node is about to lead alone, with entries that may contradict lost ones. Unless it has begun that epoch,
         * it shows clients nothing until it has. Called while no entries are applied.
         */
        default void hideUntil(long epoch) {}

        /**
         * This node does not lead. A former leader hears that before it gets any entry of a later term, as Raft's step-down
         * precedes such entries. The notices to the readers of caches rely on that.
         *
         * @param leader the leader's client endpoint; null if no leader is known
         */
        void following(@Nullable String leader);

        /** Called on any thread when the members' client endpoints, as known to this node, change. */
        void members(List<String> endpoints);

        /** The same for the members that commit entries on arrival, whose own clients need not go to the leader. */
        default void earlyMembers(List<String> endpoints) {}

        /** Why the log of this node is impaired, and what an operator can do; empty when that is over. For any thread. */
        default void warn(String warning) {}

        /** This node's answer to {@link #askUsers}. Called on any thread. */
        default StoredUsers storedUsers() {
            return StoredUsers.of("", ByteString.EMPTY, 0);
        }

        /** The revision up to which this node's disk covers the ttls of all sessions; 0 if unknown. For any thread. */
        default long coveredRevision() {
            return 0;
        }

        /** The process with this session has ended for ever. A leader closes the session for it. For any thread. */
        default void died(SessionKey session) {}

        /** All clients of earlier epochs have died or have reclaimed their leases. A leader ends the recovery. For any thread. */
        default void completeRecovery(long epoch) {}

        /** Whether the state has this session. For any thread. */
        default boolean has(SessionKey session) {
            return false;
        }

        /** The current state, for a snapshot. Holding it costs nothing. */
        State image();

        /** Replaces the state with a snapshot whose last applied entry is {@code index}. */
        void restored(long index, State state);
    }
}
