package io.whatnot.client.simulation;

import static io.whatnot.client.simulation.CachingWorld.MILLI;

import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.ClientManager;
import io.whatnot.client.internal.Simulated;
import io.whatnot.client.internal.base.ClientOptions;
import io.whatnot.client.internal.lease.LeaseInsides;
import io.whatnot.client.simulation.Tally.Seen;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.testing.simulation.SimulatedCluster;
import io.whatnot.core.testing.simulation.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An application whose owners take cached and plain leases, nest them, and write under them. */
final class CachingClient {
    /** The empty label gives a request an owner of its own. */
    private static final List<String> OWNERS = List.of("ann", "bob", "cy", "");

    private static final long LONG_WAIT_MILLIS = 9_000;

    final SimulatedProcess process;
    final NamespaceManager client;
    final CacheUser cache;
    final CacheUser quietCache;
    final MarkUser markedCache;

    private final CachingWorld world;
    private final Namespace namespace;
    private final CachingWriter writer;
    private final boolean caches;
    /** Most requests are for these, so that leases are used again. */
    private final List<List<Target>> favourites = new ArrayList<>();

    private final Set<LeaseId> used = new HashSet<>();
    private boolean hasLeaked;
    private boolean isFinishing;
    private boolean isTelling;
    private boolean isGone;
    private int requests;

    CachingClient(CachingWorld world, String name, boolean caches, SplittableRandom dice) {
        this.world = world;
        this.caches = caches;
        this.process = new SimulatedProcess(world.simulation, name, CachingFaults.rate(dice));
        ClientOptions options = ClientLog.options(
                world.simulation,
                world.violations,
                name,
                world.cluster.endpoints(),
                dice.nextLong(1_500, CachingWorld.TTL_MILLIS_MAX),
                dice.nextLong(1_000, 3_000),
                dice.nextBoolean());
        this.client = Simulated.client(
                Simulated.withIdleLimits(
                        options,
                        dice.nextInt(3) == 0 ? dice.nextInt(4) : 100,
                        dice.nextInt(4) == 0 ? dice.nextLong(100, 1_000) : CachingSimulator.IDLE_MILLIS_MAX),
                world.cluster.network().wire(process),
                process,
                process.wallClock(),
                process,
                process,
                process,
                dice.nextInt(3),
                new Random(dice.nextLong()));
        this.namespace = client.namespace(CachingWorld.NAMESPACE);
        this.writer = new CachingWriter(world, namespace);
        this.cache = new CacheUser(world, process, namespace, false, dice);
        this.quietCache = new CacheUser(world, process, namespace, true, dice);
        this.markedCache = new MarkUser(world, process, namespace);
        favourites.add(anyTargets(dice));
        favourites.add(anyTargets(dice));
    }

    private List<Target> anyTargets(SplittableRandom dice) {
        if (dice.nextInt(5) == 0) { // nobody else asks for it
            return List.of(Target.element("/own/" + process.name() + "-" + dice.nextInt(8)));
        }
        Target first = anyTarget(dice);
        Target second = anyTarget(dice);
        return dice.nextInt(6) == 0 && !first.overlaps(second) ? List.of(first, second) : List.of(first);
    }

    private Target anyTarget(SplittableRandom dice) {
        String path = world.anyPath(dice);
        Target target = dice.nextInt(5) == 0 ? Target.prefix(path) : Target.element(path);
        return dice.nextInt(world.sharedOneIn) == 0 ? target.shared() : target;
    }

    private List<Target> usualTargets(SplittableRandom dice) {
        return dice.nextInt(3) == 0 ? anyTargets(dice) : favourites.get(dice.nextInt(favourites.size()));
    }

    private String owner(String label) {
        return process.name() + "/" + (label.isEmpty() ? "#" + ++requests : label);
    }

    private boolean isAsking(String owner) {
        return world.progress.waiting().stream().anyMatch(request -> request.owner.equals(owner));
    }

    /** Does something later, unless the application has ended by then. */
    private void after(long nanos, Runnable action) {
        process.after(nanos, () -> {
            if (!isGone) {
                action.run();
            }
        });
    }

    // ---- asking

    void acquire(SplittableRandom dice) {
        after(0, () -> ask(OWNERS.get(dice.nextInt(OWNERS.size())), usualTargets(dice), dice));
    }

    private void ask(String label, List<Target> targets, SplittableRandom dice) {
        String owner = owner(label);
        if (isAsking(owner) && dice.nextInt(8) != 0) { // most owners are threads
            return;
        }
        boolean isCached = caches && dice.nextInt(6) != 0;
        long waitMillis = switch (dice.nextInt(6)) {
            case 0 -> 0;
            case 1 -> dice.nextLong(1, 300);
            default -> LONG_WAIT_MILLIS;
        };
        ask(label, owner, targets, isCached, waitMillis, dice);
    }

    private void ask(
            String label,
            String owner,
            List<Target> targets,
            boolean isCached,
            long waitMillis,
            SplittableRandom dice) {
        LeaseRequest plain = namespace.leaseAll(targets.toArray(Target[]::new)).owner(label);
        LeaseRequest request = (isCached ? plain.cached() : plain).waitTimeout(Duration.ofMillis(waitMillis));
        Attempt attempt = new Attempt(process, owner, targets, waitMillis == 0, world.nanos());
        world.attempts.add(attempt);
        world.simulation.say(() -> attempt + " asks" + (isCached ? ", cached," : "") + " for " + waitMillis + " ms");
        LeaseContext fast = isCached && dice.nextBoolean() ? LeaseInsides.useAtOnce(request) : null;
        if (fast != null) {
            world.tally.count(Seen.FAST_USES);
            begin(attempt, label, fast, true, dice);
        } else {
            await(attempt, label, dice.nextInt(12) == 0 ? request.onQueued(position -> {}) : request, dice);
        }
    }

    private void await(Attempt attempt, String label, LeaseRequest request, SplittableRandom dice) {
        boolean triesPastIdle = attempt.isTry && world.isIdleLeaseAgainst(attempt.targets);
        world.progress.waiting().add(attempt);
        CloseChecker.Start start = world.closes.now();
        CompletableFuture<LeaseContext> future = request.acquireAsync();
        world.onAnswer(future, (lease, failure) -> {
            world.progress.waiting().remove(attempt);
            if (isGone) {
                return;
            }
            if (failure instanceof WhatnotException why) {
                world.closes.failed(attempt, start, why);
            }
            if (lease == null) {
                fail(attempt, failure);
                return;
            }
            if (triesPastIdle && world.isQuietSince(attempt.askedNanos)) {
                world.tally.count(Seen.TRIES_PAST_IDLE);
            }
            begin(attempt, label, lease, false, dice);
        });
        if (dice.nextInt(10) == 0) {
            after(dice.nextLong(dice.nextBoolean() ? 3 * MILLI : 200 * MILLI), () -> future.cancel(false));
        }
    }

    private void fail(Attempt attempt, @Nullable Throwable failure) {
        world.simulation.say(() -> attempt + " fails: " + failure);
        attempt.answeredNanos = world.nanos();
        attempt.endedNanos = world.nanos();
        if (failure instanceof CancellationException) {
            world.tally.count(Seen.CANCELS);
        } else if (failure instanceof WhatnotException why) {
            switch (why.code()) {
                case DEADLOCK -> world.tally.count(Seen.DEADLOCKS);
                case LOCK_TIMEOUT -> world.tally.count(Seen.TIME_OUTS);
                case RESOURCE_EXHAUSTED -> world.tally.count(Seen.FULL_SESSIONS);
                default -> {}
            }
            world.refusals.requestFailed(attempt, why);
        } else {
            throw new AssertionError(attempt + " fails with " + failure, failure);
        }
    }

    // ---- using

    private void begin(Attempt use, String label, LeaseContext lease, boolean isFresh, SplittableRandom dice) {
        use.granted = lease;
        use.answeredNanos = world.nanos();
        world.simulation.say(() -> use + " begins, token " + lease.token().value());
        world.simulation.trace(use.toString());
        count(use);
        world.exclusion.begins(use, isFresh);
        world.progress.look();

        long holdNanos = dice.nextLong((dice.nextInt(4) == 0 ? 250 : 15) * MILLI);
        if (dice.nextInt(3) == 0) {
            long beforeTheEnd = dice.nextBoolean() ? 1 : dice.nextLong(holdNanos + 1);
            after(holdNanos - beforeTheEnd, () -> writer.writeUnder(use, label, dice));
        }
        boolean isShared = use.targets.get(0).mode() == Mode.SHARED;
        if (dice.nextInt(isShared ? 2 : 8) == 0) { // another owner of this client wants the same
            after(0, () -> ask(OWNERS.get(dice.nextInt(OWNERS.size())), use.targets, dice));
        }
        if (!label.isEmpty() && dice.nextInt(5) < 2) {
            after(dice.nextLong(holdNanos + 1), () -> ask(label, nestedTargets(use, dice), dice));
        }
        if (!hasLeaked && !isFinishing && dice.nextInt(600) == 0) {
            hasLeaked = true;
            world.tally.count(Seen.NEVER_CLOSED);
        } else {
            boolean isPatient = dice.nextInt(8) != 0;
            after(holdNanos, () -> close(use, label, isPatient, dice));
        }
    }

    private void count(Attempt use) {
        if (!LeaseInsides.isUse(use.lease())) {
            world.tally.count(Seen.PLAIN_LEASES);
        } else {
            world.tally.count(Seen.USES);
            if (!used.add(use.lease().id())) {
                world.tally.count(Seen.REUSES);
            }
        }
        for (Attempt outer : world.exclusion.open()) {
            if (outer.owner.equals(use.owner) && Attempt.conflict(outer.targets, use.targets)) {
                world.tally.count(outer.targets.get(0).mode() == Mode.SHARED ? Seen.UPGRADES : Seen.REENTRIES);
            }
        }
    }

    private List<Target> nestedTargets(Attempt outer, SplittableRandom dice) {
        Target first = outer.targets.get(0);
        List<Attempt> others = world.exclusion.open().stream()
                .filter(use -> !use.owner.equals(outer.owner))
                .toList();
        if (!others.isEmpty() && dice.nextBoolean()) { // makes deadlocks likely
            return others.get(dice.nextInt(others.size())).targets;
        }
        return switch (dice.nextInt(8)) {
            case 0 -> outer.targets;
            case 1 -> List.of(new Target(first.path(), first.scope(), Mode.EXCLUSIVE));
            case 2 -> List.of(first.shared());
            case 3, 4 -> usualTargets(dice);
            default -> anyTargets(dice);
        };
    }

    /** @param isPatient whether the owner keeps the use while it waits, as a thread does */
    private void close(Attempt use, String label, boolean isPatient, SplittableRandom dice) {
        if (isPatient && isAsking(use.owner)) {
            after(30 * MILLI, () -> close(use, label, true, dice));
            return;
        }
        world.simulation.say(() -> use + " ends");
        if (!use.lease().isHeld()) {
            world.refusals.lost(use);
        }
        world.exclusion.ends(use);
        writer.closes(use);
        boolean isOrdinary = !LeaseInsides.isUse(use.lease()) && use.lease().isHeld();
        boolean tells = isOrdinary && !isFinishing && (isTelling || dice.nextInt(4) == 0);
        long delayNanos = tells && isTelling ? delayRelease(dice) : 0;
        world.onAnswer(LeaseInsides.close(use.lease()), (_, _) -> {
            if (isOrdinary && isInSessionOf(use)) {
                world.closes.closed(use.lease().id());
                if (tells && !isGone) {
                    after(
                            dice.nextBoolean() ? 0 : dice.nextLong(delayNanos + 1),
                            () -> lookAfterClosing(use, label, dice));
                    tell(use, dice);
                }
            }
            if (dice.nextInt(8) == 0) {
                after(dice.nextLong(50 * MILLI), () -> writer.writeLate(use, label, dice));
            }
        });
        world.onAnswer(use.lease().releaseAsync(), (_, _) -> use.endedNanos = world.nanos());
        world.violations.require(!use.lease().isHeld(), "C1 a closed use is not held", use::toString);
    }

    private boolean isInSessionOf(Attempt use) {
        return ((ClientManager) client).sessionId() == use.lease().id().session();
    }

    // ---- closing and telling

    /** Takes an ordinary lease. From now on it tells another client of each close, after it has slowed its release down. */
    void acquireAndTell(SplittableRandom dice) {
        isTelling = true;
        String label = OWNERS.get(dice.nextInt(OWNERS.size()));
        after(0, () -> ask(label, owner(label), anyTargets(dice), false, LONG_WAIT_MILLIS, dice));
    }

    void stopTelling() {
        isTelling = false;
    }

    /** Returns the delay. In a storm, the leader may also change just when the release arrives. */
    private long delayRelease(SplittableRandom dice) {
        long nanos = dice.nextLong(40 * MILLI);
        SimulatedCluster cluster = world.cluster;
        cluster.network().slowDown(process.name(), nanos, nanos + MILLI);
        if (!world.isQuietSince(world.nanos()) && dice.nextInt(3) == 0) {
            world.disturb(2 * nanos);
            int which = dice.nextInt();
            world.simulation.after(nanos + dice.nextLong(2 * MILLI), () -> {
                if (world.cluster == cluster) {
                    cluster.log().elect(which, true);
                }
            });
        }
        return nanos;
    }

    private void lookAfterClosing(Attempt use, String label, SplittableRandom dice) {
        if (dice.nextBoolean()) {
            writer.writeLate(use, label, dice);
            return;
        }
        Query all = new Query.Locks(CachingWorld.NAMESPACE, AbsolutePath.ROOT, Scope.PREFIX, Query.PAGE_MAX);
        world.onAnswer(Simulated.read(client, all, Consistency.LINEARIZABLE, Result.Locks.class), (locks, _) -> {
            if (locks != null && isInSessionOf(use) && world.hasKeptMemorySince(use.askedNanos)) {
                world.closes.listed(use.lease().id(), locks);
            }
        });
    }

    /** Any client, also this one, at once asks for what the closed lease has protected. */
    private void tell(Attempt closed, SplittableRandom dice) {
        CachingClient other = world.clients.get(dice.nextInt(world.clients.size()));
        String label = OWNERS.get(dice.nextInt(OWNERS.size()));
        other.after(0, () -> {
            String owner = other.owner(label);
            String path = closed.targets.getFirst().path().toString();
            switch (other.isFinishing ? 0 : dice.nextInt(4)) {
                case 0 -> other.writer.write(owner, label, path, dice);
                case 1 -> other.ask(label, owner, closed.targets, false, dice.nextLong(1, 10), dice);
                default -> other.ask(label, owner, closed.targets, false, 0, dice);
            }
        });
    }

    private void end(Attempt attempt) {
        attempt.answeredNanos = Math.min(attempt.answeredNanos, world.nanos());
        attempt.endedNanos = world.nanos();
        world.exclusion.ends(attempt);
        world.progress.waiting().remove(attempt);
    }

    /** Writes without naming a use. */
    void write(SplittableRandom dice) {
        String label = OWNERS.get(dice.nextInt(OWNERS.size()));
        after(0, () -> writer.write(owner(label), label, world.anyPath(dice), dice));
    }

    // ---- ending

    /** From now on it closes each new use. Returns false if it has a use that it will never close. */
    boolean finish() {
        isFinishing = true;
        return !hasLeaked;
    }

    /** What it still keeps, which must be nothing once its leases have been idle for long enough. */
    List<String> leftovers() {
        cache.forget();
        quietCache.forget();
        markedCache.stop();
        return LeaseInsides.leftovers(namespace.lease("/"));
    }

    void die() {
        leave();
        process.die();
        world.cluster.network().died(process);
    }

    CompletableFuture<Void> close() {
        leave();
        return Simulated.closeAsync(client);
    }

    private void leave() {
        world.simulation.say(() -> process + " leaves");
        isGone = true;
        writer.stop();
        cache.stop();
        quietCache.stop();
        markedCache.stop();
        world.attempts.stream()
                .filter(attempt -> attempt.process == process && attempt.endedNanos == Long.MAX_VALUE)
                .forEach(this::end);
    }
}
