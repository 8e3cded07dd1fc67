package io.whatnot.node.port;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.Relocation;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.NodeHosts;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.net.LogLoop;
import io.whatnot.node.net.NodeTransport;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Opens the port of {@code listen.etcd}. The artifact whatnot-etcd provides it as a service. */
public interface EtcdApi {
    /**
     * The parts of the node that the port uses.
     *
     * @param members the current members, including this node
     * @param reads encodes large replies
     */
    record Node(
            NodeConfig config,
            Engine engine,
            Gatekeeper gatekeeper,
            NodeHosts hosts,
            Supplier<List<EtcdMember>> members,
            NodeTransport transport,
            LogLoop log,
            Scheduler scheduler,
            Executor reads) {}

    /** An open port. */
    interface Port extends AutoCloseable {
        /** The counters for the node's status. */
        Map<String, Long> counters();

        @Override
        void close();
    }

    /** Begins to listen. If it can't, the exception says what to do. */
    Port open(NodeConfig.Etcd settings, Node node) throws IOException;

    /** Throws {@link IllegalArgumentException} if the artifact is missing. */
    static EtcdApi load(ClassLoader loader) {
        return ServiceLoader.load(EtcdApi.class, loader)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the setting listen.etcd needs etcd's API. "
                        + (Relocation.isActive()
                                ? "Replace whatnot-all by the separate artifacts and"
                                : "Add the dependency")
                        + " io.whatnot:whatnot-etcd, or remove the setting"));
    }
}
