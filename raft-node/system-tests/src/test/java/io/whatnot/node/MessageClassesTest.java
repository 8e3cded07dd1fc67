package io.whatnot.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.google.protobuf.ByteString;
import io.whatnot.node.cluster.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MessageClassesTest {
    /** Protobuf warns once for each class, so this needs a process of its own. */
    public static void main(String[] arguments) throws IOException {
        MessageClasses.useAll();
        LocalSnapshotPbMeta.File.parser().parsePartialFrom(ByteString.EMPTY);
    }

    @Test
    void aNestedMessageOfJRaftCausesNoWarningEither(@TempDir Path folder) throws Exception {
        try (NodeProcess process =
                NodeProcess.start(folder.resolve("log"), MessageClassesTest.class, List.of(), List.of())) {
            assertThat(process.awaitExit()).isZero();
            assertThat(process.output()).doesNotContain("Vulnerable");
        }
    }
}
