package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.List;

/**
 * A client's command, with the metadata that makes it take effect only once, even if the client resends it.
 *
 * @param session the session; 0 only if the command needs none, like {@link SessionCommand.Open} or a
 *     {@link ClusterCommand}
 * @param sequence the command's unique number in the session, starting at 1; 0 for commands that are safe to repeat,
 *     whose answers are not stored (heartbeats, and commands without a session)
 * @param mark the lowest sequence that the client has no answer to; the cluster discards the answers below it
 * @param ended the leases and waits whose end the client acknowledges; the cluster discards their records
 * @param owner the owner within the session; empty if the request is its own owner
 * @param command what to do
 * @param after the sequence of an earlier request that must take effect first; 0 for none
 * @param deferredMillis the cluster time of its first attempt, if the leader repeats a deferred request; otherwise 0
 */
@Internal
public record Request(
        long session,
        long sequence,
        long mark,
        List<Long> ended,
        String owner,
        Command command,
        long after,
        long deferredMillis) {
    /** The longest owner label, in characters. */
    public static final int OWNER_MAX = 128;
    /** The maximum number of ended leases and waits that one request may acknowledge. */
    public static final int ENDED_MAX = 10_000;

    public Request {
        Rules.notNegative("session", session);
        Rules.notNegative("sequence", sequence);
        Rules.notNegative("mark", mark);
        Rules.notNegative("after", after);
        Rules.notNegative("deferred_at", deferredMillis);
        if (after != 0 && after >= sequence) {
            throw new IllegalArgumentException("request " + sequence + " must take effect after request " + after
                    + ", but can follow only an earlier one");
        }
        Rules.text("owner", owner, OWNER_MAX);
        Rules.between("number of acknowledged ends", ended.size(), 0, ENDED_MAX);
        ended = ended.isEmpty() ? List.of() : List.copyOf(ended);
        boolean isOfNone = !command.needsSession();
        if (isOfNone != (session == 0)) {
            throw new IllegalArgumentException(
                    isOfNone
                            ? "the request names a session, but its command belongs to none"
                            : "every command but open needs a session");
        }
        boolean repeatable = isOfNone || command instanceof SessionCommand.Heartbeat;
        if (repeatable != (sequence == 0)) {
            throw new IllegalArgumentException(
                    repeatable ? "open and heartbeat have no sequence" : "the command needs a sequence, from 1 up");
        }
        if (command instanceof LeaseCommand.Acquire acquire
                && acquire.targets().get(0).pool() != null) {
            throw new IllegalArgumentException(
                    "the request for " + acquire.targets() + " names a pool; omit it, the cluster selects the pool");
        }
        if (command instanceof LeaseCommand.Cancel cancel) {
            Rules.askedBefore("cancel", cancel.request(), sequence);
        } else if (command instanceof LeaseCommand.Release release) {
            Rules.askedBefore("release", release.lease(), sequence);
        }
    }

    /** A request that follows no other, and was not deferred. */
    public Request(long session, long sequence, long mark, List<Long> ended, String owner, Command command) {
        this(session, sequence, mark, ended, owner, command, 0, 0);
    }

    /** The lowest feature level that knows its fields, apart from the command. */
    public int ownLevel() {
        return after == 0 && deferredMillis == 0 ? FeatureLevel.FIRST : FeatureLevel.SIXTEENTH;
    }

    /** The lowest feature level that allows it. */
    public int minLevel() {
        return Math.max(ownLevel(), command.minLevel());
    }

    /** The request to repeat after a deferral at this cluster time. It keeps the time of the first deferral. */
    public Request deferredAt(long timeMillis) {
        long firstMillis = deferredMillis == 0 ? timeMillis : Math.min(deferredMillis, timeMillis);
        return new Request(session, sequence, mark, ended, owner, command, after, firstMillis);
    }
}
