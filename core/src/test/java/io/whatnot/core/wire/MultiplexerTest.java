package io.whatnot.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

final class MultiplexerTest {
    private final Queue<String> failed = new ConcurrentLinkedQueue<>();
    private final Multiplexer<String> calls = new Multiplexer<>((call, why) -> failed.add(call + ": " + why));

    @Test
    void anAnswerFindsItsCallOnce() {
        long first = calls.add("first");
        long second = calls.add("second");

        assertThat(calls.take(second)).isEqualTo("second");
        assertThat(calls.take(second)).isNull();
        assertThat(calls.take(calls.nextId())).isNull();
        assertThat(calls.unanswered()).containsOnlyKeys(first);
    }

    @Test
    void theEndFailsUnansweredAndLaterCalls() {
        calls.take(calls.add("answered"));
        calls.add("unanswered");

        calls.end("closed");
        calls.add("later");

        assertThat(failed).containsExactly("unanswered: closed", "later: closed");
    }

    @RepeatedTest(10)
    void callsThatAreAddedDuringTheEndFailExactlyOnce() throws InterruptedException {
        Thread caller = new Thread(() -> {
            for (int i = 0; i < 10_000; i++) {
                calls.add("call " + i);
            }
        });
        caller.start();
        while (calls.unanswered().size() < 100 && caller.isAlive()) {
            Thread.onSpinWait();
        }

        calls.end("closed");
        caller.join();

        assertThat(failed).hasSize(10_000).doesNotHaveDuplicates();
    }
}
