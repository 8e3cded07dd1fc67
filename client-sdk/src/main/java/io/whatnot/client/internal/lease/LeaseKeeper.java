package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LossReason;
import io.whatnot.client.Recovered;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.connection.ClusterView;
import io.whatnot.client.internal.session.ClientSession;
import io.whatnot.client.internal.session.SessionKeeper;
import io.whatnot.client.internal.session.SessionListener;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.wire.Wire;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/** The leases of the client's current session, and its requests for leases. Guarded by the client lock. */
public final class LeaseKeeper {
    private final Logger log;
    private final ClientContext context;
    private final SessionKeeper sessions;
    private final OwnerState.All owners;
    private final LeaseCache cache;
    private final SessionCapacity capacity;
    private final PendingCancels cancels = new PendingCancels();

    // Both by their sequence number.
    private final Map<Long, LeaseTicket> tickets = new HashMap<>();
    private final Map<Long, ClientLease> leases = new HashMap<>();
    /** The leases that a loss of the cluster's memory has cost, until the application is told. */
    private final List<LeaseContext> forgotten = new ArrayList<>();

    public LeaseKeeper(
            ClientContext context,
            Wire wire,
            ClusterView view,
            InstantSource wallClock,
            OwnerState.All owners,
            LeaseCache cache) {
        this.log = context.logger(LeaseKeeper.class);
        this.context = context;
        this.sessions = new SessionKeeper(context, wire, view, wallClock, new SessionEvents());
        this.owners = owners;
        this.cache = cache;
        this.capacity = new SessionCapacity(sessions, owners, cache.uses());
    }

    public ClientContext context() {
        return context;
    }

    /** Returns the layer below. */
    public SessionKeeper sessions() {
        return sessions;
    }

    public LeaseCache cache() {
        return cache;
    }

    OwnerState.All owners() {
        return owners;
    }

    /** Whether the cluster may have a waiting request of this owner. */
    boolean mayBeWaiting(String label) {
        OwnerState owner = owners.find(label);
        return (owner != null && owner.isAsking()) || cancels.hasAnyOf(label);
    }

    /** What the application has got for the leases. It knows nothing of idle cached ones. */
    private static List<LeaseContext> shown(Collection<ClientLease> some) {
        return some.stream()
                .flatMap(lease -> lease.observer().shown(lease).stream())
                .toList();
    }

    void add(long sequence, LeaseTicket ticket) {
        tickets.put(sequence, ticket);
    }

    void remove(long sequence, LeaseTicket ticket) {
        tickets.remove(sequence, ticket);
    }

    void add(ClientLease lease) {
        leases.put(lease.sequence(), lease);
    }

    void remove(ClientLease lease) {
        leases.remove(lease.sequence(), lease);
    }

    SessionCapacity capacity() {
        return capacity;
    }

    PendingCancels cancels() {
        return cancels;
    }

    private final class SessionEvents implements SessionListener {
        @Override
        public void attached() {
            List.copyOf(tickets.values()).forEach(LeaseTicket::askAgain);
        }

        @Override
        public void pushed(ClientSession session, long sequence, Result result) {
            LeaseTicket ticket = tickets.get(sequence);
            if (ticket != null) {
                ticket.pushed(result);
            } else if (result instanceof Refused refused) {
                session.acknowledge(sequence);
                ClientLease lease = leases.get(sequence);
                if (lease != null) {
                    lease.ended(Errors.reason(refused));
                }
            } else if (result instanceof Result.Granted granted) {
                ClientLease lease = leases.get(sequence);
                if (lease != null && granted.caching() == Caching.RECALLED) {
                    lease.observer().recalled();
                } else if (lease != null && granted.release() == ReleaseMode.RECALLED) {
                    lease.confirm();
                } else if (granted.release() == ReleaseMode.RECALLED) {
                    sessions.releases().answerRecall(session, sequence);
                }
            }
        }

        @Override
        public void clockJumped() {
            List.copyOf(leases.values()).forEach(ClientLease::watchTtl);
        }

        @Override
        public void reclaiming() {
            List.copyOf(leases.values()).forEach(ClientLease::prepareReclaim);
            cache.giveUpCaching();
        }

        @Override
        public List<SessionCommand.Held> held() {
            return leases.values().stream().map(ClientLease::held).toList();
        }

        @Override
        public List<Long> outstanding() {
            return tickets.keySet().stream().sorted().toList();
        }

        @Override
        public void reclaimed(Result.ReclaimedLease answer, long epoch) {
            ClientLease lease = leases.get(answer.sequence());
            if (lease == null) {
                return; // it was released or lost meanwhile
            }
            if (answer.held()) {
                lease.extend(answer.deadlineMillis(), epoch);
            } else {
                forgotten.addAll(shown(List.of(lease)));
                lease.ended(LossReason.MEMORY_LOST);
            }
        }

        @Override
        public void recovered(long epoch) {
            Recovered recovered = new Recovered(epoch, shown(leases.values()), forgotten);
            forgotten.clear();
            String leasesNow = recovered.kept().isEmpty() && recovered.lost().isEmpty()
                    ? "had no leases by then"
                    : "kept " + recovered.kept().size() + " leases and lost "
                            + recovered.lost().size();
            if (epoch > 0) { // a new cluster is in the log already
                log.warn(
                        "the cluster began epoch {}, because it lost its state or its tokens were raised; this client {}",
                        epoch,
                        leasesNow);
            }
            context.notifyUser(
                    log, "for recoveries", () -> context.options().onRecovered().accept(recovered));
        }

        @Override
        public void ended(LossReason reason, ErrorCode code, String why, boolean withMemory) {
            if (withMemory) {
                forgotten.addAll(shown(leases.values()));
            }
            // First, because a request that has waited for a lost lease asks in the next session, with the same
            // numbers.
            List<LeaseTicket> asked = List.copyOf(tickets.values());
            tickets.clear();
            List.copyOf(leases.values()).forEach(lease -> lease.ended(reason));
            asked.forEach(ticket -> ticket.sessionEnded(code, why));
            cache.sessionEnded();
        }
    }
}
