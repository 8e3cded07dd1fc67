package io.whatnot.client.internal.connection;

import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.ClientLock.DeferredActions;
import io.whatnot.client.internal.session.ClientSession;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Tracing;
import io.whatnot.core.protocol.QueryCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.Scheduler.Timer;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A call until it is answered for good: what it is, whom it is for, and what has been tried so far. Calls compare by the order in
 * which they were made.
 */
public final class PendingCall implements Comparable<PendingCall> {
    /** Never given up. */
    public static final long NO_DEADLINE = Long.MAX_VALUE;

    /** Who waits for the answer; told while the guard is held. */
    public interface Handler {
        /** The answer, for good: nothing that a retry could change. */
        void answered(Answered answer, DeferredActions deferred);

        /** The session it was for had ended before it was carried out, so it is asked again, in the next one. */
        default void moved(PendingCall now) {}

        /** No answer came in time, or none can come any more. If it is unknown what became of it, an answer may yet. */
        void failed(WhatnotException why, DeferredActions deferred);
    }

    /**
     * An answer.
     *
     * @param result the result
     * @param epoch the epoch in which it was given: what deadlines in it are to be compared with
     */
    public record Answered(Result result, long epoch) {}

    // Of a command: itself, its session and its number there, and its owner. Of a read: itself.
    public final @Nullable Command command;
    public final @Nullable ClientSession session;
    public final long sequence;
    public final String owner;
    final V1.@Nullable Read read;

    public final Handler handler;
    public final long deadlineNanos;
    /** From then on it is given up when no node can be reached that knows a leader. */
    public long unreachedDeadlineNanos = NO_DEADLINE;
    /** From then on it is given up when it is refused because there are too many requests. */
    public long limitedDeadlineNanos = NO_DEADLINE;
    /** Whether it makes no sense in another session, or nobody wants it there. */
    public boolean bound;

    /** How many calls of this client were made before it; set when it is submitted. */
    long order;

    Tracing.Span span = Tracing.Span.NONE;

    /** Its number on its connection; 0 while it is not under way. */
    long callId;

    @Nullable
    ControlConnection connection;

    long sentNanos;
    /** The same by the clock that leases are believed in by. */
    long sentLeaseNanos;

    int attempts;
    /** What sends it again after a while; null if nothing does. */
    @Nullable
    Timer retry;
    /** Whether some attempt may have reached the log without our being told what became of it. */
    boolean maybeProposed;
    /** Whether its handler was told that it failed. */
    public boolean givenUp;
    /** Whether the last that was heard of it is that the cluster recovers. */
    boolean recovering;
    /** The refusal, if the last that was heard of it is that there are too many requests for now. */
    @Nullable
    Refused limited;
    /** The ends it has told the cluster that this client knows of. */
    public List<Long> endsTold = List.of();

    public PendingCall(
            @Nullable ClientSession session,
            long sequence,
            String owner,
            Command command,
            boolean bound,
            long deadlineNanos,
            Handler handler) {
        this.command = command;
        this.session = session;
        this.sequence = sequence;
        this.owner = owner;
        this.read = null;
        this.bound = bound;
        this.deadlineNanos = deadlineNanos;
        this.handler = handler;
    }

    public PendingCall(V1.Read read, long deadlineNanos, Handler handler) {
        this.command = null;
        this.session = null;
        this.sequence = 0;
        this.owner = "";
        this.read = read;
        this.bound = false;
        this.deadlineNanos = deadlineNanos;
        this.handler = handler;
    }

    /** Whether it goes before others, however many those are: the session hangs on it. */
    boolean isUrgent() {
        return command instanceof SessionCommand;
    }

    @Override
    public int compareTo(PendingCall other) {
        return Long.compare(order, other.order);
    }

    /** Its kind, for traces: that of the command, or of the read. */
    String kind() {
        return command != null
                ? Command.nameOf(command.getClass())
                : Objects.requireNonNull(read).getQueryCase().name().toLowerCase(Locale.ROOT);
    }

    /** What it asks for, as in "could not put /a in shop". */
    @Override
    public String toString() {
        return command != null
                ? RequestText.of(command)
                : RequestText.of(QueryCodec.decode(Objects.requireNonNull(read)));
    }
}
