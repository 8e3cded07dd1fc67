package io.whatnot.client.internal.session;

import io.whatnot.client.internal.base.Backoff;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a request that only cached leases have kept from success. The refusal has recalled them, so their holders are about to
 * release them, or to report that they are in use. Guarded by the client lock.
 */
public final class Repeats {
    /** A holder usually responds within a round trip, so the first repeats don't pause. */
    private static final int WITHOUT_PAUSE = 3;

    private static final Backoff PAUSES = new Backoff(2, 200);
    /** RESOURCE_EXHAUSTED has other causes too, which no repeat mends. */
    private static final int FOR_ROOM_MAX = 8;

    private final ClientContext context;
    private final SessionKeeper keeper;
    private final Uses uses;
    private final long deadlineNanos;
    private final RestartableTimer pause;
    private final Runnable again;

    private @Nullable LeaseId lastBlocker;
    private int inVain;
    private int forRoom;

    /** @param again sends the request with a new sequence number, unless the deadline has passed */
    public Repeats(SessionKeeper keeper, Uses uses, long deadlineNanos, Runnable again) {
        this.context = keeper.context();
        this.keeper = keeper;
        this.uses = uses;
        this.deadlineNanos = deadlineNanos;
        this.again = again;
        this.pause = context.timer(this::resume);
    }

    /** Repeats the request if the refusal may pass. Returns false if the refusal is final. */
    public boolean after(Refused refused) {
        if (refused.code() == ErrorCode.RESOURCE_EXHAUSTED) {
            return ++forRoom <= FOR_ROOM_MAX && uses.makeRoom() && repeat();
        }
        if (!LeaseCommand.mayPassAfterRecall(refused)) {
            return false;
        }
        LeaseId first = ((Detail.Blocked) refused.detail()).blockers().get(0).id();
        if (!first.equals(lastBlocker)) { // the last recall has worked
            lastBlocker = first;
            inVain = 0;
        }
        return repeat();
    }

    /** Repeats the request. Returns false if its time is over. */
    public boolean repeat() {
        if (deadlineNanos - context.nanoTime() <= 0) {
            return false;
        }
        if (++inVain <= WITHOUT_PAUSE) {
            again.run();
        } else {
            keeper.paused.add(this);
            pause.start(PAUSES.millis(inVain - WITHOUT_PAUSE, context.random()));
        }
        return true;
    }

    /** Ends a pause without a repeat. */
    public void stop() {
        pause.stop();
        keeper.paused.remove(this);
    }

    /** Ends a pause with a repeat. */
    void resume() {
        stop();
        again.run();
    }
}
