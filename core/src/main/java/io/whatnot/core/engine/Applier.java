package io.whatnot.core.engine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.cache.CacheHistory;
import io.whatnot.core.engine.ingress.ControlHub;
import io.whatnot.core.engine.ingress.EarlyAnswers;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.engine.leader.Leadership;
import io.whatnot.core.engine.leader.Proposer;
import io.whatnot.core.engine.observe.AuditTrail;
import io.whatnot.core.engine.observe.ObserverFault;
import io.whatnot.core.engine.observe.Observers;
import io.whatnot.core.engine.observe.Observers.Observer;
import io.whatnot.core.engine.observe.QueueLog;
import io.whatnot.core.engine.observe.RecoveryProgress;
import io.whatnot.core.engine.observe.RequestStatistics;
import io.whatnot.core.engine.read.CatchUp;
import io.whatnot.core.engine.read.LastKnownState;
import io.whatnot.core.engine.waits.WaitHistory;
import io.whatnot.core.engine.watch.WatchHub;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.UnsupportedException;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.State;
import io.whatnot.core.state.UnsupportedLevelException;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.time.Scheduler;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the log's entries and snapshots to the state machine, and tells the other parts what has changed. The order
 * matters: watchers and the history of waits hear first, then the callers get their answers, and the reports come last.
 */
final class Applier {
    private final int levelMax;
    private final Scheduler scheduler;
    private final NamespaceStateMachine machine;
    private final Counters counters;
    private final RequestStatistics requests;
    private final AccessGate accessGate;
    private final Leadership leadership;
    private final CatchUp catchUp;
    private final LastKnownState lastKnown;
    private final WaitHistory waits;
    private final ControlHub controlHub;
    private final EarlyAnswers earlyAnswers;
    private final WatchHub watchHub;
    private final CacheHistory caches;
    private final RecoveryProgress recovery;
    private volatile @Nullable KeyService keys;
    private volatile @Nullable QueueLog queueLog;
    private volatile @Nullable AuditTrail auditTrail;
    private volatile Observers observers;
    private volatile long appliedIndex;
    /** See {@link ReplicatedLog.Listener#hideUntil}; 0 if nothing is hidden. */
    private volatile long hiddenUntilEpoch;

    Applier(Parts parts, Scheduler scheduler, RecoveryProgress recovery) {
        this.scheduler = scheduler;
        this.levelMax = parts.levelMax();
        this.machine = parts.machine();
        this.counters = parts.counters();
        this.requests = parts.requests();
        this.accessGate = parts.accessGate();
        this.leadership = parts.leadership();
        this.catchUp = parts.catchUp();
        this.lastKnown = parts.lastKnown();
        this.waits = parts.waits();
        this.controlHub = parts.controlHub();
        this.earlyAnswers = parts.earlyAnswers();
        this.watchHub = parts.watchHub();
        this.caches = parts.caches();
        this.recovery = recovery;
        this.observers = new Observers(counters, ObserverFault.NONE);
    }

    void logQueues(QueueLog to) {
        queueLog = to;
    }

    void audit(AuditTrail to) {
        auditTrail = to;
    }

    void plant(ObserverFault fault) {
        observers = new Observers(counters, fault);
    }

    void serveKeys(KeyService service) {
        keys = service;
    }

    @Nullable
    AuditTrail auditTrail() {
        return auditTrail;
    }

    @Nullable
    KeyService keys() {
        return keys;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    void applied(long index, ByteString entry, ReplicatedLog.@Nullable Context context) {
        long start = scheduler.nanoTime();
        applyAndTell(index, entry, context);
        requests.applying(scheduler.nanoTime() - start);
    }

    private void applyAndTell(long index, ByteString entry, ReplicatedLog.@Nullable Context context) {
        // The leader decoded the requests on receipt. Its entry equals the entry that the other nodes decode.
        Entry decoded = context instanceof Proposer.Batch own ? own.entry() : decode(index, entry);
        Applied applied = machine.apply(decoded);
        appliedIndex = index;
        lastKnown.applied(index);
        State state = machine.state();
        counters.count(Counter.ENTRIES_APPLIED);
        counters.add(Counter.REQUESTS_APPLIED, decoded.requests().size());
        if (hiddenUntilEpoch != 0) {
            if (state.epoch() >= hiddenUntilEpoch) {
                hiddenUntilEpoch = 0;
                skippedTo(index, state);
            }
            return;
        }
        observers.tell(
                Observer.WATCHES, index, applied, () -> watchHub.applied(applied), () -> watchHub.restored(state));
        // Before the answers, so that a client finds its own wait.
        observers.tell(
                Observer.WAITS,
                index,
                applied,
                () -> waits.applied(applied, state, !catchUp.has(0)),
                () -> waits.skippedTo(state, !catchUp.has(0)));
        controlHub.holdReplies();
        if (context instanceof Proposer.Batch batch) {
            observers.tell(
                    Observer.ANSWERS,
                    index,
                    applied,
                    () -> batch.applied(applied.results(), applied.timeMillis()),
                    batch::failed);
        } else {
            Runnable answer = () -> earlyAnswers.applied(decoded.requests(), applied, state);
            observers.tell(Observer.ANSWERS, index, applied, answer, () -> {}); // the leader answers the rest
        }
        // After the answers, which tell the leader that its readers have heard of this entry already.
        observers.tell(
                Observer.CACHES,
                index,
                applied,
                () -> {
                    caches.applied(applied, state);
                    leadership.cachesChanged();
                },
                () -> caches.restored(state));
        observers.tell(
                Observer.PUSHES, index, applied, () -> controlHub.applied(applied), () -> controlHub.restored(state));
        controlHub.sendReplies();
        if (context instanceof Proposer.Batch batch) {
            Runnable count = () -> requests.applied(decoded.requests(), applied, batch.ageNanos());
            observers.tell(Observer.STATISTICS, index, applied, count, () -> {}); // missed counts stay lost
        }
        QueueLog steps = queueLog;
        if (steps != null) {
            observers.tell(
                    Observer.QUEUE_LOG,
                    index,
                    applied,
                    () -> {
                        if (!steps.applied(index, decoded, applied)) {
                            counters.count(Counter.QUEUE_LOG_LEFT_OUT);
                        }
                    },
                    () -> {
                        steps.leaveOut();
                        counters.count(Counter.QUEUE_LOG_LEFT_OUT);
                    });
        }
        AuditTrail trail = auditTrail;
        if (trail != null) {
            observers.tell(
                    Observer.AUDIT,
                    index,
                    applied,
                    () -> {
                        if (!trail.applied(decoded, applied, state.access())) {
                            counters.count(Counter.AUDIT_LEFT_OUT);
                        }
                    },
                    () -> {
                        trail.leaveOut(applied.senders().size());
                        counters.count(Counter.AUDIT_LEFT_OUT);
                    });
        }
        if (!applied.accessChanges().isEmpty()) {
            Runnable tell = () -> accessGate.remember(state);
            observers.tell(Observer.ACCESS, index, applied, tell, tell);
        }
        withKeys(service -> service.executed(decoded.requests(), applied.results()));
        tellOfState(index, applied, state);
    }

    private Entry decode(long index, ByteString entry) {
        try {
            return EntryCodec.decode(entry);
        } catch (UnsupportedException e) {
            throw new UnsupportedLevelException("entry " + index + " is from a newer version: " + e.getMessage()
                    + "; the software of this node supports feature levels up to " + levelMax
                    + ": start the node with a newer version");
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new IllegalStateException(
                    "this node's software can't read entry " + index + " of the log, although the leader accepted it: "
                            + e.getMessage()
                            + "; start this node with the version that the other nodes run",
                    e);
        }
    }

    /** Notifies the observers that need only the current state. */
    private void tellOfState(long index, Applied applied, State state) {
        Runnable reads = () -> catchUp.applied(state);
        Runnable deadlines = () -> leadership.deadlinesAre(state);
        observers.tell(Observer.READS, index, applied, reads, reads);
        KeyService service = keys;
        if (service != null) {
            observers.tell(
                    Observer.KEYS,
                    index,
                    applied,
                    () -> service.applied(state, applied),
                    () -> service.restored(state));
        }
        observers.tell(Observer.DEADLINES, index, applied, deadlines, deadlines);
        observers.tell(Observer.LEADERSHIP, index, applied, leadership::applied, leadership::applied);
        if (catchUp.has(0)) {
            recovery.applied(state);
        }
    }

    void hideUntil(long epoch) {
        if (machine.state().epoch() < epoch) {
            hiddenUntilEpoch = epoch;
            catchUp.undo();
        }
    }

    void restored(long index, State state) {
        machine.restore(state);
        lastKnown.applied(index);
        appliedIndex = index;
        if (hiddenUntilEpoch == 0) {
            skippedTo(index, state);
        }
    }

    /** Tells the observers of a state whose entries they have not seen. */
    private void skippedTo(long index, State state) {
        observers.recover(Observer.WATCHES, index, () -> watchHub.restored(state));
        observers.recover(Observer.WAITS, index, () -> waits.skippedTo(state, !catchUp.has(0)));
        observers.recover(Observer.CACHES, index, () -> caches.restored(state));
        observers.recover(Observer.PUSHES, index, () -> controlHub.restored(state));
        observers.recover(Observer.READS, index, () -> catchUp.applied(state));
        observers.recover(Observer.KEYS, index, () -> withKeys(service -> service.restored(state)));
        observers.recover(Observer.DEADLINES, index, () -> leadership.deadlinesAre(state));
        observers.recover(Observer.LEADERSHIP, index, leadership::applied);
        observers.recover(Observer.ACCESS, index, () -> accessGate.remember(state));
    }

    void withKeys(Consumer<KeyService> action) {
        KeyService service = keys;
        if (service != null) {
            action.accept(service);
        }
    }
}
