package io.whatnot.client.simulation;

import static io.whatnot.client.simulation.CachingWorld.MILLI;

import io.whatnot.client.simulation.Tally.Seen;
import io.whatnot.core.model.Caching;
import io.whatnot.core.testing.simulation.SimulatedCluster;
import io.whatnot.core.testing.simulation.SimulatedProcess;
import java.util.SplittableRandom;

/** The faults of the caching world. Each tells the world for how long the time is not quiet. */
final class CachingFaults {
    private enum Kind {
        ELECT,
        RECONNECT,
        /** The client misses what its node pushes, and then reconnects. */
        MISS_PUSHES,
        /** The same, but only a node that has started from a snapshot meanwhile takes it back. */
        RETURN_TO_A_SNAPSHOT,
        CUT_OFF,
        ISOLATE_NODE,
        KILL_NODE,
        INSTALL_SNAPSHOT,
        STALL_LEADER,
        STALL_CLIENT,
        SUSPEND_CLIENT,
        SLOW_LINK,
        SLOW_LOG,
        CLOCK,
        LOSS
    }

    private final CachingWorld world;

    CachingFaults(CachingWorld world) {
        this.world = world;
    }

    static double rate(SplittableRandom dice) {
        return 1 + CachingWorld.DRIFT * (2 * dice.nextDouble() - 1);
    }

    void befall(SimulatedProcess client, SplittableRandom dice) {
        SimulatedCluster cluster = world.cluster;
        Kind kind = Kind.values()[dice.nextInt(Kind.values().length)];
        String node = cluster.name(dice.nextInt());
        long briefly = dice.nextLong(100, 900) * MILLI;
        long pastTheTtl = dice.nextLong(100, CachingWorld.TTL_MILLIS_MAX + 1_000) * MILLI;
        world.simulation.say(() -> "fault " + kind + " of " + client + " or " + node);
        world.disturb(2 * briefly);
        switch (kind) {
            case ELECT -> cluster.log().elect(dice.nextInt(), true);
            case RECONNECT -> cluster.network().breakLines(client);
            case MISS_PUSHES -> cutOff(client, briefly);
            case RETURN_TO_A_SNAPSHOT -> returnToASnapshot(client, node, briefly);
            case CUT_OFF -> {
                world.disturb(pastTheTtl);
                cluster.names().forEach(each -> cluster.network().cut(each, client.name(), pastTheTtl));
                if (dice.nextBoolean()) {
                    cluster.names().forEach(each -> cluster.network().cut(client.name(), each, pastTheTtl));
                }
            }
            case ISOLATE_NODE -> cluster.log().isolate(node, 2 * briefly);
            case KILL_NODE -> restart(node, briefly);
            case INSTALL_SNAPSHOT -> {
                cluster.log().lag(node, 2 * briefly);
                later(briefly, () -> cluster.log().install(node));
            }
            case STALL_LEADER -> {
                SimulatedProcess leader = cluster.leader();
                if (leader != null) {
                    leader.stall(2 * briefly);
                }
            }
            case STALL_CLIENT -> {
                world.disturb(pastTheTtl);
                client.stall(pastTheTtl);
            }
            case SUSPEND_CLIENT -> {
                long noticed = 1_500 * MILLI + pastTheTtl; // a client does not notice a shorter sleep
                if (!client.isStalled()) {
                    world.disturb(noticed);
                    client.suspend(noticed);
                }
            }
            case SLOW_LINK -> cluster.network().slowDown(client.name(), dice.nextLong(300 * MILLI), briefly);
            case SLOW_LOG -> {
                cluster.log().slowDown(dice.nextLong(100 * MILLI));
                later(briefly, () -> cluster.log().slowDown(0));
            }
            case CLOCK -> client.runAt(rate(dice));
            case LOSS -> loseMemory(node, dice);
        }
    }

    void loseMemory(String node, SplittableRandom dice) {
        SimulatedCluster cluster = world.cluster;
        boolean hasSurvivor = dice.nextBoolean() && cluster.state(node) != null;
        world.continueWith(hasSurvivor ? cluster.afterForcedQuorum(node) : cluster.afterLossOfMemory());
    }

    void cutOff(SimulatedProcess client, long nanos) {
        world.cluster.network().breakLines(client);
        world.cluster.names().forEach(node -> world.cluster.network().cut(client.name(), node, nanos));
    }

    private void returnToASnapshot(SimulatedProcess client, String node, long nanos) {
        SimulatedCluster cluster = world.cluster;
        cutOff(client, 2 * nanos);
        cluster.network().cut(client.name(), node, nanos);
        later(nanos, () -> {
            if (world.leases().stream().anyMatch(lease -> lease.caching() == Caching.RECALLED)) {
                world.tally.count(Seen.RECALLS_IN_SNAPSHOTS);
            }
            restart(node, 0);
        });
    }

    private void restart(String node, long afterNanos) {
        SimulatedCluster cluster = world.cluster;
        cluster.log().makeImage(node);
        if (cluster.kill(node)) {
            later(afterNanos, () -> cluster.start(node));
        }
    }

    /** Goes on with a fault, unless the cluster has lost its memory by then. */
    private void later(long nanos, Runnable action) {
        SimulatedCluster cluster = world.cluster;
        world.simulation.after(nanos, () -> {
            if (world.cluster == cluster) {
                action.run();
            }
        });
    }
}
