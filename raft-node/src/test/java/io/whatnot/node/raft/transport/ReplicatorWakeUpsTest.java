package io.whatnot.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which thread tells a replicator that there are new entries. These tests also notice if a new JRaft does it differently. */
final class ReplicatorWakeUpsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final String group = "g" + UUID.randomUUID();
    private final ReplicatorWakeUps wakeUps = ReplicatorWakeUps.of(group);
    private final ExecutorService loop = Executors.newSingleThreadExecutor(task -> new Thread(task, "loop"));

    @AfterEach
    void stopLoop() {
        loop.shutdown();
    }

    @Test
    void aReplicatorContinuesOnTheEventLoop() throws Exception {
        wakeUps.runOn(loop);

        assertThat(threadOfWakeUp()).isEqualTo("loop");
    }

    @Test
    void withoutAnEventLoopAReplicatorContinuesInThePool() throws Exception {
        wakeUps.runOn(loop);
        wakeUps.runOn(null);

        assertThat(threadOfWakeUp()).startsWith("JRaft");
    }

    @Test
    void afterTheEventLoopHasEndedAReplicatorContinuesInThePool() throws Exception {
        wakeUps.runOn(loop);
        loop.shutdown();

        assertThat(threadOfWakeUp()).startsWith("JRaft");
    }

    @Test
    void otherTasksOfJRaftNeverRunOnTheEventLoop() {
        wakeUps.runOn(loop);
        CompletableFuture<String> thread = new CompletableFuture<>();

        var unused = ThreadPoolsFactory.runClosureInThread(
                group, status -> thread.complete(Thread.currentThread().getName()));

        assertThat(thread).succeedsWithin(PATIENCE).asString().startsWith("JRaft");
    }

    /** Waits like a replicator that has not seen the last entry of the log, so JRaft wakes it at once. */
    private String threadOfWakeUp() throws Exception {
        LogManagerImpl log = new LogManagerImpl();
        Field groupId = LogManagerImpl.class.getDeclaredField("groupId"); // init would need a whole node
        groupId.setAccessible(true);
        groupId.set(log, group);
        CompletableFuture<String> thread = new CompletableFuture<>();
        log.wait(-1, (argument, error) -> thread.complete(Thread.currentThread().getName()), null);
        return assertThat(thread).succeedsWithin(PATIENCE).actual();
    }
}
