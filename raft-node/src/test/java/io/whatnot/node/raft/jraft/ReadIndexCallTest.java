package io.whatnot.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.Status;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.engine.base.ReplicatedLog.ReadIndexCallback;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ReadIndexCallTest {
    private final VirtualScheduler clock = new VirtualScheduler();
    private final List<String> outcomes = new CopyOnWriteArrayList<>();
    private @Nullable WeakReference<ReadIndexCallback> callback;

    private ReadIndexCall call() {
        ReadIndexCallback reads = new ReadIndexCallback() {
            @Override
            public void caughtUp() {
                outcomes.add("caught up");
            }

            @Override
            public void failed(String why) {
                outcomes.add(why);
            }
        };
        callback = new WeakReference<>(reads);
        return new ReadIndexCall(reads, Runnable::run, clock);
    }

    @Test
    void anAnsweredCallDoesNotKeepItsReadsInMemory() {
        ReadIndexCall call = call();

        call.run(Status.OK());

        try {
            await().until(() -> {
                System.gc();
                return callback != null && callback.get() == null;
            });
        } finally {
            Reference.reachabilityFence(call);
        }
        assertThat(outcomes).containsExactly("caught up");
    }

    @Test
    void aCallWithoutAnAnswerFailsAfterTwoSeconds() {
        call();

        clock.pass(1_999);
        assertThat(outcomes).isEmpty();
        clock.pass(1);
        assertThat(outcomes).containsExactly("read-index request timeout");
    }

    @Test
    void anAnsweredCallLeavesNoTimer() {
        call().run(Status.OK());

        assertThat(clock.pending()).isZero();
    }

    @Test
    void onlyTheFirstOutcomeCounts() {
        ReadIndexCall call = call();

        call.fail("the node is stopping");
        call.run(Status.OK());
        call.fail("again");

        assertThat(outcomes).containsExactly("the node is stopping");
    }
}
