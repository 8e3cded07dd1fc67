package io.whatnot.client.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.internal.Simulated;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.read.Entry;
import io.whatnot.client.internal.coherence.write.Update;
import io.whatnot.client.internal.coherence.write.WriteSet;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.testing.simulation.SimulatedCluster;
import io.whatnot.core.testing.simulation.SimulatedProcess;
import io.whatnot.core.testing.simulation.Simulation;
import io.whatnot.core.testing.simulation.Violations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;

/** Three nodes and some processes with caches, all with the default settings, on the virtual clock. */
abstract class CacheCluster {
    static final long MILLI = 1_000_000;
    static final KeyHash KEY = new KeyHash(7, 1);
    static final KeyHash NEIGHBOUR = new KeyHash(7, 2);
    static final KeyHash OTHER = new KeyHash(8, 1);
    static final Duration WAIT = Duration.ofMinutes(1);

    final Simulation simulation = new Simulation(1, true);
    final Violations violations = new Violations(simulation);
    SimulatedCluster cluster = SimulatedCluster.empty(simulation, violations, 3, 0);

    /** The commands of each entry, without those of sessions and the leader's own. */
    final List<List<Command>> entries = new ArrayList<>();

    final Instance reader = new Instance("reader");
    final Instance writer = new Instance("writer");

    CacheCluster() {
        cluster.witness()
                .show(commit -> entries.add(commit.entry().requests().stream()
                        .map(Request::command)
                        .filter(command -> !(command instanceof SessionCommand || command instanceof ClusterCommand))
                        .toList()));
        pass(2_000);
    }

    @AfterEach
    void nothingWasViolated() {
        assertThat(violations.all()).isEmpty();
    }

    final class Instance {
        final SimulatedProcess process;
        final CacheCallFilter wire;
        final NamespaceManager client;
        final Namespace shop;
        final Coherence cache;

        Instance(String name) {
            process = new SimulatedProcess(simulation, name, 1);
            wire = new CacheCallFilter(cluster.network().wire(process));
            client = Simulated.client(
                    ClientLog.options(simulation, violations, name, cluster.endpoints(), 10_000, 30_000, true),
                    wire,
                    process,
                    process.wallClock(),
                    process,
                    process,
                    process,
                    0,
                    new Random(name.hashCode()));
            shop = client.namespace("shop");
            cache = cacheAt("/products");
        }

        Coherence cacheAt(String path) {
            return Coherence.of(shop, path, 1_000, Duration.ofMillis(2_500), process::nanoTime);
        }

        Entry<String> load(KeyHash key) {
            return stored(cache, key);
        }

        CompletableFuture<Void> invalidate(KeyHash key) {
            return new WriteSet().add(cache.writer, CacheKeys.of(key.asKey())).invalidate(WAIT);
        }

        Update update(KeyHash key) {
            return new Update(cache.writer, CacheKeys.of(key.asKey()), "", WAIT);
        }

        void die() {
            process.die();
            cluster.network().died(process);
        }
    }

    /** Reads until a value can be stored. */
    Entry<String> stored(Coherence cache, KeyHash key) {
        until(() -> cache.subscribe().isDone() && cache.beginLoad(key, null) != null);
        return Objects.requireNonNull(cache.<String>beginLoad(key, null)).fill("old");
    }

    final void pass(long millis) {
        simulation.runUntil(simulation.nanos() + millis * MILLI);
    }

    /** Returns the milliseconds that it took. */
    long until(BooleanSupplier condition) {
        long millis = 0;
        for (; !condition.getAsBoolean(); millis++) {
            assertThat(millis).as("milliseconds of waiting").isLessThan(60_000);
            pass(1);
        }
        return millis;
    }

    long await(CompletableFuture<?> call) {
        long millis = until(call::isDone);
        call.join();
        return millis;
    }

    String leader() {
        return Objects.requireNonNull(cluster.log().leader());
    }

    long commands() {
        return entries.stream().mapToLong(List::size).sum();
    }
}
