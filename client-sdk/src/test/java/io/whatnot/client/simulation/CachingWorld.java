package io.whatnot.client.simulation;

import io.whatnot.client.internal.base.IdleLimits;
import io.whatnot.client.simulation.Tally.Seen;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.testing.simulation.Commit;
import io.whatnot.core.testing.simulation.SimulatedCluster;
import io.whatnot.core.testing.simulation.Simulation;
import io.whatnot.core.testing.simulation.Violations;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** What the clients of the caching world share: the cluster, the checkers, and the knowledge whether the time is quiet. */
final class CachingWorld {
    static final long MILLI = 1_000_000;
    static final String NAMESPACE = "n";
    static final double DRIFT = 0.004;
    static final long TTL_MILLIS_MAX = 3_000;
    private static final List<String> PATHS = List.of("/a", "/b", "/c", "/a/x", "/a/y", "/d", "/b/x", "/e");
    /** So long after a fault, dead clients have lost their sessions, and the others are connected again. */
    private static final long SETTLES_NANOS = (TTL_MILLIS_MAX + 1_500) * MILLI;

    /** The longest pause between two attempts to pay a debt, and time for one. */
    private static final long PAYS_NANOS = 1_500 * MILLI;

    final Simulation simulation;
    final Violations violations;
    final Tally tally = new Tally();
    final ExclusionChecker exclusion = new ExclusionChecker(this);
    final ProgressChecker progress = new ProgressChecker(this);
    final RefusalChecker refusals = new RefusalChecker(this);
    final CloseChecker closes = new CloseChecker(this);
    final StalenessChecker database = new StalenessChecker(this);
    final StalenessChecker quietDatabase = new StalenessChecker(this);
    final StalenessChecker markedDatabase = new StalenessChecker(this);
    final List<CachingClient> clients = new ArrayList<>();
    /** Those of the living processes. */
    final List<CacheUser> caches = new ArrayList<>();

    final List<MarkUser> markUsers = new ArrayList<>();
    /** All requests for leases, oldest first. */
    final List<Attempt> attempts = new ArrayList<>();
    /** The limit of a session, in targets. */
    final int ownedMax;
    /** The paths that all clients lock and write. With few, they meet more often. */
    private final List<String> paths;
    /** One in so many targets is shared. */
    final int sharedOneIn;

    SimulatedCluster cluster;
    private long quietFromNanos;

    /** When a session was last found full, in which no debt can be paid. */
    private long fullNanos;

    private long lostMemoryNanos = Long.MIN_VALUE;

    CachingWorld(Simulation simulation, SplittableRandom chance) {
        this.simulation = simulation;
        this.violations = new Violations(simulation);
        this.ownedMax = chance.nextInt(4) == 0 ? chance.nextInt(4, 12) : IdleLimits.SESSION_TARGETS_MAX;
        this.paths = PATHS.subList(0, chance.nextInt(3, PATHS.size() + 1));
        this.sharedOneIn = chance.nextInt(2, 5);
        this.cluster = SimulatedCluster.empty(simulation, violations, 3, DRIFT);
        cluster.witness().show(this::committed);
    }

    /** Goes on with the cluster that a loss of memory has left. */
    void continueWith(SimulatedCluster next) {
        tally.count(Seen.LOSSES_OF_MEMORY);
        lostMemoryNanos = nanos();
        cluster = next;
        cluster.witness().show(this::committed);
    }

    private void committed(Commit commit) {
        exclusion.committed(commit);
        closes.committed(commit);
        if (commit.applied().results().stream()
                .anyMatch(result ->
                        result instanceof Result.Refused refused && refused.code() == ErrorCode.RESOURCE_EXHAUSTED)) {
            progress.sessionIsFull();
            fullNanos = nanos();
        }
        commit.applied().pushes().forEach(push -> {
            if (push.result() instanceof Result.Granted granted && granted.caching() == Caching.RECALLED) {
                tally.count(Seen.RECALLS);
            }
        });
        commit.entry().requests().forEach(request -> {
            if (request != null && request.command() instanceof LeaseCommand.Acquire acquire && acquire.copyOf() != 0) {
                tally.count(Seen.COPIES);
            }
        });
        for (Lease lease : leases()) {
            Lease before = commit.before().locks().lease(lease.id());
            if (before != null && before.caching() != Caching.NONE && lease.caching() == Caching.NONE) {
                tally.count(Seen.ADOPTIONS);
            }
        }
    }

    String anyPath(SplittableRandom dice) {
        return paths.get(dice.nextInt(paths.size()));
    }

    /** The leases after the last committed entry. */
    List<Lease> leases() {
        List<Lease> leases = new ArrayList<>();
        cluster.witness().state().locks().leases().forEach(each -> leases.add(each.value()));
        return leases;
    }

    /** Whether a cached lease without a use is in the way of these targets. */
    boolean isIdleLeaseAgainst(List<Target> targets) {
        return leases().stream()
                .anyMatch(lease -> lease.caching() == Caching.CACHED
                        && !lease.targets().equals(targets)
                        && Attempt.conflict(lease.targets(), targets)
                        && exclusion.open().stream()
                                .noneMatch(use -> use.lease().id().equals(lease.id())));
    }

    /** Reacts to an answer. An exception of the reaction is a violation; the future would swallow it. */
    <T> void onAnswer(CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> reaction) {
        future.whenComplete((value, failure) -> {
            try {
                reaction.accept(value, failure instanceof CompletionException ? failure.getCause() : failure);
            } catch (RuntimeException | AssertionError thrown) {
                violations.add("nothing throws", ClientLog.describe(thrown));
            }
        });
    }

    /** A fault begins, which lasts so long. */
    void disturb(long forNanos) {
        quietFromNanos = Math.max(quietFromNanos, nanos() + forNanos + SETTLES_NANOS);
    }

    /** Whether no fault has had an effect from that time until now. */
    boolean isQuietSince(long nanos) {
        return nanos >= quietFromNanos;
    }

    /** Whether the cluster still has all that a client could count on at that time. */
    boolean hasKeptMemorySince(long nanos) {
        return lostMemoryNanos < nanos - SETTLES_NANOS;
    }

    /** Runs a check in the next quiet time, when the sessions of dead clients have ended, and debts could be paid. */
    void whenSettled(Runnable check) {
        long fromNanos = nanos();
        simulation.after(100 * MILLI, () -> whenSettled(fromNanos, check));
    }

    private void whenSettled(long fromNanos, Runnable check) {
        if (nanos() - Math.max(fromNanos, fullNanos) >= PAYS_NANOS && isQuietSince(nanos() - PAYS_NANOS)) {
            check.run();
        } else {
            simulation.after(100 * MILLI, () -> whenSettled(fromNanos, check));
        }
    }

    long nanos() {
        return simulation.nanos();
    }

    /** Lets time pass, and looks at everybody who waits. */
    void pass(long nanos) {
        for (long end = nanos() + nanos; nanos() < end && violations.isEmpty(); ) {
            simulation.runUntil(Math.min(end, nanos() + 100 * MILLI));
            if (!cluster.log().isLed() || cluster.witness().state().isRecovering()) {
                disturb(0);
            }
            progress.look();
            leases().stream()
                    .filter(lease -> lease.caching() == Caching.RECALLED)
                    .forEach(this::requireOnAllNodes);
        }
    }

    /** Replicas are otherwise compared by their snapshots, which would hide a mark that snapshots lose. */
    private void requireOnAllNodes(Lease recalled) {
        for (String node : cluster.names()) {
            State state = cluster.state(node);
            if (state != null && cluster.log().applied(node) == cluster.log().committed()) {
                Lease there = state.locks().lease(recalled.id());
                violations.require(
                        recalled.equals(there), "C2 every node knows of a recall", () -> node + " has " + there);
            }
        }
    }
}
