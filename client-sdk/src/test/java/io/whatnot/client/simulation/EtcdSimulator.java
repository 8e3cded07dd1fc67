package io.whatnot.client.simulation;

import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.internal.Simulated;
import io.whatnot.client.simulation.Simulator.Outcome;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.core.testing.etcd.FreezeLoad;
import io.whatnot.core.testing.etcd.KeyWay;
import io.whatnot.core.testing.etcd.KeyWorkload;
import io.whatnot.core.testing.etcd.Verdict;
import io.whatnot.core.testing.simulation.SimulatedCluster;
import io.whatnot.core.testing.simulation.SimulatedLog;
import io.whatnot.core.testing.simulation.SimulatedProcess;
import io.whatnot.core.testing.simulation.Simulation;
import io.whatnot.core.testing.simulation.Violations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The world of etcd's clients: a {@link KeyWorkload} calls the {@link KeyService} of each node, while faults overlap and
 * the cluster sometimes loses its memory. At the end every call must succeed again, and every lease must expire.
 */
final class EtcdSimulator {
    static final int FAULTS_OF_A_SEED = 40;

    private static final long MILLI = 1_000_000;
    private static final int WAYS = 3;
    private static final long RECOVERY_MILLIS_MAX = 70_000;
    private static final Duration CALM = Duration.ofSeconds(3);

    enum Kind {
        ELECT,
        ISOLATE,
        KILL,
        LAG,
        INSTALL,
        IMAGE,
        STALL_NODE,
        STALL_LEADER,
        SLOW_LOG,
        FULL_LOG,
        BREAK,
        CUT_NODES,
        CUT_CLIENT,
        SLOW_WATCHER,
        /** All nodes restart, and perhaps once more during the recovery. */
        LOSE_MEMORY,
        /** One node is left, which may have been away. */
        LOSE_DISKS
    }

    private static final List<Kind> PASSING = List.copyOf(EnumSet.range(Kind.ELECT, Kind.SLOW_WATCHER));

    /** @param dice all its chance, so that it does the same when other faults are left out */
    record Fault(Kind kind, long dice) {}

    private final Simulation simulation;
    private final Violations violations;
    private final List<SimulatedKeyWay> ways = new ArrayList<>();
    private final KeyWorkload workload;
    private SimulatedCluster cluster;

    private EtcdSimulator(long seed, boolean recording) {
        this.simulation = new Simulation(seed, recording);
        this.violations = new Violations(simulation);
        SplittableRandom chance = simulation.chance();
        this.cluster = SimulatedCluster.empty(simulation, violations, chance.nextInt(4) == 0 ? 5 : 3, 0.004);
        for (int i = 1; i <= WAYS; i++) {
            ways.add(new SimulatedKeyWay(simulation, violations, () -> cluster, i));
        }
        SimulatedProcess process = new SimulatedProcess(simulation, "clients", 1);
        Namespace namespace = Simulated.client(
                        ClientLog.options(simulation, violations, "native", cluster.endpoints(), 4_000, 5_000, true),
                        cluster.network().wire(process),
                        process,
                        process.wallClock(),
                        process,
                        process,
                        new Random(chance.nextLong()))
                .namespace(KeyWay.NAMESPACE);
        this.workload = new KeyWorkload(process, chance.split(), List.copyOf(ways), () -> lock(namespace));
    }

    private static CompletableFuture<FreezeLoad.Lock> lock(Namespace namespace) {
        return namespace
                .lease(FreezeLoad.PATH)
                .prefix()
                .waitTimeout(Duration.ofSeconds(5))
                .acquireAsync()
                .thenApply(lease -> new FreezeLoad.Lock(
                        lease.token().value(),
                        (path, value) ->
                                namespace.putAsync(path, value, Put.with().lease(lease)),
                        lease::releaseAsync));
    }

    /** Of three consecutive seeds, the first loses its memory once, the second its disks, and the third nothing. */
    static List<Fault> faults(long seed, int count) {
        SplittableRandom random = new SplittableRandom(~seed);
        List<Fault> faults = new ArrayList<>();
        int lossAt = seed % 3 == 0 ? -1 : count / 4 + random.nextInt(count / 2 + 1);
        for (int i = 0; i < count; i++) {
            Kind loss = seed % 3 == 1 ? Kind.LOSE_MEMORY : Kind.LOSE_DISKS;
            Kind kind = i == lossAt ? loss : PASSING.get(random.nextInt(PASSING.size()));
            faults.add(new Fault(kind, random.nextLong()));
        }
        return faults;
    }

    static Outcome run(long seed, List<Fault> faults, boolean recording) {
        return new EtcdSimulator(seed, recording).run(faults);
    }

    private Outcome run(List<Fault> faults) {
        Verdict verdict = new Verdict(0, 0, "");
        try {
            workload.start();
            pass(2_500);
            for (int i = 0; i < faults.size() && violations.isEmpty(); i++) {
                inflict(faults.get(i));
            }
            verdict = conclude();
        } catch (RuntimeException | AssertionError failure) {
            violations.add("nothing throws", ClientLog.describe(failure));
        }
        return new Outcome(
                simulation.traceHash(),
                verdict.calls(),
                faults.size(),
                violations.all(),
                simulation.lines(),
                verdict.summary() + " millis=" + simulation.millis());
    }

    private void inflict(Fault fault) {
        simulation.say(() -> "fault " + fault.kind);
        SplittableRandom dice = new SplittableRandom(fault.dice);
        SimulatedCluster hit = cluster;
        SimulatedLog log = hit.log();
        String node = hit.name(dice.nextInt());
        SimulatedKeyWay way = ways.get(dice.nextInt(WAYS));
        long briefly = (20 + dice.nextLong(1_500)) * MILLI;
        switch (fault.kind) {
            case ELECT -> log.elect(dice.nextInt(), dice.nextBoolean());
            case ISOLATE -> log.isolate(node, 2 * briefly);
            case KILL -> {
                if (hit.kill(node)) {
                    simulation.after(briefly, () -> restart(hit, node));
                }
            }
            case LAG -> log.lag(node, briefly);
            case INSTALL -> {
                log.lag(node, 2 * briefly);
                simulation.after(briefly, () -> log.install(node));
            }
            case IMAGE -> log.makeImage(node);
            case STALL_NODE -> stall(hit.process(node), 2 * briefly);
            case STALL_LEADER -> stall(hit.leader(), 2 * briefly);
            case SLOW_LOG -> {
                log.slowDown(dice.nextLong(100 * MILLI));
                simulation.after(briefly, () -> log.slowDown(0));
            }
            case FULL_LOG -> log.fill(node, briefly);
            case BREAK -> hit.network().breakLine(dice.nextInt(), dice.nextBoolean());
            case CUT_NODES -> hit.network().cut(node, hit.name(dice.nextInt()), briefly);
            case CUT_CLIENT -> way.cut(2 * briefly);
            case SLOW_WATCHER -> way.readSlowly(3 * briefly);
            case LOSE_MEMORY, LOSE_DISKS -> lose(fault.kind, node, dice);
        }
        pass(dice.nextInt(1_500));
    }

    private void restart(SimulatedCluster of, String node) {
        if (of == cluster) {
            cluster.start(node);
            cluster.keys(node, KeyWay.NAMESPACE);
        }
    }

    private static void stall(@Nullable SimulatedProcess process, long nanos) {
        if (process != null) {
            process.stall(nanos);
        }
    }

    private void lose(Kind kind, String survivor, SplittableRandom dice) {
        if (kind == Kind.LOSE_DISKS) {
            restart(cluster, survivor);
            if (dice.nextBoolean()) {
                missLongLease(survivor);
            }
            pass(dice.nextInt(500));
            cluster = cluster.afterForcedQuorum(survivor);
        } else {
            cluster = cluster.afterLossOfMemory();
            if (dice.nextInt(4) == 0) {
                pass(dice.nextInt(6_000));
                cluster = cluster.afterLossOfMemory();
            }
        }
        cluster.names().forEach(node -> restart(cluster, node));
        pass(2_000);
        // The next faults may hit the end of the recovery.
        await(
                () -> cluster.witness().state().recoveringUntilMillis()
                                - cluster.witness().state().timeMillis()
                        < 2_000,
                RECOVERY_MILLIS_MAX);
    }

    /** With luck, the node is cut off while it knows only short ttls, and then a long lease gets the lock. */
    private void missLongLease(String node) {
        await(() -> cluster.witness().state().longestTtlMillis() <= TtlBounds.USUAL_MILLIS, 8_000);
        pass(400);
        cluster.log().isolate(node, 20_000 * MILLI);
        await(this::hasLongLeaseTheLock, 15_000);
    }

    private boolean hasLongLeaseTheLock() {
        KeySpace space = cluster.witness().state().keys().space(KeyWay.NAMESPACE);
        if (space == null) {
            return false;
        }
        List<KeyRecord> contenders = new ArrayList<>();
        space.records(KeyWorkload.LOCK).forEachRemaining(contenders::add);
        return contenders.stream()
                .min(Comparator.comparingLong(KeyRecord::createRevision))
                .map(oldest -> space.lease(oldest.lease()))
                .filter(lease -> lease.ttlSeconds() * 1_000 > TtlBounds.USUAL_MILLIS)
                .isPresent();
    }

    private Verdict conclude() {
        simulation.say(() -> "all faults end");
        pass(3_000);
        cluster.network().heal();
        violations.require(
                await(() -> workload.failureWithin(CALM).isEmpty(), 30_000),
                "I14 etcd's clients work after the last fault",
                () -> workload.failureWithin(CALM).orElse(""));
        workload.stop();
        await(() -> workload.unsettled().isEmpty(), KeyWorkload.SETTLING.toMillis());
        Verdict verdict = workload.judge(violations::add);
        await(cluster::isCalm, 5_000);
        cluster.compareAll();
        return verdict;
    }

    private boolean await(BooleanSupplier condition, long millisMax) {
        for (long millis = 0; millis < millisMax && !condition.getAsBoolean(); millis += 97) {
            pass(97);
        }
        return condition.getAsBoolean();
    }

    private void pass(long millis) {
        simulation.runUntil(simulation.nanos() + millis * MILLI);
    }
}
