package io.whatnot.core.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.testing.TestSize;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class SerialExecutorTest {
    @Test
    void aTaskThatTheExecutorRefusedRunsWithTheNext() {
        List<String> ran = new ArrayList<>();
        boolean[] refuses = {true};
        SerialExecutor serial = new SerialExecutor(turn -> {
            if (refuses[0]) {
                throw new OutOfMemoryError("unable to create native thread, the test pretends");
            }
            turn.run();
        });
        serial.execute(() -> ran.add("first"));
        assertThat(serial.pending()).isEqualTo(1);
        refuses[0] = false;
        serial.execute(() -> ran.add("second"));
        assertThat(ran).containsExactly("first", "second");
        assertThat(serial.pending()).isZero();
    }

    @Test
    void aTaskRunsOnItsCallerOnlyWhileNoOtherWaitsOrRuns() {
        List<String> ran = new ArrayList<>();
        List<Runnable> turns = new ArrayList<>();
        SerialExecutor serial = new SerialExecutor(turns::add);

        assertThat(serial.runIfIdle(() -> {
                    ran.add("inside: " + serial.runIfIdle(() -> ran.add("never")));
                    serial.execute(() -> ran.add("queued"));
                }))
                .isTrue();
        assertThat(serial.runIfIdle(() -> ran.add("never"))).isFalse();
        turns.remove(0).run();

        assertThat(ran).containsExactly("inside: false", "queued");
        assertThat(serial.pending()).isZero();
    }

    /** The executor refuses turns, accepts them and throws, runs refused ones, and runs them late. */
    @Test
    void whateverTheExecutorDoesTasksRunOnceAndInOrder() {
        for (long seed = 1; seed <= TestSize.of(200, 2_000); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Runnable> turns = new ArrayList<>();
            SerialExecutor serial = new SerialExecutor(turn -> {
                int way = random.nextInt(5);
                if (way == 0) {
                    turn.run();
                } else if (way != 1) {
                    turns.add(turn);
                }
                if (way == 1 || way == 2) {
                    throw new RejectedExecutionException("full");
                }
            });
            List<Integer> ran = new ArrayList<>();
            List<Integer> expected = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                int task = i;
                expected.add(task);
                serial.execute(() -> ran.add(task));
                while (!turns.isEmpty() && random.nextBoolean()) {
                    turns.remove(random.nextInt(turns.size())).run();
                }
            }
            for (int i = 0; serial.pending() > 0 && i < 100; i++) {
                int task = expected.size();
                expected.add(task);
                serial.execute(() -> ran.add(task));
                List<Runnable> left = List.copyOf(turns);
                turns.clear();
                left.forEach(Runnable::run);
            }
            assertThat(ran).as("seed " + seed).isEqualTo(expected);
        }
    }
}
