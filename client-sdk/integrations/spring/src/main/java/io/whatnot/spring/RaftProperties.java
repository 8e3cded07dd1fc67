package io.whatnot.spring;

import static io.whatnot.spring.ElasticProperties.checked;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Raft;
import io.whatnot.core.wire.Endpoints;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * A fixed list of machines whose instances are the cluster. Each names itself in {@code whatnot.address}.
 *
 * @param nodes The addresses of all instances, as host:port,host:port. It is the same list in all of them.
 * @param data With nodes: a folder of this instance that survives restarts. It holds only the instance's votes.
 */
@ConfigurationProperties("whatnot.raft")
public record RaftProperties(
        @DefaultValue List<String> nodes, @Nullable String data) {
    /** Drops blanks and quotes around the values. */
    public RaftProperties {
        nodes = nodes.stream()
                .flatMap(node -> Stream.ofNullable(ElasticProperties.clean(node)))
                .toList();
        data = ElasticProperties.clean(data);
    }

    boolean isSet() {
        return !nodes.isEmpty() || data != null;
    }

    /** @param hasOtherWay whether endpoints or peers are set too */
    void applyTo(NamespaceManager.Builder builder, @Nullable String address, boolean hasOtherWay) {
        if (hasOtherWay) {
            throw new WrongPropertyException(
                    "whatnot.raft is set, and so is whatnot.endpoints or whatnot.peers", "Remove one of them.");
        }
        if (nodes.isEmpty() || data == null || address == null) {
            throw new WrongPropertyException(
                    "a fixed list of instances needs whatnot.raft.nodes, whatnot.raft.data and whatnot.address",
                    "Set all three: the addresses of all instances, a folder that survives restarts, and this instance's address.");
        }
        String own = checked("address", () -> Endpoints.checked(address));
        if (!checked("raft.nodes", () -> nodes.stream().map(Endpoints::checked).toList())
                .contains(own)) {
            throw new WrongPropertyException(
                    "whatnot.address is " + address + ", which is not among whatnot.raft.nodes",
                    "List all instances there, each as it names itself.");
        }
        Raft node = checked("raft.nodes", () -> Raft.node(own, nodes.toArray(String[]::new)));
        String folder = data;
        builder.withRaft(checked("raft.data", () -> node.data(Path.of(folder))));
    }
}
