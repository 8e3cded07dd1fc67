package io.whatnot.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.raft.transport.RaftNodeOptions;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JRaftGlobalsTest {
    @Test
    void peersThatComeAndGoAddNoThreads(@TempDir Path folder) {
        assertThat(threadsFor(20, false, folder)).isEqualTo(1);
    }

    @Test
    void aPeerWhoseEntriesAreReadFromDiskDelaysNoOther(@TempDir Path folder) {
        assertThat(threadsFor(4, true, folder)).isEqualTo(4);
    }

    /** JRaft takes the next executor for each new address. */
    private static long threadsFor(int peers, boolean logOnDisk, Path folder) {
        RaftNodeOptions options = new RaftNodeOptions("test", "n1", null, logOnDisk);
        JRaftGlobals.INSTANCE.acquire(options, folder.resolve("volatile"), false);
        try {
            return Stream.generate(options.getAppendEntriesExecutors()::next)
                    .limit(peers)
                    .map(executor -> CompletableFuture.supplyAsync(Thread::currentThread, executor))
                    .map(CompletableFuture::join)
                    .distinct()
                    .count();
        } finally {
            JRaftGlobals.INSTANCE.release(options);
        }
    }
}
