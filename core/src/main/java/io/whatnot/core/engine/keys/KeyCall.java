package io.whatnot.core.engine.keys;

import static io.whatnot.core.engine.keys.KeyService.NO_LEADER;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.time.Scheduler;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call of {@link KeyService}, from its arrival over any number of attempts without effect to its one answer. */
abstract class KeyCall extends CallDeadlines.Call implements Answer.Sink {
    private static final long AGAIN_MILLIS_MIN = 10;
    private static final long AGAIN_MILLIS_MAX = 200;

    /** What the calls of a service have in common. */
    record Shared(
            KeyService.Node node,
            NamespaceKeeper keeper,
            ToldRevision told,
            CallDeadlines deadlines,
            Scheduler scheduler) {}

    private final Shared shared;
    private final KeyCaller caller;
    private final Consumer<Result> answer;
    private long againMillis = AGAIN_MILLIS_MIN;
    /** Why the call waits for its next attempt; null while an attempt is under way. */
    private @Nullable Refused waitsBecause;
    /** Null until cached leases block an attempt. */
    private @Nullable RecallPauses recalls;

    KeyCall(Shared shared, KeyCaller caller, Consumer<Result> answer) {
        this.shared = shared;
        this.caller = caller;
        this.answer = answer;
    }

    /** Makes an attempt, which is answered to this sink. */
    abstract void send();

    /** An attempt was answered, or the call's time is over. */
    void attemptEnded() {}

    final void begin() {
        shared.deadlines.begin(this);
        if (caller.needsLeader() && !knowsLeader()) {
            end(NO_LEADER);
        } else {
            send();
        }
    }

    private boolean knowsLeader() {
        return !shared.node.leader().isEmpty();
    }

    @Override
    public final boolean isWanted() {
        return isOpen();
    }

    @Override
    public final void answer(Answer answered) {
        try {
            if (answered.result() instanceof Refused refused) {
                refused(refused, answered.notProposed());
            } else {
                if (answered.result() instanceof Result.Keyed keyed) {
                    shared.told.note(keyed.revision());
                }
                end(answered.result());
            }
        } finally {
            attemptEnded();
        }
    }

    private void refused(Refused refused, boolean hadNoEffect) {
        ErrorCode code = refused.code();
        if (code == ErrorCode.UNAVAILABLE || code == ErrorCode.RATE_LIMITED) {
            if (!hadNoEffect) {
                end(new Refused(ErrorCode.TIMEOUT, refused.message()));
            } else if (knowsLeader()) {
                sendLater(refused);
            } else if (caller.needsLeader()) {
                end(NO_LEADER);
            } else {
                sendLater(NO_LEADER);
            }
        } else if (code == ErrorCode.NO_SUCH_NAMESPACE || (code == ErrorCode.UNSUPPORTED && hadNoEffect)) {
            // A new cluster gets its feature level, and then the namespace, only after its first election.
            Refused obstacle = shared.keeper.obstacle();
            if (obstacle != null) {
                end(obstacle);
            } else {
                sendLater(shared.keeper.whyMissing());
            }
        } else if (!LeaseCommand.mayPassAfterRecall(refused) || !sendAfterRecall(refused)) {
            end(refused);
        }
    }

    /** Returns false if the holders have had their time. */
    private synchronized boolean sendAfterRecall(Refused why) {
        long nowNanos = shared.scheduler.nanoTime();
        if (recalls == null) {
            recalls = new RecallPauses(nowNanos);
        }
        if (recalls.isOver(nowNanos)) {
            return false;
        }
        sendAfter(recalls.millisAfter(why), why);
        return true;
    }

    private synchronized void sendLater(Refused why) {
        sendAfter(againMillis, why);
        againMillis = Math.min(2 * againMillis, AGAIN_MILLIS_MAX);
    }

    private synchronized void sendAfter(long millis, Refused why) {
        waitsBecause = why;
        shared.scheduler.schedule(millis, () -> {
            if (!caller.waits().getAsBoolean()) {
                end(why);
            } else if (mayTryAgain()) {
                send();
            }
        });
    }

    /** Shares a lock with {@link #timedOut}: a write must not be sent after its client was told that it had no effect. */
    private synchronized boolean mayTryAgain() {
        if (!isOpen()) {
            return false;
        }
        waitsBecause = null;
        return true;
    }

    @Override
    final void timedOut() {
        attemptEnded();
        Refused why;
        synchronized (this) {
            why = waitsBecause;
        }
        answer.accept(
                why != null
                        ? why
                        : new Refused(ErrorCode.TIMEOUT, "no answer within " + KeyService.CALL_MILLIS_MAX + " ms"));
    }

    private void end(Result result) {
        if (shared.deadlines.end(this)) {
            answer.accept(result);
        }
    }
}
