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
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A session as its client knows it. Guarded. */
public final class ClientSession {
    /** How many ends one request tells the cluster that this client knows of. */
    private static final int ENDS_TOLD_MAX = 64;

    public final Secret secret;
    /** 0 until it is open. */
    public long id;
    /** The epoch in which it was opened, or last reclaimed. */
    public long epoch;
    /** While it is being reclaimed in a new epoch: nothing else goes out. */
    public @Nullable Reclaiming reclaiming;
    /** The cluster time it ends at, as far as was heard. May be read without guard. */
    volatile Deadline deadline = Deadline.NONE;
    /** Whether it is of no use any more: it ended, or can't be proven not to have. */
    public boolean over;

    /** Numbers of requests without an answer. */
    public final TreeSet<Long> unanswered = new TreeSet<>();
    /** Ends of waits and leases that the cluster keeps until it hears that this client knows. */
    public final Set<Long> ends = new LinkedHashSet<>();

    public final Map<Long, LeaseTicket> tickets = new HashMap<>();
    public final Map<Long, ClientLease> leases = new HashMap<>();
    int heartbeatsUnderWay;

    /** Requests that are being withdrawn, and whose. */
    private final List<Withdrawal> withdrawals = new ArrayList<>();

    private record Withdrawal(String owner, long sequence) {}

    private long lastSequence;

    ClientSession(Secret secret) {
        this.secret = secret;
    }

    /** Whether what is said of it in that epoch counts: not before it was reclaimed there, nor after. */
    public boolean isOf(long epoch) {
        return reclaiming == null && epoch == this.epoch;
    }

    /** An owner has given up a request, and the cluster is being told. */
    public void withdrawing(String owner, long sequence) {
        withdrawals.add(new Withdrawal(owner, sequence));
    }

    /** The cluster knows that it was given up. */
    public void withdrawn(String owner, long sequence) {
        withdrawals.remove(new Withdrawal(owner, sequence));
    }

    /**
     * Whether a request for a lease has to wait until the cluster knows that an earlier one of its owner was given up. Else it might get there first, and
     * be refused because its owner waits already.
     */
    public boolean mustFollowWithdrawal(PendingCall call) {
        return !withdrawals.isEmpty()
                && call.command instanceof LeaseCommand.Acquire
                && withdrawals.stream()
                        .anyMatch(each -> each.sequence < call.sequence && each.owner.equals(call.owner));
    }

    /** A number for a request, which from now on waits for an answer. */
    long nextSequence() {
        unanswered.add(++lastSequence);
        return lastSequence;
    }

    /** The lowest number without an answer. */
    public long mark() {
        return unanswered.isEmpty() ? lastSequence + 1 : unanswered.first();
    }

    /** How many answers the cluster keeps, as this client has not acknowledged them: those after the lowest number without one. */
    public long answersKept() {
        return lastSequence + 1 - mark() - unanswered.size();
    }

    /** Some ends for a call to tell. */
    public List<Long> endsToTell(PendingCall call) {
        List<Long> told = new ArrayList<>();
        for (Iterator<Long> it = ends.iterator(); it.hasNext() && told.size() < ENDS_TOLD_MAX; ) {
            told.add(it.next());
        }
        call.endsTold = told;
        return told;
    }

    /** A call has its answer, so whatever it told is known. */
    public void answered(PendingCall call) {
        unanswered.remove(call.sequence);
        call.endsTold.forEach(ends::remove);
    }
}
