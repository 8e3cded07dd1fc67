package io.whatnot.client.internal.session;

import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.connection.RequestSender;
import io.whatnot.client.internal.session.TimeBound.Deadline;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiConsumer;

/** One session as the client knows it: its state, its deadline and the numbers of its commands. Guarded by the client lock. */
public final class ClientSession {
    /** The maximum number of wait and lease endings that one request acknowledges. */
    private static final int ENDS_TOLD_MAX = 64;

    /** The life of a session. It goes through these states in their order, but returns from RECLAIMING to OPEN. */
    public enum State {
        /** It has no id yet. Its commands wait. */
        OPENING,
        OPEN,
        /** The cluster has lost its memory, and the client reports what the session held. Its commands wait. */
        RECLAIMING,
        /** The client has given it up, and sends only the command that closes it. */
        CLOSING,
        ENDED;

        boolean mayBecome(State next) {
            return switch (this) {
                case OPENING -> next == OPEN || next == ENDED;
                case OPEN -> next == RECLAIMING || next == CLOSING || next == ENDED;
                case RECLAIMING -> next != OPENING;
                case CLOSING -> next == ENDED;
                case ENDED -> false;
            };
        }
    }

    final Secret secret;
    final Attachment attachment;
    final TimeBound bound;
    final AsyncReleases releases = new AsyncReleases();

    private State state = State.OPENING;
    private long id;
    /** The epoch in which it was opened, or last reclaimed. */
    private long epoch;
    /** The last known expiry. May be read without the lock. */
    private volatile Deadline deadline = Deadline.NONE;

    private long lastSequence;
    /** The sequence numbers of unanswered requests, in ascending order. */
    private final Set<Long> unanswered = new LinkedHashSet<>();
    /** Endings of waits and leases, which the cluster keeps until this client acknowledges them. */
    private final Set<Long> ends = new LinkedHashSet<>();

    /** The lease requests that have ended, and of which the cluster keeps a tombstone until the mark passes them. */
    private final Queue<Long> tombstones = new PriorityQueue<>();

    /**
     * Creates a session that is not open yet.
     *
     * @param lastSequence its commands are numbered after this
     * @param onAttach receives the answer to each request to attach
     */
    ClientSession(
            ClientContext context,
            RequestSender sender,
            long lastSequence,
            BiConsumer<ClientSession, Result> onAttach) {
        this.secret = new Secret(context.random().nextLong(), context.random().nextLong());
        this.bound = new TimeBound(context.options().drift());
        this.lastSequence = lastSequence;
        this.attachment = new Attachment(sender, secret, result -> onAttach.accept(this, result));
    }

    public State state() {
        return state;
    }

    /** Whether the client still counts on the session. */
    public boolean isLive() {
        return state != State.CLOSING && state != State.ENDED;
    }

    /** Returns the id; 0 while the session is opening. */
    public long id() {
        return id;
    }

    public long epoch() {
        return epoch;
    }

    void become(State next) {
        assert state.mayBecome(next) : "session " + id + " can't go from " + state + " to " + next;
        state = next;
    }

    /** The cluster has opened or reclaimed the session, and has attached it to the connection. */
    void confirmed(long id, long epoch, long deadlineMillis) {
        become(State.OPEN);
        this.id = id;
        this.epoch = epoch;
        this.deadline = new Deadline(deadlineMillis, epoch);
        attachment.done();
    }

    // ---- time

    /** Whether the deadlines in an answer from this epoch count. */
    public boolean isOpenIn(long epoch) {
        return state == State.OPEN && epoch == this.epoch;
    }

    void extend(long deadlineMillis) {
        deadline = deadline.orLater(deadlineMillis, epoch);
    }

    /** Returns the time on the lease clock before which the session can't have expired. Needs no lock. */
    public long aliveUntilNanos() {
        return bound.notReachedBefore(deadline);
    }

    /** Returns the time on the lease clock before which the cluster can't reach the deadline. Needs no lock. */
    public long notReachedBefore(Deadline other) {
        return bound.notReachedBefore(other);
    }

    // ---- numbers

    /** Allocates a sequence number and records it as unanswered. */
    long nextSequence() {
        unanswered.add(++lastSequence);
        return lastSequence;
    }

    long lastSequence() {
        return lastSequence;
    }

    /** Records that the command will not be sent again. */
    void settled(long sequence) {
        unanswered.remove(sequence);
        releases.settled(sequence);
    }

    /** Returns the lowest unanswered sequence number. */
    long mark() {
        return unanswered.isEmpty() ? lastSequence + 1 : unanswered.iterator().next();
    }

    /** Returns how many unacknowledged answers the cluster keeps: those after the lowest unanswered sequence number. */
    long answersKept() {
        return lastSequence + 1 - mark() - unanswered.size();
    }

    /** Records that a wait or a lease has ended; a later command tells the cluster that the client knows. */
    public void acknowledge(long sequence) {
        ends.add(sequence);
        buried(sequence);
    }

    /** Records that the cluster has ended a lease or a wait at the client's request. */
    public void buried(long sequence) {
        dropPassedTombstones();
        if (sequence >= mark()) {
            tombstones.add(sequence);
        }
    }

    /** An upper bound for the endings that count against the session's capacity when the next command is applied. */
    public int endingsKept() {
        dropPassedTombstones();
        return Math.max(0, ends.size() - ENDS_TOLD_MAX) + tombstones.size();
    }

    private void dropPassedTombstones() {
        while (!tombstones.isEmpty() && tombstones.element() < mark()) {
            tombstones.remove();
        }
    }

    List<Long> endsToTell() {
        return ends.isEmpty() ? List.of() : ends.stream().limit(ENDS_TOLD_MAX).toList();
    }

    void told(List<Long> told) {
        told.forEach(ends::remove);
    }
}
