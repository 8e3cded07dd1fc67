package io.whatnot.client.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.client.internal.Simulated;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.write.MarkedCommit;
import io.whatnot.client.internal.coherence.write.Update;
import io.whatnot.client.internal.coherence.write.WriteSet;
import io.whatnot.client.internal.lease.LeaseInsides;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.simulation.SimulatedCluster;
import io.whatnot.core.testing.simulation.SimulatedProcess;
import io.whatnot.core.testing.simulation.Simulation;
import io.whatnot.core.testing.simulation.Violations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts the round trips of each operation between elastic instances, on the virtual clock. The clients and the engines are the real ones.
 * {@code EarlyCommitClusterTest} checks that the real log needs no more messages than the simulated one.
 */
@SuppressWarnings("NullAway") // each test starts its own cluster
final class RoundTripsTest {
    private static final long MILLI = 1_000_000;
    private static final long ROUND_TRIP_MILLIS = 80;
    private static final CacheKeys KEYS = CacheKeys.of(CacheCluster.KEY.asKey());

    private final Simulation simulation = new Simulation(1, true);
    private final Violations violations = new Violations(simulation);
    private SimulatedCluster cluster;
    private Instance leader;
    private final List<Instance> followers = new ArrayList<>();

    private final class Instance {
        final SimulatedProcess process;
        final Namespace shop;
        final Coherence cache;

        Instance(String node) {
            process = new SimulatedProcess(simulation, "at-" + node, 1);
            NamespaceManager client = Simulated.client(
                    ClientLog.options(
                            simulation, violations, node, List.of(cluster.endpoint(node)), 10_000, 30_000, true),
                    cluster.network().wire(process),
                    process,
                    process.wallClock(),
                    process,
                    process,
                    new Random(node.hashCode()));
            Simulated.followOwnInstance(client);
            shop = client.namespace("shop");
            cache = Coherence.of(shop, "/products", 1_000, Duration.ofMillis(2_500), process::nanoTime);
            cache.subscribe();
        }

        void lock() {
            await(LeaseInsides.close(await(shop.lease("/lock").acquireAsync())));
        }

        void put() {
            await(shop.putAsync("/a", Value.of("a"), Put.with()));
        }

        void evict() {
            CompletableFuture<Void> change = cache.writer.announceChange();
            await(change);
            await(new WriteSet().add(cache.writer, KEYS).invalidate(CacheCluster.WAIT));
            cache.writer.endChange();
        }

        void commit() {
            MarkedCommit commit = MarkedCommit.begin(cache.writer, KEYS, List.of());
            await(commit.ready());
            await(commit.release());
        }

        void update() {
            Update update = new Update(cache.writer, KEYS, "", CacheCluster.WAIT);
            await(update.ready());
            await(update.finish(true));
        }
    }

    private void start(int instances) {
        cluster = SimulatedCluster.empty(simulation, violations, instances, 0);
        cluster.network().spread(ROUND_TRIP_MILLIS * MILLI / 2);
        cluster.log().spread(ROUND_TRIP_MILLIS * MILLI / 2);
        pass(2_000);
        for (String node : cluster.names()) {
            if (node.equals(cluster.log().leader())) {
                leader = new Instance(node);
            } else {
                followers.add(new Instance(node));
            }
        }
        pass(3_000);
    }

    @AfterEach
    void nothingWasViolated() {
        assertThat(violations.all()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # instances, at the leader, lock and release, put, get, eviction, after a pause, marked commit, update
            3, false, 1, 1, 1, 2, 3, 2, 4
            3, true,  1, 1, 1, 1, 2, 1, 2
            5, false, 2, 2, 2, 2, 4, 2, 4
            5, true,  1, 1, 1, 1, 2, 1, 2
            """)
    void eachOperationHasItsRoundTrips(
            int instances,
            boolean atLeader,
            int lock,
            int put,
            int get,
            int evict,
            int afterPause,
            int commit,
            int update) {
        start(instances);
        Instance at = atLeader ? leader : followers.get(0);

        assertThat(List.of(
                        roundTrips(300, at::lock),
                        roundTrips(300, at::put),
                        roundTrips(300, () -> await(at.shop.getAsync("/a", Consistency.LINEARIZABLE))),
                        roundTrips(300, at::evict),
                        roundTrips(4_000, at::evict),
                        roundTrips(300, at::commit),
                        roundTrips(300, at::update)))
                .containsExactly(lock, put, get, evict, afterPause, commit, update);
    }

    @Test
    void aLockAndAnEventReachAnotherFollowerInOne() {
        start(3);
        Instance one = followers.get(0);
        Instance other = followers.get(1);
        AtomicInteger events = new AtomicInteger();
        other.shop.watch("/a").startInBackground((at, batch) -> events.incrementAndGet());

        assertThat(median(() -> {
                    pass(300);
                    int before = events.get();
                    return millisOf(() -> {
                        one.shop.putAsync("/a", Value.of("a"), Put.with());
                        until(() -> events.get() > before);
                    });
                }))
                .isOne();
        assertThat(median(() -> {
                    LeaseContext held = await(one.shop.lease("/lock").acquireAsync());
                    CompletableFuture<LeaseContext> next =
                            other.shop.lease("/lock").acquireAsync();
                    pass(300);
                    long millis = millisOf(() -> {
                        held.releaseAsync();
                        await(next);
                    });
                    await(next.join().releaseAsync());
                    return millis;
                }))
                .isOne();
    }

    @Test
    void aLockDoesNotWaitForTheReleaseBeforeIt() {
        start(3);

        assertThat(roundTrips(0, followers.get(0)::lock)).isOne();
    }

    @Test
    void commitsThatFollowEachOtherNeedOneEntryEach() {
        start(3);
        followers.get(0).commit();
        long before = cluster.log().committed();

        for (int i = 0; i < 100; i++) {
            pass(20);
            followers.get(0).commit();
        }

        assertThat(cluster.log().committed() - before).as("with the heartbeats").isBetween(100L, 130L);
    }

    @Test
    void aClientGoesToTheLeaderWhileItsOwnNodeLagsAndReturns() {
        start(3);
        Instance at = followers.get(0);
        String own = cluster.network().connection(at.process).node();

        cluster.network().cut(own, cluster.log().leader(), 6_000 * MILLI);
        at.lock();
        assertThat(cluster.network().connection(at.process).node())
                .isEqualTo(cluster.log().leader());
        pass(15_000);
        assertThat(cluster.network().connection(at.process).node()).isEqualTo(own);
    }

    private int roundTrips(long pauseMillis, Runnable operation) {
        return median(() -> {
            pass(pauseMillis);
            return millisOf(operation);
        });
    }

    /** A heartbeat or a tick can be in the way of some calls. Half a round trip counts as a whole one. */
    private static int median(LongSupplier millis) {
        return (int) (LongStream.generate(millis).limit(9).sorted().toArray()[4] + ROUND_TRIP_MILLIS * 3 / 4)
                / (int) ROUND_TRIP_MILLIS;
    }

    private long millisOf(Runnable operation) {
        long begun = simulation.nanos();
        operation.run();
        return (simulation.nanos() - begun) / MILLI;
    }

    private <T> T await(CompletableFuture<T> call) {
        until(call::isDone);
        return call.join();
    }

    private void until(BooleanSupplier condition) {
        for (long millis = 0; !condition.getAsBoolean(); millis++) {
            assertThat(millis).as("milliseconds of waiting").isLessThan(60_000);
            pass(1);
        }
    }

    private void pass(long millis) {
        simulation.runUntil(simulation.nanos() + millis * MILLI);
    }
}
