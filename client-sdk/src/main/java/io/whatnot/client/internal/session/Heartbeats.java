package io.whatnot.client.internal.session;

import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.CallHandler.Answered;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.SessionCommand;
import java.util.concurrent.TimeUnit;

/**
 * Keeps an open session alive with a heartbeat after each third of the time that the cluster has promised, and reports
 * when the client can no longer prove that it is. That happens before the cluster can have expired the session. Guarded
 * by the client lock.
 */
final class Heartbeats {
    /** How often the clocks are checked for jumps, even when no caller reads them. */
    private static final long LOOK_MILLIS = 500;

    private final SessionKeeper keeper;
    private final ClientSession session;
    private final long usualPeriodMillis;
    private final Runnable onUnproven;
    private final RestartableTimer nextBeat;
    private final RestartableTimer nextLook;
    private long periodMillis;
    private int underWay;

    Heartbeats(SessionKeeper keeper, ClientSession session, Runnable onUnproven) {
        this.keeper = keeper;
        this.session = session;
        this.usualPeriodMillis = keeper.context().options().sessionTtlMillis() / 3;
        this.periodMillis = usualPeriodMillis;
        this.onUnproven = onUnproven;
        this.nextBeat = keeper.context().timer(this::beat);
        this.nextLook = keeper.context().timer(this::look);
    }

    void start() {
        nextBeat.start(periodMillis);
        look();
    }

    long periodMillis() {
        return periodMillis;
    }

    /** An answer has confirmed the session. If it promises less than the ttl, the next heartbeat must come sooner. */
    void confirmedBy(Answered answer) {
        periodMillis = usualPeriodMillis;
        if (answer.certainUntilMillis() != 0) {
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(session.aliveUntilNanos() - keeper.leaseNanos());
            periodMillis = Math.min(periodMillis, Math.max(1, leftMillis / 3));
            nextBeat.start(periodMillis);
        }
    }

    void stop() {
        nextBeat.stop();
        nextLook.stop();
    }

    private void beat() {
        nextBeat.start(periodMillis);
        if (underWay == 0) {
            send();
        }
    }

    private void send() {
        underWay++;
        keeper.sendUnnumbered(
                session, new SessionCommand.Heartbeat(), CallHandler.of(this::answered, why -> underWay--));
    }

    /** Sends a heartbeat out of turn. Runs {@code done} under the lock, whatever the outcome. */
    void sendNow(Deadlines deadlines, Runnable done) {
        keeper.sendUnnumbered(
                session,
                new SessionCommand.Heartbeat(),
                deadlines,
                CallHandler.of(
                        answer -> {
                            extendBy(answer);
                            done.run();
                        },
                        why -> done.run()));
    }

    private void answered(Answered answer) {
        underWay--;
        extendBy(answer);
    }

    private void extendBy(Answered answer) {
        if (answer.result() instanceof Result.Alive alive && session.isOpenIn(answer.epoch())) {
            session.extend(answer.certain(alive.deadlineMillis()));
            confirmedBy(answer);
            keeper.sender().leaderIsAt(alive.revision());
        }
    }

    /** Reads the lease clock, which checks for a jump, and compares it with the session's bound. */
    private void look() {
        long leftNanos = session.aliveUntilNanos() - keeper.leaseNanos();
        if (leftNanos <= 0 && keeper.isClockInDoubt()) {
            nextLook.start(SessionKeeper.DOUBT_LOOK_MILLIS);
        } else if (leftNanos <= 0) {
            onUnproven.run();
        } else {
            nextLook.start(Math.min(LOOK_MILLIS, TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1));
        }
    }

    /** A heartbeat from before the jump proves little, so a second one may be in flight, but no more. */
    void clockJumped() {
        look();
        if (session.isLive() && underWay < 2) {
            send();
        }
    }
}
