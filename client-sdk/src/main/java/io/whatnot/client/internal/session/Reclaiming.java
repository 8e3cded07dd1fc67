package io.whatnot.client.internal.session;

import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientOptions;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.CallHandler.Answered;
import io.whatnot.client.internal.connection.PendingCall;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.SessionCommand.Held;
import io.whatnot.core.model.Target;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reclaims a session's leases in a new epoch, in parts, until the cluster answers or the session expires. Until then,
 * the session and its leases keep their time bounds from the previous epoch. Guarded by the client lock.
 */
final class Reclaiming implements CallHandler {
    /** The maximum number of leases per part. The byte limit below is approximate. */
    private static final int LEASES_MAX = 500;

    private static final int BYTES_MAX = 256 << 10;
    private static final int TARGET_BYTES = 20;
    private static final int LEASE_BYTES = 60;

    final long epoch;

    private final SessionKeeper keeper;
    private final ClientSession session;
    private final SessionListener leases;
    private final Consumer<Answered> onEnd;
    private final List<Long> outstanding;
    private final long mark;
    private final Deque<List<Held>> parts = new ArrayDeque<>();
    private @Nullable PendingCall call;

    /**
     * Prepares the parts without sending them.
     *
     * @param onEnd receives the answer to the last part, or the first refusal
     */
    Reclaiming(
            SessionKeeper keeper, ClientSession session, long epoch, SessionListener leases, Consumer<Answered> onEnd) {
        this.keeper = keeper;
        this.session = session;
        this.epoch = epoch;
        this.leases = leases;
        this.onEnd = onEnd;
        // A session has no capacity for more. The cluster withdraws a request that is left out, and the client asks
        // again.
        this.outstanding = leases.outstanding().stream()
                .limit(SessionCommand.Reclaim.HELD_MAX)
                .toList();
        this.mark = session.mark();
        List<Held> part = new ArrayList<>();
        int bytes = 0;
        for (Held held : leases.held()) {
            int more = bytes(held);
            if (part.size() >= LEASES_MAX || bytes + more > BYTES_MAX) {
                parts.add(part);
                part = new ArrayList<>();
                bytes = 0;
            }
            part.add(held);
            bytes += more;
        }
        parts.add(part);
    }

    private static int bytes(Held held) {
        int bytes = LEASE_BYTES + held.owner().length() + held.lease().label().length();
        for (Target target : held.lease().targets()) {
            AbsolutePath pool = target.pool();
            bytes += TARGET_BYTES
                    + target.path().toString().length()
                    + (pool == null ? 0 : pool.toString().length());
        }
        return bytes;
    }

    /** Sends the next part. */
    void send() {
        ClientOptions options = keeper.context().options();
        List<Held> part = parts.remove();
        SessionCommand.Reclaim reclaim = new SessionCommand.Reclaim(
                session.secret,
                session.id(),
                epoch,
                options.sessionTtlMillis(),
                options.name(),
                mark,
                part,
                outstanding,
                !parts.isEmpty());
        call = keeper.sendUnnumbered(session, reclaim, this);
    }

    void stop() {
        if (call != null) {
            keeper.sender().cancel(call);
        }
    }

    @Override
    public void answered(Answered answer) {
        if (answer.result() instanceof Result.Reclaimed reclaimed) {
            reclaimed.leases().forEach(lease -> leases.reclaimed(lease, epoch));
            if (!parts.isEmpty()) {
                send();
                return;
            }
        }
        onEnd.accept(answer);
    }

    @Override
    public void failed(WhatnotException why) {
        onEnd.accept(new Answered(new Refused(why.code(), why.explanation()), epoch, 0, false));
    }
}
