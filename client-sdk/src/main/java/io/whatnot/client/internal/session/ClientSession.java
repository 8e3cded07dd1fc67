package io.whatnot.client.internal.session;

import io.whatnot.client.internal.connection.PendingCall;
import io.whatnot.client.internal.lease.ClientLease;
import io.whatnot.client.internal.lease.LeaseTicket;
import io.whatnot.client.internal.session.TimeBound.Deadline;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Secret;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The client-side state of a session. Guarded by the client lock. */
public final class ClientSession {
    /** The maximum number of wait and lease endings that one request acknowledges. */
    private static final int ENDS_TOLD_MAX = 64;

    public final Secret secret;
    /** The session id; 0 until the session is open. */
    public long id;
    /** The epoch in which it was opened, or last reclaimed. */
    public long epoch;
    /** The reclaim in progress in a new epoch, or null. The session sends no other commands during a reclaim. */
    public @Nullable Reclaiming reclaiming;
    /** The last known expiry, in cluster time. May be read without the lock. */
    volatile Deadline deadline = Deadline.NONE;
    /** Whether the session is unusable: it has ended, or the client can't prove that it is alive. */
    public boolean over;

    /** The sequence numbers of unanswered requests, in ascending order. */
    public final Set<Long> unanswered = new LinkedHashSet<>();
    /** Endings of waits and leases, which the cluster keeps until this client acknowledges them. */
    public final Set<Long> ends = new LinkedHashSet<>();

    public final Map<Long, LeaseTicket> tickets = new HashMap<>();
    public final Map<Long, ClientLease> leases = new HashMap<>();
    int heartbeatsUnderWay;

    /** Requests that are being withdrawn, with their owners. */
    private final List<Withdrawal> withdrawals = new ArrayList<>();

    private record Withdrawal(String owner, long sequence) {}

    private long lastSequence;

    ClientSession(Secret secret) {
        this.secret = secret;
    }

    /** Whether answers from the epoch apply: it is the session's current epoch, and no reclaim is in progress. */
    public boolean isOf(long epoch) {
        return reclaiming == null && epoch == this.epoch;
    }

    /** Records that the cancellation of an owner's request is pending. */
    public void withdrawing(String owner, long sequence) {
        withdrawals.add(new Withdrawal(owner, sequence));
    }

    /** Records that the cancellation has finished. */
    public void withdrawn(String owner, long sequence) {
        withdrawals.remove(new Withdrawal(owner, sequence));
    }

    /**
     * Whether a lease request must wait until its owner's earlier request is cancelled. Otherwise it could overtake the
     * cancellation, and be refused because the owner is already waiting.
     */
    public boolean mustFollowWithdrawal(PendingCall call) {
        return !withdrawals.isEmpty()
                && call.command instanceof LeaseCommand.Acquire
                && withdrawals.stream()
                        .anyMatch(each -> each.sequence < call.sequence && each.owner.equals(call.owner));
    }

    /** Allocates a sequence number and records it as unanswered. */
    long nextSequence() {
        unanswered.add(++lastSequence);
        return lastSequence;
    }

    /** Returns the lowest unanswered sequence number. */
    public long mark() {
        return unanswered.isEmpty() ? lastSequence + 1 : unanswered.iterator().next();
    }

    /** Returns how many unacknowledged answers the cluster keeps: those after the lowest unanswered sequence number. */
    public long answersKept() {
        return lastSequence + 1 - mark() - unanswered.size();
    }

    /** Selects the wait and lease endings that the call acknowledges. */
    public List<Long> endsToTell(PendingCall call) {
        List<Long> told = new ArrayList<>();
        for (Iterator<Long> it = ends.iterator(); it.hasNext() && told.size() < ENDS_TOLD_MAX; ) {
            told.add(it.next());
        }
        call.endsTold = told;
        return told;
    }

    /** Records that a call was answered, which means that the cluster has received its acknowledgements. */
    public void answered(PendingCall call) {
        unanswered.remove(call.sequence);
        call.endsTold.forEach(ends::remove);
    }
}
