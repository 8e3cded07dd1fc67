package io.whatnot.testing;

import io.whatnot.client.NamespaceManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.time.Duration;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;
import org.testcontainers.utility.DockerImageName;

/**
 * A real node in a container, which is a cluster of its own. Needs {@code org.testcontainers:testcontainers} 2 as a dependency of the test. {@link #start}
 * returns when the node serves, after some seconds.
 *
 * <p>{@link #stop} removes all that is in it. Started again, it is a new cluster at the same endpoint: connect to it anew.
 */
public final class WhatnotContainer extends GenericContainer<WhatnotContainer> {
    private static final int PORT_INSIDE = 7400;

    /** On the machine of the containers; 0 until the first start. */
    private int port;

    /**
     * Starts nothing yet.
     *
     * @param image an image with a node, as {@code conf/container/Dockerfile} makes it
     */
    public WhatnotContainer(String image) {
        super(DockerImageName.parse(image));
        waitingFor(new UntilItServes());
    }

    /** Clients go to the endpoint that the leader calls its own. So the node has to know the port outside its container, which is chosen before the start. */
    @Override
    protected void configure() {
        if (port == 0) {
            port = freePort();
            addFixedExposedPort(port, PORT_INSIDE);
        }
        withEnv("WHATNOT_NODE", "n1");
        withEnv("WHATNOT_NODES", "n1=" + endpoints() + "/127.0.0.1:7401");
        withEnv("WHATNOT_LISTEN_CLIENT", "0.0.0.0:" + PORT_INSIDE);
        withEnv("WHATNOT_LISTEN_RAFT", "127.0.0.1:7401");
        withEnv("WHATNOT_INSECURE", "true");
    }

    private static int freePort() {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException("there is no free port for the node", e);
        }
    }

    /**
     * What {@link NamespaceManager#connect} takes to connect to it.
     *
     * @throws IllegalStateException before the first start
     */
    public String endpoints() {
        if (port == 0) {
            throw new IllegalStateException("the container has no endpoint yet: call start() first");
        }
        return getHost() + ":" + port;
    }

    private static final class UntilItServes extends AbstractWaitStrategy {
        private static final Duration ANSWER_MAX = Duration.ofSeconds(1);
        private static final long PAUSE_MILLIS = 100;

        @Override
        protected void waitUntilReady() {
            long start = System.nanoTime();
            String endpoint = waitStrategyTarget.getHost() + ":" + waitStrategyTarget.getMappedPort(PORT_INSIDE);
            try (NamespaceManager client =
                    NamespaceManager.builder().withoutTls().connect(endpoint)) {
                while (client.nodes(ANSWER_MAX).stream()
                        .noneMatch(node -> node.role().equals("leader"))) {
                    if (!waitStrategyTarget.isRunning()) {
                        throw new ContainerLaunchException("the node has ended; its output says why");
                    }
                    if (System.nanoTime() - start > startupTimeout.toNanos()) {
                        throw new ContainerLaunchException("the node at " + endpoint + " does not serve after "
                                + startupTimeout.toSeconds() + " s; its output may say why");
                    }
                    Thread.sleep(PAUSE_MILLIS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ContainerLaunchException("interrupted while the node started", e);
            }
        }
    }
}
