package io.whatnot.client.internal.session;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends a command, and again while only cached leases are in its way. Guarded by the client lock. */
final class RepeatedCommand implements CallHandler {
    private final SessionKeeper keeper;
    private final Uses uses;
    private final String owner;
    private final Command command;
    private final NamedLeases leases;
    private final Deadlines deadlines;
    private final CallHandler handler;

    /** Null while no attempt is under way. */
    private Uses.@Nullable Attempt attempt;

    private PendingWrites.@Nullable Write write;
    /** Null until the first refusal. */
    private @Nullable Repeats repeats;

    RepeatedCommand(
            SessionKeeper keeper,
            Uses uses,
            String owner,
            Command command,
            NamedLeases leases,
            Deadlines deadlines,
            CallHandler handler) {
        this.keeper = keeper;
        this.uses = uses;
        this.owner = owner;
        this.command = command;
        this.leases = leases;
        this.deadlines = deadlines;
        this.handler = handler;
    }

    /** Sends the command; if it names leases, only in their session. */
    void send() {
        if (keeper.writes.putBehindRelease(namedOrCompared(), this::send)) {
            return;
        }
        ClientSession session = keeper.current();
        Uses.Attempt next;
        try {
            leases.ids().forEach(lease -> requireOf(session, lease));
            next = uses.begin(owner, command, leases);
        } catch (WhatnotException refused) {
            handler.failed(refused);
            return;
        }
        attempt = next;
        write = keeper.writes.add(next.owner(), leases.ids());
        if (leases.ids().isEmpty()) {
            keeper.send(next.owner(), next.command(), deadlines, this);
        } else {
            keeper.sendIn(Objects.requireNonNull(session), next.owner(), next.command(), deadlines, this);
        }
    }

    private List<LeaseId> namedOrCompared() {
        if (!(command instanceof Transaction transaction)) {
            return leases.ids();
        }
        List<LeaseId> all = new ArrayList<>(leases.ids());
        for (Transaction.Compare compare : transaction.compares()) {
            if (compare instanceof Transaction.Compare.Held held) {
                all.add(held.lease());
            }
        }
        return all;
    }

    /** A server would say the same. */
    private static void requireOf(@Nullable ClientSession session, LeaseId lease) {
        if (session == null || session.id() != lease.session()) {
            throw new WhatnotException(
                    ErrorCode.STALE_TOKEN,
                    Outcome.NOT_APPLIED,
                    "lease " + lease + " does not belong to this client's session"
                            + (session == null ? "" : " " + session.id())
                            + ": it belongs to another client, or its session has ended");
        }
    }

    @Override
    public void answered(Answered answer) {
        Uses.Attempt answered = takeAttempt();
        boolean isRepeated = answered != null
                && answer.result() instanceof Refused refused
                && (answered.revealIfOwn(refused)
                        ? repeats().repeat()
                        : repeats().after(refused));
        if (answered != null) {
            answered.end(false);
        }
        if (!isRepeated) {
            handler.answered(answer);
        }
    }

    @Override
    public void failed(WhatnotException why) {
        Uses.Attempt failed = takeAttempt();
        if (failed != null) {
            failed.end(why.outcome() == Outcome.UNKNOWN);
        }
        handler.failed(why);
    }

    private Uses.@Nullable Attempt takeAttempt() {
        Uses.Attempt ended = attempt;
        attempt = null;
        PendingWrites.Write pending = write;
        write = null;
        if (pending != null) {
            pending.ended();
        }
        return ended;
    }

    private Repeats repeats() {
        if (repeats == null) {
            repeats = new Repeats(keeper, uses, deadlines.nanos(), this::send);
        }
        return repeats;
    }
}
