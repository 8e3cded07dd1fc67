package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.Simulated;
import io.whatnot.client.internal.base.ClientOptions;
import io.whatnot.client.internal.wire.InProcessWire;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.testing.TestSize;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * The machine is short of threads, files or memory for a while: now and then connections can't be opened and frames can't be
 * sent, and timers are late. Afterwards the client works again by itself: commands, locks, and watches that began before.
 */
final class ShortageAtRandomTest {
    private static final int SEEDS = TestSize.of("shortage.seeds", 50, 500);
    private static final long FIRST_SEED = Long.getLong("shortage.seed", 1);

    private static final class Run implements Wire, Scheduler {
        private final SplittableRandom random;
        private final VirtualClock clock = new VirtualClock();
        private final Engine engine;
        private final Wire nodes;
        private final List<FrameStream<?>> streams = new ArrayList<>();
        private final List<String> seen = new ArrayList<>();
        private final Namespace ns;
        private boolean isShort;
        private int failures;

        Run(long seed) {
            random = new SplittableRandom(seed);
            engine = new Engine(
                    new Engine.Options("test", InProcessWire.ENDPOINT, 500),
                    new DirectLog(),
                    clock,
                    Runnable::run,
                    Runnable::run,
                    InProcessWire.NOWHERE);
            engine.start();
            nodes = new InProcessWire(engine);
            ClientOptions options = Simulated.options(List.of(InProcessWire.ENDPOINT), "ann", "", 10_000, 5_000, 0.01);
            ns = Simulated.client(
                            options, this, this, clock.wallClock(), Runnable::run, Runnable::run, new Random(seed))
                    .namespace("shop");
        }

        private void mayFail() {
            if (isShort && random.nextInt(3) != 0) {
                failures++;
                throw new OutOfMemoryError("unable to create native thread, the test pretends");
            }
        }

        // ---- what the client is given

        @Override
        public long nanoTime() {
            return clock.nanoTime();
        }

        @Override
        public Timer schedule(long delayMillis, Runnable task) {
            long lateMillis = isShort ? random.nextInt(2_000) : 0;
            return clock.schedule(delayMillis + lateMillis, () -> {
                try {
                    task.run();
                } catch (OutOfMemoryError e) {
                    failures++; // the timer's thread survives that, as the real one does
                }
            });
        }

        @Override
        public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener) {
            mayFail();
            return failing(nodes.control(endpoint, listener));
        }

        @Override
        public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> listener) {
            mayFail();
            return failing(nodes.watch(endpoint, listener));
        }

        @Override
        public CompletableFuture<V1.StatusReply> status(String endpoint) {
            return nodes.status(endpoint);
        }

        @Override
        public void close() {}

        private <T> FrameStream<T> failing(FrameStream<T> stream) {
            streams.add(stream);
            return new FrameStream<>() {
                @Override
                public boolean isReady() {
                    return stream.isReady();
                }

                @Override
                public void send(T frame) {
                    mayFail();
                    stream.send(frame);
                }

                @Override
                public void close() {
                    stream.close();
                }

                @Override
                public void fail(StreamFailure why) {
                    stream.fail(why);
                }
            };
        }

        // ---- the run

        void run() {
            ns.watch("/")
                    .recursive()
                    .start((at, events) ->
                            events.forEach(event -> seen.add(event.path().toString())));
            for (int i = 0; i < 60; i++) {
                isShort = i > 10 && i < 50 && random.nextInt(4) != 0;
                try {
                    step(i);
                } catch (OutOfMemoryError e) {
                    failures++; // this call fails, and no other
                }
            }
            isShort = false;
            clock.pass(Duration.ofSeconds(30));
            for (int i = 0; i < 2; i++) {
                String path = "/last/" + i;
                CompletableFuture<?> put = ns.putAsync(path, Value.of("1"), Put.with());
                CompletableFuture<?> lock =
                        ns.lease("/lock").composeAsync(lease -> CompletableFuture.completedFuture("done"));
                clock.pass(Duration.ofSeconds(4));
                assertThat(put).as("a put after the shortage").isCompleted();
                assertThat(lock).as("a lock after the shortage").isCompleted();
                assertThat(seen).as("what the watch has seen").contains(path);
            }
        }

        private void step(int i) {
            switch (random.nextInt(6)) {
                case 0 -> ns.putAsync("/a/" + i, Value.of("1"), Put.with());
                case 1 -> ns.lease("/lock").composeAsync(lease -> CompletableFuture.completedFuture("done"));
                case 2 -> {
                    if (!streams.isEmpty()) {
                        streams.remove(random.nextInt(streams.size()))
                                .fail(new StreamFailure(StreamFailure.Kind.UNREACHABLE, "the connection broke"));
                    }
                }
                case 3 -> clock.passMillis(random.nextInt(5_000));
                default -> clock.passMillis(random.nextInt(300));
            }
        }
    }

    @Test
    void afterAShortageTheClientWorksAgainByItself() {
        int failures = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            Run run = new Run(seed);
            try {
                run.run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("again with -Dshortage.seeds=1 -Dshortage.seed=" + seed, e);
            }
            failures += run.failures;
        }
        assertThat(failures).as("failures").isGreaterThan(SEEDS);
    }
}
