package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.core.time.Scheduler;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps the {@linkplain State#longestTtlMillis longest ttl} of the state on this node's disk, where it outlives a loss
 * of memory. The disk follows only a state that is known to be current. A node that catches up passes through old
 * states, which lack sessions that clients count on, and have others that ended long ago.
 */
public final class StoredTtl {
    private static final long AGAIN_MILLIS = 1_000;

    private final NamespaceStateMachine machine;
    private final ReplicatedLog log;
    private final Scheduler scheduler;

    /** The disk has at least this, also when all writes that are under way have ended. */
    private volatile long stored;
    /** Counts the falls. A write from before the latest fall proves nothing. */
    private long falls;

    private final AtomicBoolean following = new AtomicBoolean();

    public StoredTtl(NamespaceStateMachine machine, ReplicatedLog log, Scheduler scheduler) {
        this.machine = machine;
        this.log = log;
        this.scheduler = scheduler;
    }

    /** Called after an entry was applied or a snapshot was restored. */
    public void applied() {
        long wanted = machine.state().longestTtlMillis();
        if ((wanted != stored || wanted != log.storedTtlMillis()) && following.compareAndSet(false, true)) {
            scheduler.schedule(0, this::followWhenCurrent);
        }
    }

    /** Runs an action once the disk covers the sessions of the present state: at once, or on another thread. */
    public void whenStored(Runnable then) {
        long wanted;
        long fallsBefore;
        boolean isStored;
        synchronized (this) {
            wanted = machine.state().longestTtlMillis();
            fallsBefore = falls;
            isStored = wanted <= stored;
        }
        if (isStored) {
            then.run();
        } else {
            log.raiseStoredTtl(wanted, () -> raised(wanted, fallsBefore, then));
        }
    }

    private void raised(long millis, long fallsBefore, Runnable then) {
        synchronized (this) {
            if (falls == fallsBefore) {
                stored = Math.max(stored, millis);
            }
        }
        whenStored(then);
    }

    /** The revision up to which the disk covers all sessions for as long as they live; 0 if that is not certain. */
    public synchronized long coveredRevision() {
        State state = machine.state();
        return !state.isRecovering() && state.longestTtlMillis() <= stored ? state.revision() : 0;
    }

    /** How long a recovery would last, as far as this node knows. */
    public long recoveryBoundMillis() {
        State state = machine.state();
        return log.recordKeeper() == null
                ? Math.max(state.longestTtlMillis(), log.storedTtlMillis())
                : Math.max(TtlBounds.USUAL_MILLIS, TtlBounds.of(state).sharedMillis());
    }

    private void followWhenCurrent() {
        log.readIndex(new ReplicatedLog.ReadIndexCallback() {
            @Override
            public void caughtUp() {
                follow();
            }

            @Override
            public void failed(String why) {
                scheduler.schedule(AGAIN_MILLIS, StoredTtl.this::followWhenCurrent);
            }
        });
    }

    private synchronized void follow() {
        long wanted = machine.state().longestTtlMillis();
        falls++;
        stored = Math.min(stored, wanted);
        log.lowerStoredTtl(wanted, () -> whenStored(this::followed));
    }

    private void followed() {
        following.set(false);
        applied(); // the state may have changed meanwhile
    }
}
