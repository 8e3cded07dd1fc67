package io.whatnot.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.node.cluster.NodeProcess;
import io.whatnot.node.raft.v1.ElasticMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@StartsProcesses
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

    @Test
    void theMembersMessagesAndEnumsAreInitialized(@TempDir Path folder) throws Exception {
        try (NodeProcess process = NodeProcess.start(
                folder.resolve("log"), MessageClassesTest.class, List.of("-Xlog:class+init"), List.of())) {
            assertThat(process.awaitExit()).isZero();
            String output = process.output();
            assertThat(Stream.of(ElasticMessages.class, RpcRequests.class)
                            .flatMap(file -> Stream.of(file.getNestMembers()))
                            .filter(type -> type.isEnum() || Message.class.isAssignableFrom(type)))
                    .isNotEmpty()
                    .allMatch(type ->
                            output.contains("Initializing '" + type.getName().replace('.', '/') + "'"));
        }
    }
}
