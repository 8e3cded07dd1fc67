package io.whatnot.client.simulation;

import static io.whatnot.client.simulation.CachingWorld.MILLI;

import io.whatnot.client.internal.Simulated;
import io.whatnot.client.simulation.Simulator.Outcome;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Result;
import io.whatnot.core.testing.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The caching world of a seed (C1 to C5). Each round has a storm of faults, a time in which their effects pass, and a quiet time.
 * Clients work throughout. Safety is checked always, and progress in the quiet times.
 */
final class CachingSimulator {
    static final int ROUNDS_OF_A_SEED = 1;
    /** Outlasts a round, so that a lost recall is not hidden by the release of the idle lease. */
    static final long IDLE_MILLIS_MAX = 12_000;

    private static final String NOTHING_LEFT = "I15 nothing is left of work that has ended";

    /** What happens in a step. */
    enum Kind {
        ACQUIRE,
        WRITE,
        READ_CACHE,
        WRITE_CACHE,
        FAULT,
        KILL_CLIENT,
        CLOSE_CLIENT,
        /** A client commits a change when it has been cut off for longer than its session lasts. */
        COMMIT_LATE,
        READ_MARKED,
        COMMIT_MARKED,
        FAIL_OFTEN,
        /** A commit outlasts the ttl of its marks, or the cluster's memory. */
        COMMIT_SLOWLY,
        /** A session stays open for long, and nobody reports its commit. */
        WRITE_UNATTENDED,
        /** A client closes an ordinary lease, and another at once asks for its paths. */
        CLOSE_AND_TELL,
        STOP_TELLING,
        AWAIT_QUIET
    }

    /** One step. Its dice decide all details, so that it stays the same when other steps are left out. */
    record Move(Kind kind, long gapNanos, long dice) {}

    private final CachingWorld world;
    private final CachingFaults faults;
    private final SplittableRandom chance;
    private final List<CachingClient> clients;
    private final List<CachingClient> closed = new ArrayList<>();
    private int clientsEver;
    private int faultCount;

    private CachingSimulator(long seed, boolean recording) {
        Simulation simulation = new Simulation(seed, recording);
        this.chance = simulation.chance();
        this.world = new CachingWorld(simulation, chance.split());
        this.clients = world.clients;
        this.faults = new CachingFaults(world);
    }

    static List<Move> moves(long seed, int rounds) {
        SplittableRandom dice = new SplittableRandom(~seed);
        List<Move> moves = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            for (int fault = dice.nextInt(2, 6); fault > 0; fault--) {
                addCalls(moves, 8, 60, dice);
                Kind kind =
                        dice.nextInt(8) != 0 ? Kind.FAULT : dice.nextBoolean() ? Kind.KILL_CLIENT : Kind.CLOSE_CLIENT;
                moves.add(new Move(kind, dice.nextLong(5 * MILLI), dice.nextLong()));
            }
            if (dice.nextInt(8) == 0) {
                moves.add(new Move(Kind.COMMIT_LATE, 0, dice.nextLong()));
            }
            addCalls(moves, 14, 60, dice);
            addCalls(moves, 14, 400, dice);
            moves.add(new Move(Kind.AWAIT_QUIET, 0, 0));
            addCalls(moves, 20, 450, dice); // a call meets idle leases only
            addCalls(moves, 30, 30, dice);
        }
        addCloses(moves, new SplittableRandom(seed));
        addMarks(moves, dice);
        return moves;
    }

    /** Releases race with the requests of others, first in a quiet time and then in a storm. */
    private static void addCloses(List<Move> moves, SplittableRandom dice) {
        for (int call = 0; call < 40; call++) {
            Kind kind = call > 10 && dice.nextInt(8) == 0 ? Kind.FAULT : Kind.CLOSE_AND_TELL;
            moves.add(new Move(kind, dice.nextLong(150 * MILLI), dice.nextLong()));
        }
        moves.add(new Move(Kind.STOP_TELLING, 0, 0));
    }

    /** Marks have a storm of their own, because they last longer than a round. */
    private static void addMarks(List<Move> moves, SplittableRandom dice) {
        for (int fault = dice.nextInt(1, 4); fault > 0; fault--) {
            for (int call = 0; call < 15; call++) {
                Kind kind = dice.nextInt(3) == 0 ? Kind.COMMIT_MARKED : Kind.READ_MARKED;
                moves.add(new Move(kind, dice.nextLong(200 * MILLI), dice.nextLong()));
            }
            Kind kind = switch (dice.nextInt(12)) {
                case 0 -> Kind.KILL_CLIENT;
                case 1 -> Kind.CLOSE_CLIENT;
                case 2 -> Kind.FAIL_OFTEN;
                default -> Kind.FAULT;
            };
            moves.add(new Move(kind, dice.nextLong(5 * MILLI), dice.nextLong()));
        }
        if (dice.nextInt(4) == 0) {
            moves.add(new Move(Kind.AWAIT_QUIET, 0, 0));
            moves.add(new Move(dice.nextBoolean() ? Kind.COMMIT_SLOWLY : Kind.WRITE_UNATTENDED, 0, dice.nextLong()));
        }
    }

    private static void addCalls(List<Move> moves, int count, long gapMillisMax, SplittableRandom dice) {
        for (int i = 0; i < count; i++) {
            Kind kind = switch (dice.nextInt(10)) {
                case 0 -> Kind.WRITE;
                case 1, 2, 3 -> Kind.READ_CACHE;
                case 4 -> Kind.WRITE_CACHE;
                default -> Kind.ACQUIRE;
            };
            moves.add(new Move(kind, dice.nextLong(gapMillisMax * MILLI), dice.nextLong()));
        }
    }

    static Outcome run(long seed, List<Move> moves, boolean recording) {
        return new CachingSimulator(seed, recording).run(moves);
    }

    private Outcome run(List<Move> moves) {
        try {
            for (int i = chance.nextInt(2, 5); i > 0; i--) {
                clients.add(newClient());
            }
            world.pass(1_500 * MILLI);
            limitSessions();
            for (int i = 0; i < moves.size() && world.violations.isEmpty(); i++) {
                world.pass(moves.get(i).gapNanos);
                take(moves.get(i));
            }
            if (world.violations.isEmpty()) {
                conclude();
            }
        } catch (RuntimeException | AssertionError failure) {
            world.violations.add("nothing throws", ClientLog.describe(failure));
        }
        return new Outcome(
                world.simulation.traceHash(),
                world.attempts.size(),
                faultCount,
                world.violations.all(),
                world.simulation.lines(),
                world.tally.toString());
    }

    /** The first client caches; some of the others never do. */
    private CachingClient newClient() {
        boolean caches = clientsEver == 0 || chance.nextInt(5) != 0;
        return new CachingClient(world, "c" + ++clientsEver, caches, chance.split());
    }

    private void limitSessions() {
        AdminCommand limit =
                new AdminCommand.ChangeSettings(List.of(new AdminCommand.Setting("ownedMax", world.ownedMax)));
        CompletableFuture<Result> done = Simulated.send(clients.get(0).client, "", limit, Result.class);
        require(done::isDone, 5_000, "the cluster starts");
    }

    private void take(Move move) {
        world.simulation.trace(move.dice);
        SplittableRandom dice = new SplittableRandom(move.dice);
        int who = dice.nextInt(clients.size());
        CachingClient client = clients.get(who);
        switch (move.kind) {
            case ACQUIRE -> client.acquire(dice);
            case WRITE -> client.write(dice);
            case READ_CACHE -> client.cache.read(dice);
            case WRITE_CACHE -> client.cache.write(dice);
            case FAULT -> {
                faultCount++;
                faults.befall(client.process, dice);
            }
            case KILL_CLIENT, CLOSE_CLIENT -> {
                faultCount++;
                client.quietCache.readEverywhere();
                world.pass(100 * MILLI);
                client.quietCache.commitOnly();
                world.pass(100 * MILLI);
                world.disturb(0);
                if (move.kind == Kind.KILL_CLIENT || client.process.isStalled()) {
                    client.die();
                } else {
                    close(client);
                }
                clients.set(who, newClient());
            }
            case COMMIT_LATE -> {
                faultCount++;
                long pastTheTtl = (CachingWorld.TTL_MILLIS_MAX + 500) * MILLI;
                world.disturb(pastTheTtl + 1_000 * MILLI);
                faults.cutOff(client.process, pastTheTtl + 1_000 * MILLI);
                world.pass(pastTheTtl);
                client.quietCache.readEverywhere();
                world.pass(200 * MILLI);
                client.quietCache.commitAnyway();
            }
            case READ_MARKED -> client.markedCache.read(dice);
            case COMMIT_MARKED -> client.markedCache.commit(dice);
            case FAIL_OFTEN -> client.markedCache.failOften(dice);
            case COMMIT_SLOWLY -> commitSlowly(client, dice);
            case WRITE_UNATTENDED -> writeUnattended(client, dice);
            case CLOSE_AND_TELL -> client.acquireAndTell(dice);
            case STOP_TELLING -> clients.forEach(CachingClient::stopTelling);
            case AWAIT_QUIET -> awaitQuiet();
        }
    }

    private void commitSlowly(CachingClient client, SplittableRandom dice) {
        boolean losesMemory = dice.nextBoolean();
        int seconds = losesMemory ? 15 : 65;
        client.markedCache.commitAfter(seconds * 1_000L * MILLI, dice);
        readMarkedFor(1, dice);
        if (losesMemory) {
            loseMemory(dice);
        }
        readMarkedFor(seconds + 3, dice);
    }

    private void writeUnattended(CachingClient client, SplittableRandom dice) {
        int fault = dice.nextInt(3);
        int seconds = fault == 0 ? 15 : 65;
        client.markedCache.writeUnattended(seconds * 1_000L * MILLI, fault == 1, dice);
        readMarkedFor(1, dice);
        if (fault == 0) {
            loseMemory(dice);
        } else if (fault == 1) {
            faultCount++;
            world.disturb(80_000 * MILLI);
            faults.cutOff(client.process, 80_000 * MILLI);
        }
        readMarkedFor(seconds + 28, dice);
    }

    private void loseMemory(SplittableRandom dice) {
        faultCount++;
        world.disturb(0);
        faults.loseMemory(world.cluster.name(dice.nextInt()), dice);
    }

    private void readMarkedFor(int seconds, SplittableRandom dice) {
        for (int second = 0; second < seconds; second++) {
            clients.forEach(client -> client.markedCache.read(dice));
            world.pass(1_000 * MILLI);
        }
    }

    private void close(CachingClient client) {
        client.close();
        closed.add(client);
    }

    private void awaitQuiet() {
        require(() -> world.isQuietSince(world.nanos()), 120_000, "I14 progress after the last fault");
    }

    /** Clients that have closed their uses must keep nothing. The others, and then all, are closed. */
    private void conclude() {
        world.pass(10 * MILLI); // the last call begins
        awaitQuiet();
        clients.stream().filter(client -> !client.finish()).forEach(this::close);
        clients.removeAll(closed);
        requireEmpty(
                () -> world.attempts.stream()
                        .filter(attempt -> attempt.endedNanos == Long.MAX_VALUE)
                        .toList(),
                60_000,
                "I14 every call is answered");
        clients.forEach(client -> requireEmpty(client::leftovers, 2 * IDLE_MILLIS_MAX, NOTHING_LEFT));
        requireEmpty(world::leases, 5_000, NOTHING_LEFT);

        clients.forEach(this::close);
        closed.forEach(client -> require(() -> client.process.timers() == 0, 10_000, "I15 no timer is left"));
        require(() -> world.cluster.witness().state().sessions().count() == 0, 10_000, "I15 no session is left");
        require(world.cluster::isCalm, 10_000, "I14 progress after the last fault");
        if (world.violations.isEmpty()) {
            world.cluster.compareAll();
        }
    }

    private void requireEmpty(Supplier<List<?>> left, long millisMax, String guarantee) {
        require(() -> left.get().isEmpty(), millisMax, guarantee, () -> "left: " + left.get());
    }

    private void require(BooleanSupplier condition, long millisMax, String guarantee) {
        require(condition, millisMax, guarantee, () -> "not within " + millisMax + " ms");
    }

    /** Lets time pass until the condition holds. After a violation time stands still, so it requires nothing. */
    private void require(BooleanSupplier condition, long millisMax, String guarantee, Supplier<String> otherwise) {
        for (long millis = 0; millis < millisMax && !condition.getAsBoolean(); millis += 100) {
            world.pass(100 * MILLI);
        }
        world.violations.require(!world.violations.isEmpty() || condition.getAsBoolean(), guarantee, otherwise);
    }
}
