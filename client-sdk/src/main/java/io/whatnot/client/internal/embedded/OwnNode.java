package io.whatnot.client.internal.embedded;

import io.whatnot.client.Peers;
import io.whatnot.client.Tls;
import io.whatnot.client.internal.base.ShutdownHook;
import io.whatnot.client.internal.peers.PeersContext;
import io.whatnot.client.internal.peers.RowDirectory;
import io.whatnot.client.internal.peers.SelfListedPeers;
import io.whatnot.client.internal.wire.InProcessWire;
import io.whatnot.client.internal.wire.OwnInstanceWire;
import io.whatnot.core.embedded.ElasticNode;
import io.whatnot.core.embedded.ElasticNode.Condition;
import io.whatnot.core.embedded.EmbeddedNode;
import io.whatnot.core.embedded.NodeStarter;
import io.whatnot.core.model.Secret;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.Wire;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The node embedded in a manager's process. If it fails, the manager continues with the other nodes.
 *
 * <p>An elastic node leaves its cluster when the JVM shuts down. It stays open, because the application's own shutdown
 * hooks may still use the manager.
 */
public final class OwnNode implements AutoCloseable {
    private final EmbeddedNode node;
    private final @Nullable RowDirectory directory;
    private final List<String> seeds;
    private final @Nullable String secretText;
    private final CompletableFuture<Void> closing = new CompletableFuture<>();
    private final CompletableFuture<Void> closed;
    private final long foundingMillis;
    private volatile String failure = "";
    private volatile boolean hasCaughtUp;

    /**
     * Starts the node.
     *
     * @param threads makes a thread that is not started yet
     * @throws IllegalArgumentException if a setting is wrong
     * @throws IllegalStateException if the class path has no {@link NodeStarter}
     * @throws UncheckedIOException if its folder or its addresses can't be used
     */
    public OwnNode(
            Logger log,
            NodeOptions.Plan plan,
            Function<Runnable, Thread> threads,
            RandomGenerator random,
            LongSupplier nanoTime) {
        Peers peers = plan.peers();
        NodeStarter starter = starter(peers != null);
        this.foundingMillis = peers == null
                ? 0
                : peers.trustedAfter()
                        .map(time -> time.toMillis() + TtlBounds.USUAL_MILLIS)
                        .orElse(0L);
        CompletableFuture<Void> failed = new CompletableFuture<>();
        try {
            if (peers instanceof SelfListedPeers selfListed) {
                DirectoryStart started = DirectoryStart.of(
                        starter,
                        plan,
                        selfListed,
                        new PeersContext(
                                task -> threads.apply(task).start(),
                                random,
                                nanoTime,
                                log,
                                NodeStarter.temporaryFolder(plan.settings())));
                this.node = started.node();
                this.directory = started.directory();
            } else {
                this.node = peers != null
                        ? starter.startElastic(plan.settings(), peers, plan.audit())
                        : starter.start(plan.settings(), plan.audit(), why -> {
                            log.error(
                                    "the node in this process has stopped: {}. The client continues with the other nodes",
                                    why);
                            failure = "its node has stopped: " + why;
                            failed.complete(null);
                        });
                this.directory = null;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the node can't start: " + e.getMessage(), e);
        }
        this.seeds = plan.seeds();
        this.secretText = plan.settings().get(ElasticSettings.SECRET);
        this.closed = closing.thenRun(this::stop);
        failed.thenRunAsync(this::close, task -> threads.apply(task).start());
        if (node instanceof ElasticNode elastic) {
            ShutdownHook hook = new ShutdownHook(threads.apply(() -> leave(elastic)));
            hook.add();
            closed.whenComplete((done, failure) -> hook.remove()); // until then, the JVM must wait for the leaving
        }
    }

    private static NodeStarter starter(boolean isElastic) {
        if ("runtime".equals(System.getProperty("org.graalvm.nativeimage.imagecode"))) {
            throw new IllegalStateException("a node can't run in a native image, because its Raft library needs"
                    + " reflection. Run the application on a JVM, or connect it to servers");
        }
        String needs = isElastic
                ? "an elastic cluster needs the module io.whatnot:whatnot-embedded"
                : "withRaft(...) needs the module io.whatnot:whatnot-raft-node";
        return ServiceLoader.load(NodeStarter.class)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException(needs + ", which is not on the class path: add it as a dependency"));
    }

    private void leave(ElasticNode elastic) {
        if (closing.isDone()) {
            closed.join();
        } else {
            elastic.leave();
        }
    }

    private void stop() {
        try {
            node.close();
        } finally {
            if (directory != null) {
                directory.close();
            }
        }
    }

    /** The credentials that accept the keys of the node's peers; null if it has other TLS, or none. */
    public @Nullable CurrentSecret secret() {
        return directory == null ? null : directory.secret();
    }

    public boolean isElastic() {
        return node instanceof ElasticNode;
    }

    /**
     * Returns the endpoints for the manager, starting with this node. They include the seeds, because this node may fail
     * before the client has learned of others. An elastic node always shows the way, so its endpoint is enough.
     */
    public List<String> endpoints() {
        return isElastic()
                ? List.of(node.endpoints().get(0))
                : Stream.concat(node.endpoints().stream(), seeds.stream())
                        .distinct()
                        .toList();
    }

    /** Why an elastic node has no cluster now; empty if it has one. Does not block. */
    public String waitsFor() {
        return node instanceof ElasticNode elastic ? elastic.waitsFor() : "";
    }

    /** See {@link ElasticNode#waitMillis}. */
    public long waitMillis() {
        return node instanceof ElasticNode elastic ? elastic.waitMillis() : 0;
    }

    /** What a founding by timing takes, which is known before the node has asked its platform; 0 if there is no such founding. */
    public long foundingMillis() {
        return foundingMillis;
    }

    /** A node with a folder does not start again by itself, so its failure is a damage. Does not block. */
    public Condition condition() {
        if (node instanceof ElasticNode elastic) {
            return elastic.condition();
        }
        String failed = failure;
        if (!hasCaughtUp && node.engine().hasCaughtUp()) {
            hasCaughtUp = true;
        }
        String unready = failed.isEmpty() ? "its node has not caught up with the other nodes yet" : failed;
        return new Condition(hasCaughtUp ? "" : unready, failed, failed, 0, "");
    }

    /** See {@link ElasticNode#sessionIs}. */
    public void sessionIs(Secret session) {
        if (node instanceof ElasticNode elastic) {
            elastic.sessionIs(session);
        }
    }

    /** See {@link ElasticNode#leasesAreOf}; empty for none. */
    public void leasesAreOf(OptionalLong epoch) {
        if (node instanceof ElasticNode elastic) {
            elastic.leasesAreOf(epoch.orElse(ElasticNode.NO_LEASES));
        }
    }

    /** See {@link ElasticNode#watchClient}. */
    public void watchClient(BooleanSupplier isCutOff) {
        if (node instanceof ElasticNode elastic) {
            elastic.watchClient(isCutOff);
        }
    }

    /** What the node knows of its cluster now. Does not block. */
    public V1.StatusReply status() {
        return node.engine().status().build();
    }

    /**
     * Returns a wire that reaches an elastic node without a socket, if its client has nothing else to show than the node's secret.
     *
     * @param loop the event loop of the sockets
     */
    public Wire shortcut(Wire sockets, Executor loop, @Nullable Tls tls) {
        boolean showsOnlyTheSecret =
                tls == null ? secretText == null : secretText != null && secretText.equals(tls.secret());
        return node instanceof ElasticNode elastic && showsOnlyTheSecret
                ? new OwnInstanceWire(elastic, loop, sockets)
                : sockets;
    }

    /** Returns an in-process wire to the node. Not for an elastic node, which replaces its engine. */
    public Wire wire() {
        return new InProcessWire(node.engine());
    }

    /** Stops the node and waits until it has stopped. An elastic node first leaves its cluster. Idempotent. */
    @Override
    public void close() {
        closing.complete(null);
        closed.join();
    }
}
