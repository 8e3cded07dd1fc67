package io.whatnot.node.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.google.protobuf.UnsafeByteOperations;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.state.State;
import io.whatnot.core.state.UnsupportedLevelException;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.jraft.LeadershipReasons;
import io.whatnot.node.raft.jraft.ReceivedSnapshots;
import io.whatnot.node.raft.log.ReplicaStore;
import io.whatnot.node.raft.log.SizedLogStorage;
import io.whatnot.node.raft.log.SnapshotFiles;
import io.whatnot.node.raft.transport.CommitNotices;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The JRaft state machine. Passes committed entries, leadership changes and snapshots to the engine. */
final class LogStateMachine extends StateMachineAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(LogStateMachine.class);

    private final ReplicatedLog.Listener listener;
    private final ReplicaRules rules;
    private final ReplicaStore store;
    private final Runnable afterApplying;
    private final Executor snapshots;
    private final BooleanSupplier snapshotsMaySleep;
    private final FatalError fatal;
    private final ReplicaDigests digests;
    private final int levelMax;
    private final LeaderChanges changes;
    private final CommitNotices notices;
    /** The engine's state had all entries up to this one before JRaft started. */
    private final long appliedBefore;

    private final ReceivedSnapshots received = new ReceivedSnapshots(LOG::warn);
    private final AtomicBoolean snapshotUnderWay = new AtomicBoolean();
    /** Guards leadership notifications. They come from JRaft's thread and from threads that learn member endpoints. */
    private final Object leadership = new Object();

    /** The tasks that failed after the last entry, so that a repeated failure is logged only once. */
    private final Set<String> failing = new HashSet<>();

    private List<String> loggedVoters = List.of();
    private volatile @Nullable String followed;
    private volatile boolean leads;
    private volatile boolean isApplying;
    private volatile boolean isWithinEntry;
    private volatile long appliedIndex;
    private volatile long snapshotIndex;
    private volatile long bytesAfterSnapshot;
    private final AtomicLong snapshotCount = new AtomicLong();
    private volatile long snapshotMillis;

    LogStateMachine(
            ReplicatedLog.Listener listener,
            long appliedBefore,
            ReplicaRules rules,
            ReplicaStore store,
            Runnable afterApplying,
            Executor snapshots,
            BooleanSupplier snapshotsMaySleep,
            FatalError fatal,
            ReplicaDigests digests,
            int levelMax,
            LeaderChanges changes,
            CommitNotices notices) {
        this.listener = listener;
        this.appliedBefore = appliedBefore;
        this.rules = rules;
        this.store = store;
        this.afterApplying = afterApplying;
        this.snapshots = snapshots;
        this.snapshotsMaySleep = snapshotsMaySleep;
        this.fatal = fatal;
        this.digests = digests;
        this.levelMax = levelMax;
        this.changes = changes;
        this.notices = notices;
        this.appliedIndex = appliedBefore;
    }

    /** The closure of an entry that this node appended. JRaft returns it with the entry, or runs it on failure. */
    record Appended(ReplicatedLog.Context context) implements Closure {
        @Override
        public void run(Status status) {
            // Applying the entry reports success. After any failure, the entry may still have been replicated.
            if (!status.isOk()) {
                context.failed();
            }
        }
    }

    @Override
    public void onApply(Iterator entries) {
        isApplying = true;
        try {
            apply(entries);
        } finally {
            isApplying = false;
        }
    }

    /** Whether the state may have a part of an entry. Ask when no entry is being applied. */
    boolean isHalfApplied() {
        return isWithinEntry;
    }

    /** Whether some committed entries are not applied yet. */
    boolean isApplying() {
        return isApplying;
    }

    private void apply(Iterator entries) {
        // If the heap is too full even to report an error, JRaft goes on, and passes the same entries again.
        if (isWithinEntry) {
            fatal.stop("an error, such as a full heap, has interrupted entry " + (appliedIndex + 1) + " of the log");
            entries.setErrorAndRollback(1, new Status(RaftError.ESTATEMACHINE, "an entry is half applied"));
            return;
        }
        while (entries.hasNext() && entries.getIndex() <= Math.max(appliedBefore, appliedIndex)) {
            entries.next();
        }
        while (entries.hasNext()) {
            ReplicatedLog.Context context = entries.done() instanceof Appended appended ? appended.context() : null;
            try {
                isWithinEntry = true;
                listener.applied(entries.getIndex(), UnsafeByteOperations.unsafeWrap(entries.getData()), context);
            } catch (UnsupportedLevelException e) {
                tooOld(e);
                entries.setErrorAndRollback(1, new Status(RaftError.ESTATEMACHINE, "%s", e.getMessage()));
                return;
            } catch (RuntimeException | AssertionError e) {
                LOG.error("entry {} can't be applied", entries.getIndex(), e);
                fatal.stop("it can't apply entry " + entries.getIndex() + " of the log: " + e.getMessage());
                entries.setErrorAndRollback(1, new Status(RaftError.ESTATEMACHINE, "%s", String.valueOf(e)));
                return;
            }
            appliedIndex = entries.getIndex();
            isWithinEntry = false;
            long term = entries.getTerm();
            beside("checking the epoch and this node's votes", () -> rules.changed(listener.image()));
            beside("comparing the digest of the state", () -> digests.applied(appliedIndex, term, listener.image()));
            store.snapshots().applied(appliedIndex, term, listener.image());
            entries.next();
        }
        beside("notifying followers of committed entries", () -> notices.applied(appliedIndex));
        beside("snapshots", afterApplying);
    }

    /**
     * Runs a task that is not part of applying an entry. A failed task is retried after the next entry. An uncaught
     * exception would stop all nodes at the same entry, although their states are correct.
     */
    private void beside(String what, Runnable step) {
        try {
            step.run();
            failing.remove(what);
        } catch (RuntimeException | AssertionError bug) {
            if (failing.add(what)) {
                LOG.error("after entry {}, a task failed: {}; the node continues", appliedIndex, what, bug);
            }
        }
    }

    /** Stops this node because its version is too old. The other nodes continue as if it were down. */
    private void tooOld(UnsupportedLevelException why) {
        LOG.error("this node's version is too old for its cluster: {}", why.getMessage());
        fatal.stop("its version is too old for its cluster: " + why.getMessage());
    }

    /** Called when the members' client endpoints change. The leader's endpoint may have just become known. */
    void members(List<String> clients) {
        listener.members(clients);
        synchronized (leadership) {
            if (followed != null) {
                listener.following(rules.clientEndpoint(followed));
            }
        }
    }

    /** The leader that the engine has been told of, which may be this member; null if there is none. */
    @Nullable
    String leader() {
        return leads ? rules.self() : followed;
    }

    private void follow(@Nullable String leader) {
        synchronized (leadership) {
            leads = false;
            followed = leader;
            listener.following(leader == null ? null : rules.clientEndpoint(leader));
        }
        rules.leaderChanged();
    }

    private void lead(long term, ReplicatedLog.@Nullable Reforming reforming) {
        synchronized (leadership) {
            followed = null;
            listener.leading(term, reforming);
            leads = true;
        }
        rules.leaderChanged();
    }

    @Override
    public void onLeaderStart(long term) {
        ReplicatedLog.Reforming reforming = rules.won(term);
        LOG.info("This node is the leader in term {}.", term);
        adviseIfLeadersChangeOften(term);
        lead(term, reforming);
    }

    /** Where members come and go all the time, only a change that a time-out has caused is worth a line. */
    private void logChange(String text, Status cause) {
        if (rules.areChangesRoutine() && cause.getRaftError() != RaftError.ERAFTTIMEDOUT) {
            LOG.debug("{}", text);
        } else {
            LOG.info("{}", text);
        }
    }

    private void adviseIfLeadersChangeOften(long term) {
        String advice = changes.leaderIn(term, System.nanoTime());
        if (advice != null && rules.whyFenced().isEmpty()) { // leaders that can't renew the record take turns
            LOG.warn(advice);
        }
    }

    @Override
    public void onLeaderStop(Status status) {
        notices.forget();
        logChange("This node is no longer the leader: " + LeadershipReasons.ofLeader(status) + ".", status);
        follow(null);
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        LOG.info("Following {} in term {}.", describe(context.getLeaderId()), context.getTerm());
        adviseIfLeadersChangeOften(context.getTerm());
        follow(context.getLeaderId().toString());
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        String why =
                LeadershipReasons.ofFollower(context.getStatus(), rules.voters().contains(rules.self()));
        logChange("No longer following " + describe(context.getLeaderId()) + ": " + why + ".", context.getStatus());
        follow(null);
    }

    @Override
    public void onConfigurationCommitted(Configuration configuration) {
        List<String> voters = configuration.listPeers().stream()
                .map(PeerId::toString)
                .sorted()
                .toList();
        // JRaft repeats a configuration, and a new member replays the old ones.
        if (!voters.equals(loggedVoters) && voters.equals(rules.configuration().voters())) {
            loggedVoters = voters;
            changes.votersChanged();
            logChange("The voters are " + voters.stream().map(rules::describe).toList() + ".", Status.OK());
        }
    }

    private String describe(PeerId member) {
        return rules.describe(member.toString());
    }

    @Override
    public void onError(RaftException error) {
        LOG.error("this node can't continue", error);
        fatal.stop("its log failed: " + error.getStatus().getErrorMsg());
    }

    // ---- snapshots

    /** JRaft has started, so all further snapshots that it loads come from a leader. */
    void started() {
        received.started();
    }

    /**
     * Takes a snapshot after the given number of entries or bytes, and whenever the log is full. JRaft keeps the
     * entries since the previous snapshot, so the log can still be full afterwards.
     */
    void snapshotIfDue(Node node, SizedLogStorage storage, long entries, long bytes, long bytesMax) {
        boolean due = appliedIndex - snapshotIndex >= entries
                || storage.bytes() - bytesAfterSnapshot >= bytes
                || storage.bytes() >= bytesMax;
        if (due && appliedIndex > snapshotIndex && snapshotUnderWay.compareAndSet(false, true)) {
            long index = appliedIndex;
            long begun = System.nanoTime();
            Closure done = status -> {
                if (status.isOk()) {
                    snapshotMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
                    snapshotIndex = Math.max(snapshotIndex, index);
                    bytesAfterSnapshot = storage.bytes();
                    snapshotCount.incrementAndGet();
                } else {
                    logFailedSnapshot(status);
                }
                snapshotUnderWay.set(false);
            };
            // JRaft adds a task to the queue of the apply thread. If that is full, this thread would wait for itself.
            snapshots.execute(() -> node.snapshot(done));
        }
    }

    static void logFailedSnapshot(Status status) {
        boolean isStopping = status.getRaftError() == RaftError.EPERM || status.getRaftError() == RaftError.EHOSTDOWN;
        if (!isStopping) {
            LOG.warn("the snapshot failed: {}", status.getErrorMsg());
        }
    }

    /** The index of the last entry that was applied or restored from a snapshot. */
    long appliedIndex() {
        return appliedIndex;
    }

    /** The last entry that is in a snapshot. */
    long snapshotIndex() {
        return snapshotIndex;
    }

    /** How many snapshots this node has made since it started. */
    long snapshotCount() {
        return snapshotCount.get();
    }

    /** How long the last snapshot took to make. */
    long snapshotMillis() {
        return snapshotMillis;
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        State state = listener.image();
        snapshots.execute(() -> done.run(save(state, writer)));
    }

    private Status save(State state, SnapshotWriter writer) {
        String of = writer.getPath();
        try {
            store.snapshots().save(state, writer.getCurrentMeta(), writer, snapshotsMaySleep);
            return Status.OK();
        } catch (IOException e) {
            LOG.error("the snapshot can't be written to {}", of, e);
            fatal.stop("a snapshot can't be written to " + of + ": " + e.getMessage()
                    + ". Without snapshots the log would grow without limit. Make the folder writable, or free"
                    + " disk space, and start the node again");
            return new Status(RaftError.EIO, "the snapshot can't be written to %s: %s", of, e.getMessage());
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        String of = reader.getPath();
        try {
            SnapshotMeta meta = reader.load();
            long index = meta.getLastIncludedIndex();
            State state = store.snapshots().load(reader, levelMax);
            if (index <= appliedBefore) {
                snapshotIndex = index;
                return true;
            }
            rules.restoring(SnapshotFiles.voters(meta));
            listener.restored(index, state);
            received.loaded(reader, appliedIndex, index);
            appliedIndex = index;
            snapshotIndex = index;
            rules.changed(state);
            afterApplying.run();
            LOG.info("Restored the state from a snapshot: entry {}, revision {}.", index, state.revision());
            return true;
        } catch (UnsupportedLevelException e) {
            tooOld(e);
            return false;
        } catch (IOException e) {
            LOG.error("the snapshot in {} can't be used", of, e);
            fatal.stop("the snapshot in " + of + " is damaged and was not used (" + e.getMessage() + "). "
                    + store.remedy());
            return false;
        }
    }
}
