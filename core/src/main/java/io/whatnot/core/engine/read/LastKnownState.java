package io.whatnot.core.engine.read;

import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.Settings;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.time.Scheduler;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest state of a node without a leader, for backups and the logins that they need.
 *
 * <p>A node that has caught up since its start uses its applied state. A node that starts with a log on disk and finds no
 * leader can't learn which entries were committed, so it applies none. It replays all of them into a separate state, as
 * a forced quorum would, and drops that state when a leader appears.
 */
public final class LastKnownState {
    private static final Logger LOG = LoggerFactory.getLogger(LastKnownState.class);

    /** An ordinary start finds a leader sooner, and so does not pay for the replay. */
    private static final int ELECTION_TIMEOUTS_BEFORE_REPLAY = 4;

    private final NamespaceStateMachine machine;
    private final ReplicatedLog log;
    private final BooleanSupplier hasCaughtUp;
    private final Scheduler scheduler;
    private final Executor executor;
    private final int levelMax;
    private final long waitMillis;
    private volatile @Nullable State replayed;
    private volatile long appliedIndex;
    private volatile long appliedNanos;
    /** Odd while a leader is known. A replay is valid only if this has not changed since it was scheduled. */
    private volatile long phase;

    /** @param executor runs the replay, which reads the disk */
    public LastKnownState(
            NamespaceStateMachine machine,
            ReplicatedLog log,
            BooleanSupplier hasCaughtUp,
            Scheduler scheduler,
            Executor executor,
            int levelMax,
            long electionTimeoutMillis) {
        this.machine = machine;
        this.log = log;
        this.hasCaughtUp = hasCaughtUp;
        this.scheduler = scheduler;
        this.executor = executor;
        this.levelMax = levelMax;
        this.waitMillis = ELECTION_TIMEOUTS_BEFORE_REPLAY * electionTimeoutMillis;
        this.appliedNanos = scheduler.nanoTime();
    }

    /** Schedules the replay, if this node needs one. */
    public void start() {
        long at = phase;
        if (at % 2 == 0 && !hasCaughtUp.getAsBoolean() && log.hasStoredEntries()) {
            scheduler.schedule(waitMillis, () -> executor.execute(() -> replay(at)));
        }
    }

    /** An entry or a snapshot was applied. */
    public void applied(long index) {
        appliedIndex = index;
        appliedNanos = scheduler.nanoTime();
        if (replayed != null) {
            replayed = null;
        }
    }

    /** This node has found or lost a leader, which may be itself. */
    public synchronized void knowsLeader(boolean knows) {
        if (knows != (phase % 2 == 1)) {
            phase = phase + 1;
            replayed = null;
            start();
        }
    }

    /** Ends a running replay. */
    public void close() {
        knowsLeader(true);
    }

    private void replay(long at) {
        NamespaceStateMachine copy = new NamespaceStateMachine(Settings.DEFAULT, levelMax);
        long from = appliedIndex;
        copy.restore(machine.state());
        try {
            for (var entries = log.storedEntriesAfter(from); phase == at && entries.hasNext(); ) {
                copy.apply(EntryCodec.decode(entries.next()));
            }
        } catch (InvalidProtocolBufferException | RuntimeException e) {
            if (phase == at) {
                LOG.warn("the log on disk can't be replayed, so a backup needs a leader: {}", e.toString());
            }
            return;
        }
        synchronized (this) {
            if (phase == at && appliedIndex == from) {
                replayed = copy.state();
                LOG.info(
                        "There is no leader. Backups can read this node's log, up to revision {}.",
                        copy.state().revision());
            }
        }
    }

    /** The state that was replayed from disk; null if there is none. */
    public @Nullable State replayed() {
        return replayed;
    }

    /** The replayed state if there is one, otherwise the applied state. */
    public State newest() {
        State fromDisk = replayed;
        return fromDisk == null ? machine.state() : fromDisk;
    }

    /** Adds the revision and the age to the status of a node without a leader. */
    public void describe(V1.StatusReply.Builder status) {
        State fromDisk = replayed;
        if (fromDisk != null) {
            status.getLastKnownBuilder().setRevision(fromDisk.revision()).setFromDisk(true);
        } else if (phase % 2 == 0) {
            status.getLastKnownBuilder()
                    .setRevision(hasCaughtUp.getAsBoolean() ? machine.state().revision() : 0)
                    .setAgeMillis(TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime() - appliedNanos));
        }
    }
}
