package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Target;
import io.whatnot.core.testing.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Asynchronous locks under every failure of the stage, the executor and the caller, in a random order of all steps. In the end
 * every lock is free, every future is done, and no body has run twice or without its lock.
 */
final class AsyncLeasesAtRandomTest {
    private static final int SEEDS = TestSize.of("async.seeds", 100, 300);
    private static final long FIRST_SEED = Long.getLong("async.seed", 1);
    private static final int STEPS = 60;

    private static final class Run {
        final SplittableRandom random;
        final FakeCluster cluster = new FakeCluster("a:1", "b:2").at(8);
        /** Callbacks run in any order: in a real client several threads run them. */
        final List<Runnable> callbacks = new ArrayList<>();

        final Namespace ns;
        final Namespace others = cluster.client().namespace("shop");
        final List<LeaseContext> inTheWay = new ArrayList<>();
        final List<CompletableFuture<?>> results = new ArrayList<>();
        final List<CompletableFuture<String>> stages = new ArrayList<>();
        /** Tasks that executors have accepted and not run yet. */
        List<Runnable> accepted = new ArrayList<>();

        /** What was asked for and what failed, for whoever reads a failure. */
        final List<String> trace = new ArrayList<>();

        int bodies;
        /** Bodies and stages that began without their lock. */
        int withoutLock;

        boolean discarded;

        Run(long seed) throws InterruptedException {
            random = new SplittableRandom(seed);
            ns = cluster.client(cluster.options(), callbacks::add, Runnable::run)
                    .namespace("shop");
            others.pool("/p").create(2);
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                switch (random.nextInt(10)) {
                    case 0 -> ask();
                    case 1 -> othersLock();
                    case 2 -> interfere();
                    case 3 -> completeAStage();
                    case 4 -> runAccepted();
                    case 5 -> disturb();
                    case 6 -> cluster.clock.passMillis(random.nextInt(300));
                    default -> callBack();
                }
            }
            end();
        }

        // ---- requests

        private void ask() {
            boolean claims = random.nextInt(4) == 0;
            if (claims) {
                ClaimRequest request =
                        ns.pool("/p").claim(1 + random.nextInt(2)).waitTimeout(waitTimeout());
                trace.add("claims, future " + results.size());
                if (random.nextBoolean()) {
                    results.add(request.callAsync(executor(), claim -> body(claim)));
                } else {
                    CompletableFuture<SemaphoreClaim> asked = request.acquireAsync();
                    asked.thenAccept(LeaseContext::releaseAsync);
                    results.add(asked);
                }
                return;
            }
            LeaseRequest request =
                    random.nextBoolean() ? ns.lease("/a") : ns.leaseAll(Target.element("/a"), Target.element("/b"));
            request = request.waitTimeout(waitTimeout());
            int way = random.nextInt(3);
            trace.add("asks for " + request + " in way " + way + ", future " + results.size());
            switch (way) {
                case 0 -> {
                    CompletableFuture<LeaseContext> asked = request.acquireAsync();
                    asked.thenAccept(LeaseContext::releaseAsync);
                    results.add(asked);
                }
                case 1 -> results.add(request.callAsync(executor(), this::body));
                default -> results.add(request.composeAsync(this::stage));
            }
        }

        private Duration waitTimeout() {
            return Duration.ofMillis(random.nextInt(4) == 0 ? 0 : random.nextInt(60_000));
        }

        private void othersLock() {
            if (inTheWay.isEmpty()) {
                others.lease("/a").waitTimeout(Duration.ZERO).acquireAsync().thenAccept(inTheWay::add);
            } else {
                inTheWay.remove(0).releaseAsync();
            }
        }

        // ---- what is done under the lock

        private String body(LeaseContext lease) {
            bodies++;
            withoutLock += cluster.leases().contains(lease.id()) ? 0 : 1;
            if (random.nextInt(3) == 0) {
                AsyncLeasesAtRandomTest.<RuntimeException>throwSneakily(failure());
            }
            return "done";
        }

        private @Nullable CompletionStage<String> stage(LeaseContext lease) {
            withoutLock += cluster.leases().contains(lease.id()) ? 0 : 1;
            CompletableFuture<String> stage = new CompletableFuture<>();
            switch (random.nextInt(6)) {
                case 0 -> stage.complete("done");
                case 1 -> stage.completeExceptionally(failure());
                case 2 -> AsyncLeasesAtRandomTest.<RuntimeException>throwSneakily(failure());
                case 3 -> {
                    return null;
                }
                default -> stages.add(stage);
            }
            return stage;
        }

        private Throwable failure() {
            return switch (random.nextInt(5)) {
                case 0 -> new IllegalStateException("a body fails");
                case 1 -> new TimeoutException("a checked exception");
                case 2 -> new AssertionError("an error");
                case 3 -> new OutOfMemoryError("unable to create native thread, the test pretends");
                default -> new CancellationException();
            };
        }

        /** Somebody completes a stage: as it should be, or in another way. */
        private void completeAStage() {
            if (stages.isEmpty()) {
                return;
            }
            completeSomehow(stages.remove(random.nextInt(stages.size())), "done");
        }

        private <T> void completeSomehow(CompletableFuture<T> future, @Nullable T value) {
            int way = random.nextInt(7);
            trace.add("completes a future or stage in way " + way);
            switch (way) {
                case 0 -> future.cancel(true);
                case 1 -> future.completeExceptionally(new TimeoutException("as orTimeout does"));
                case 2 -> future.complete(value);
                case 3 -> future.completeAsync(() -> value, Runnable::run);
                case 4 -> future.obtrudeValue(value);
                case 5 -> future.obtrudeException(new IllegalStateException("obtruded"));
                default -> future.completeExceptionally(failure());
            }
        }

        // ---- executors

        private Executor executor() {
            int kind = random.nextInt(9);
            trace.add("on executor " + kind);
            return switch (kind) {
                case 0 -> Runnable::run;
                case 1 -> task -> discarded = true;
                case 2 ->
                    task -> {
                        throw new RejectedExecutionException("full");
                    };
                case 3 ->
                    task -> {
                        throw new IllegalStateException("a bug in the executor");
                    };
                case 4 ->
                    task -> {
                        accepted.add(task);
                        throw new OutOfMemoryError("unable to create native thread, the test pretends");
                    };
                case 5 ->
                    task -> {
                        task.run();
                        throw new IllegalStateException("a failure after the task");
                    };
                case 6 ->
                    task -> {
                        accepted.add(task);
                        accepted.add(task);
                    };
                default -> task -> accepted.add(task);
            };
        }

        private void runAccepted() {
            if (random.nextInt(10) == 0) { // the executor is shut down with tasks in its queue
                discarded |= !accepted.isEmpty();
                accepted = new ArrayList<>();
            } else if (!accepted.isEmpty()) {
                accepted.remove(random.nextInt(accepted.size())).run();
            }
        }

        // ---- the caller and the network

        private void interfere() {
            if (!results.isEmpty()) {
                completeSomehow(results.get(random.nextInt(results.size())), null);
            }
        }

        private void callBack() {
            if (!callbacks.isEmpty()) {
                callbacks.remove(random.nextInt(callbacks.size())).run();
            }
        }

        private void disturb() {
            FakeNode node = cluster.nodes().get(random.nextInt(2));
            int kind = random.nextInt(4);
            trace.add("disturbs " + node + " in way " + kind);
            switch (kind) {
                case 0 -> node.breakLines();
                case 1 ->
                    node.next(FakeCall.aCommand(), call -> {
                        call.carryOut();
                        node.breakLines();
                    });
                case 2 -> node.next(FakeCall.aCommand(), call -> node.breakLines());
                default -> cluster.clock.passMillis(random.nextInt(3_000));
            }
        }

        // ---- the end

        private void end() {
            cluster.nodes().forEach(FakeNode::asUsual);
            for (int i = 0; i < 200 && !isOver(); i++) {
                inTheWay.forEach(LeaseContext::releaseAsync);
                inTheWay.clear();
                while (!callbacks.isEmpty() || !stages.isEmpty() || !accepted.isEmpty()) {
                    callBack();
                    completeAStage();
                    if (!accepted.isEmpty()) {
                        accepted.remove(0).run();
                    }
                }
                if (discarded && i % 10 == 5) {
                    System.gc(); // what finds out that nobody has the task any more
                }
                cluster.clock.passMillis(500);
            }
            assertThat(cluster.leases()).as("locks that are left").isEmpty();
            assertThat(cluster.state().locks().waitingCount())
                    .as("requests that wait")
                    .isZero();
            assertThat(withoutLock).as("bodies that began without their lock").isZero();
            assertThat(results).as("futures").allMatch(CompletableFuture::isDone);
        }

        private boolean isOver() {
            return cluster.leases().isEmpty()
                    && cluster.state().locks().waitingCount() == 0
                    && results.stream().allMatch(CompletableFuture::isDone);
        }
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <E extends Throwable> void throwSneakily(Throwable failure) throws E {
        throw (E) failure;
    }

    @Test
    void whateverFailsInTheEndEveryLockIsFreeAndEveryFutureIsDone() throws Exception {
        int bodies = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            Run run = new Run(seed);
            try {
                run.run();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(
                        "again with -Dasync.seeds=1 -Dasync.seed=" + seed + ": " + String.join("\n", run.trace), e);
            }
            bodies += run.bodies;
        }
        assertThat(bodies).as("bodies that ran").isGreaterThan(SEEDS / 4);
    }
}
