package io.whatnot.core.state;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.keys.Keys;
import io.whatnot.core.state.lock.Locks;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.session.Sessions;
import io.whatnot.core.state.tree.Elements;
import io.whatnot.core.state.tree.Policies;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The whole replicated state at one moment. Once {@link #publish published} it is immutable, and any thread may read
 * it. Call {@link #edit} to get a mutable copy.
 *
 * <p>Only the packages {@code commands}, {@code rules} and {@code image} may change a state or its fields.
 */
public final class State {
    /** The estimated size of an entry in {@code reclaimed}. */
    private static final long RECLAIMED_BYTES = 100;

    /** The longest retry delay during recovery: a request may become possible before the recovery ends. */
    private static final long RETRY_MILLIS_MAX = 1_000;

    private final Edit edit;

    public Elements elements;
    public Policies policies;
    public Locks locks;
    public Sessions sessions;
    public Access access;
    public Keys keys = Keys.NONE;
    public OrderedMap<Deadline, Boolean> deadlines;
    /** Deadlines that have passed but threw when they fired. */
    public OrderedMap<Deadline, Boolean> broken;

    public Settings settings;
    /** The feature level. 0, which counts as the first level, until bootstrap or an operator sets it. */
    public int foundedLevel;

    public long clusterId;

    public long timeMillis;
    public long revision;
    public long entries;

    /** The epoch of the revision. */
    public long epoch;
    /** When recovery ends, in cluster time; 0 if the cluster is not recovering. */
    public long recoveringUntilMillis;

    /** These two are the {@code TtlBounds}. */
    public long longestTtlMillis;

    public long sharedTtlMillis;
    /** Each voter's latest rejoin after it lost its state. */
    public OrderedMap<String, Rejoined> rejoined;
    /**
     * Used during recovery. A lease maps to true if it was reclaimed, and to false if it has ended. Sequence 0 stands
     * for a session: true if it has reported all its leases, false if it has ended.
     */
    public OrderedMap<LeaseId, Boolean> reclaimed;

    /**
     * Records that a voter rejoined after it lost its state.
     *
     * @param incarnation identifies the start of the voter
     * @param term the term in which it rejoined
     */
    public record Rejoined(long incarnation, long term) {}

    private State(Edit edit, Settings settings) {
        this.edit = edit;
        this.elements = new Elements(edit);
        this.policies = new Policies(edit);
        this.locks = new Locks(edit);
        this.sessions = new Sessions(edit);
        this.access = new Access(edit);
        this.deadlines = OrderedMap.empty();
        this.broken = OrderedMap.empty();
        this.settings = settings;
        this.rejoined = OrderedMap.empty();
        this.reclaimed = OrderedMap.empty();
    }

    private State(State from, Edit edit) {
        this(edit, from.settings);
        goOnFrom(from);
    }

    /** Takes over the contents of another state, which must not be changed afterwards. */
    void goOnFrom(State from) {
        elements = new Elements(from.elements, edit);
        policies = new Policies(from.policies, edit);
        locks = new Locks(from.locks, edit);
        sessions = new Sessions(from.sessions, edit);
        access = new Access(from.access, edit);
        keys = from.keys;
        deadlines = from.deadlines;
        broken = from.broken;
        settings = from.settings;
        foundedLevel = from.foundedLevel;
        clusterId = from.clusterId;
        timeMillis = from.timeMillis;
        revision = from.revision;
        entries = from.entries;
        epoch = from.epoch;
        recoveringUntilMillis = from.recoveringUntilMillis;
        longestTtlMillis = from.longestTtlMillis;
        sharedTtlMillis = from.sharedTtlMillis;
        rejoined = from.rejoined;
        reclaimed = from.reclaimed;
    }

    /** Returns the mutable state before the first entry. */
    public static State empty(Settings settings) {
        return new State(new Edit(), settings);
    }

    /** Returns a mutable copy. */
    public State edit() {
        return new State(this, new Edit());
    }

    /** Makes this state immutable. */
    public State publish() {
        edit.close();
        return this;
    }

    /** The cluster's id; 0 until the log has set it. Clients get the id on a node's disk, which outlives the state. */
    public long clusterId() {
        return clusterId;
    }

    /** Whether the feature level allows a cluster id. */
    public boolean supportsClusterId() {
        return level() >= FeatureLevel.TWELFTH;
    }

    /** Cluster time, in milliseconds. */
    public long timeMillis() {
        return timeMillis;
    }

    /** The revision of the latest change. */
    public long revision() {
        return revision;
    }

    /** The current epoch; 0 if none has begun. */
    public long epoch() {
        return epoch;
    }

    /** Whether the cluster has re-formed and waits for possibly lost leases to expire. */
    public boolean isRecovering() {
        return recoveringUntilMillis != 0;
    }

    /** Rounds a ttl up to a power of two, as the state records it; 0 stays 0. */
    public static long roundedUpTtl(long millis) {
        if (millis <= 1 || millis > 1L << 61) {
            return Math.min(millis, 1L << 61);
        }
        return Long.highestOneBit(millis - 1) << 1;
    }

    /** When recovery ends, in cluster time; 0 if the cluster is not recovering. */
    public long recoveringUntilMillis() {
        return recoveringUntilMillis;
    }

    /** The number of sessions and leases that were reclaimed or have ended during the current recovery. */
    public int reclaimedCount() {
        return reclaimed.size();
    }

    /** Whether an unknown session may have been lost, and can be reclaimed. */
    public boolean mayBeReclaimed(long session) {
        return isRecovering() && isOfEarlierEpoch(session) && reclaimed.get(new LeaseId(session, 0)) == null;
    }

    public boolean isOfEarlierEpoch(long session) {
        return session <= Revision.startOf(epoch);
    }

    /** The refusal for a request that is not allowed during recovery. */
    public Refused recoveringRefusal() {
        long left = Math.max(1, recoveringUntilMillis - timeMillis);
        return new Refused(
                ErrorCode.RECOVERING,
                "the cluster lost its state and restarted in " + (level() < FeatureLevel.TWELFTH ? "term " : "epoch ")
                        + epoch + "; it waits until all lost leases have expired, which takes " + left + " ms more",
                new Detail.RetryAfter(Math.min(left, RETRY_MILLIS_MAX)));
    }

    /**
     * How long a recovery would take: at least the ttl of every session, rounded up to a power of two; 0 before the
     * first. Below level 12 it never falls, and the ttls of leases count too.
     */
    public long longestTtlMillis() {
        return longestTtlMillis;
    }

    /** The voter's latest rejoin after it lost its state, or null. */
    public @Nullable Rejoined rejoined(String voter) {
        return rejoined.get(voter);
    }

    /** The number of entries applied so far. */
    public long entries() {
        return entries;
    }

    /** The registered elements. */
    public Elements elements() {
        return elements;
    }

    /** The key namespaces. Each is also among the {@link #elements}, with only its root. */
    public Keys keys() {
        return keys;
    }

    /** The policies by which elements are pruned. */
    public Policies policies() {
        return policies;
    }

    /** The leases and waiting requests. */
    public Locks locks() {
        return locks;
    }

    /** The sessions. */
    public Sessions sessions() {
        return sessions;
    }

    /** The users, and what they may do. */
    public Access access() {
        return access;
    }

    /** The limits. */
    public Settings settings() {
        return settings;
    }

    /** The feature level at which entries are applied. */
    public int level() {
        return Math.max(foundedLevel, FeatureLevel.FIRST);
    }

    /** Sets the feature level, and converts what the state holds to it. */
    public void setLevel(int level) {
        foundedLevel = level;
        if (level >= FeatureLevel.TWELFTH) {
            sessions.leaveOutTexts();
        }
        if (level >= FeatureLevel.FIFTEENTH) {
            locks.bound();
        }
    }

    /**
     * Refuses a command that needs a higher feature level; otherwise returns null. The refusal is temporary while a
     * recovering cluster does not yet know which level all nodes support. Clients then wait, and can reclaim their
     * claims.
     */
    public @Nullable Refused refuseAbove(Command command) {
        return refuseAbove(command, command.minLevel());
    }

    /** The same for a request, whose own fields may need a higher level than its command. */
    public @Nullable Refused refuseAbove(Request request) {
        return refuseAbove(request.command(), request.minLevel());
    }

    private @Nullable Refused refuseAbove(Command command, int needed) {
        if (needed <= level()) {
            return null;
        }
        boolean isForNow = isRecovering() && !isFounded() && needed >= FeatureLevel.SEMAPHORE_POOLS;
        return isForNow ? recoveringRefusal() : FeatureLevel.refusal(command, needed, level());
    }

    /** Whether the feature level was set, by the leader at bootstrap or by an operator. */
    public boolean isFounded() {
        return foundedLevel != 0;
    }

    /** The estimated memory use in bytes. It is the same on all nodes, however they reached this state. */
    public long bytes() {
        return elements.bytes()
                + policies.bytes()
                + sessions.bytes()
                + locks.bytes()
                + access.bytes()
                + keys.bytes()
                + reclaimed.size() * RECLAIMED_BYTES;
    }

    /** Whether the state has reached its size limit. The histories of keys don't count here, because they give way. */
    public boolean isFull() {
        return bytes() - keys.historyBytes() >= settings.stateBytesMax();
    }

    /** Refuses growth once the state has reached its size limit; null while there is room. */
    public @Nullable Refused refuseGrowth() {
        if (!isFull()) {
            return null;
        }
        return new Refused(
                ErrorCode.RESOURCE_EXHAUSTED,
                "the state uses " + bytes() + " bytes, and the limit is " + settings.stateBytesMax()
                        + " (setting stateBytesMax): delete elements, end sessions, or raise the setting");
    }

    /** When the next deadline is, in cluster time; {@code Long.MAX_VALUE} if there is none. It is not in the future if work is left. */
    public long nextDeadlineMillis() {
        if (!locks.backlog().isEmpty() || sessions.firstOrphan() != null) {
            return timeMillis;
        }
        OrderedMap.Entry<Deadline, Boolean> first = deadlines.first();
        return first == null ? Long.MAX_VALUE : first.key().atMillis();
    }

    /** A client never counts on a lease beyond its session, so from level 12 on the ttl of a lease does not count. */
    public void noteLeaseTtl(long millis) {
        if (level() < FeatureLevel.TWELFTH) {
            noteTtl(millis);
        }
    }

    /** Records the ttl of a session, to track the longest ttl. */
    public void noteTtl(long millis) {
        longestTtlMillis = Math.max(longestTtlMillis, roundedUpTtl(millis));
    }

    public void noteRejoined(String voter, Rejoined where) {
        rejoined = rejoined.put(edit, voter, where);
    }

    public void forgetRejoined(String voter) {
        rejoined = rejoined.remove(edit, voter);
    }

    public void noteReclaimed(LeaseId id, boolean held) {
        reclaimed = reclaimed.put(edit, id, held);
    }

    /** Records activity at a path and, if {@code below}, in its subtree. Only in namespaces with pruning policies. */
    public void noteActivity(String namespace, AbsolutePath path, boolean below) {
        if (!policies.in(namespace).isEmpty()) {
            elements.noteActivity(namespace, path, below, timeMillis);
        }
    }

    /** Records activity at the targets of a lease or waiting request. */
    public void noteActivity(String namespace, List<Target> targets) {
        for (Target target : targets) {
            noteActivity(namespace, target.path(), target.scope() == Scope.PREFIX);
        }
    }

    /** Adds an empty key namespace, whose history begins at {@code oldestRevision}. */
    public void addKeys(String namespace, long oldestRevision, long compactedRevision) {
        keys = keys.with(new KeySpace(namespace, edit, oldestRevision, compactedRevision));
    }

    /** Returns a key namespace that exists, ready to be changed. An instance that was read earlier may be outdated then. */
    public KeySpace editKeys(String namespace) {
        KeySpace space = Objects.requireNonNull(keys.space(namespace));
        KeySpace owned = space.ownedBy(edit);
        if (owned != space) {
            keys = keys.with(owned);
        }
        return owned;
    }

    public void addDeadline(Deadline deadline) {
        deadlines = deadlines.put(edit, deadline, true);
    }

    public void removeDeadline(Deadline deadline) {
        deadlines = deadlines.remove(edit, deadline);
        broken = broken.remove(edit, deadline);
    }

    public boolean isBroken(Deadline deadline) {
        return broken.containsKey(deadline);
    }

    /** Sets aside a deadline that threw an exception, so that it is not retried forever. */
    public void breakDeadline(Deadline deadline) {
        deadlines = deadlines.remove(edit, deadline);
        broken = broken.put(edit, deadline, true);
    }
}
