package io.whatnot.node.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

final class LogStateMachineTest {
    @Test
    void aSnapshotThatComesTooLateForAStoppingNodeIsNoWarning() {
        assertThat(logOf(new Status(RaftError.EPERM, "Is stopped."))).doesNotContain("the snapshot failed");
        assertThat(logOf(new Status(RaftError.EHOSTDOWN, "The raft node is down.")))
                .doesNotContain("the snapshot failed");
    }

    @Test
    void aSnapshotThatCannotBeWrittenIsAWarning() {
        assertThat(logOf(new Status(RaftError.EIO, "no space"))).contains("WARN", "the snapshot failed: no space");
    }

    private static String logOf(Status failure) {
        PrintStream usual = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, UTF_8));
        try {
            LogStateMachine.logFailedSnapshot(failure);
        } finally {
            System.setErr(usual);
        }
        return log.toString(UTF_8);
    }
}
