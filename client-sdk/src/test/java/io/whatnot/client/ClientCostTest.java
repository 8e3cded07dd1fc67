package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.state.cost.CountingLoader;
import io.whatnot.core.state.cost.StepCount;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counts the client's steps at two sizes, so that the result does not depend on the machine. */
final class ClientCostTest {
    /** Many owners give up their wait for one lock, as after an interrupt, and each asks for another lock at once. */
    public static final class MassInterrupt implements IntToLongFunction {
        @Override
        public long applyAsLong(int owners) {
            FakeCluster cluster = new FakeCluster("a:1");
            Namespace shop = cluster.client().namespace("shop");
            shop.lease("/hot").acquireAsync().join();
            List<CompletableFuture<LeaseContext>> waiting = IntStream.range(0, owners)
                    .mapToObj(i -> shop.lease("/hot").owner("o" + i).acquireAsync())
                    .toList();
            Queue<FakeCall> cancels = new ArrayDeque<>();
            cluster.node("a:1").every(FakeCall.of(LeaseCommand.Cancel.class), cancels::add);

            long steps = StepCount.of(
                    () -> {
                        for (int i = 0; i < owners; i++) {
                            waiting.get(i).cancel(false);
                            shop.lease("/own/" + i).owner("o" + i).acquireAsync();
                        }
                        while (!cancels.isEmpty()) {
                            cancels.remove().carryOutAndAnswer();
                        }
                    },
                    1_000_000_000);

            assertThat(cluster.leases()).hasSize(owners + 1);
            return steps;
        }
    }

    @Test
    void massInterruptsCostLinearTime() throws ReflectiveOperationException {
        var steps = (IntToLongFunction) new CountingLoader("io.whatnot.client.", name -> name.contains(".internal."))
                .loadClass(MassInterrupt.class.getName())
                .getConstructor()
                .newInstance();

        long few = steps.applyAsLong(500);

        assertThat(steps.applyAsLong(4_000)).isBetween(7 * few, 10 * few);
    }
}
