package io.whatnot.node.port.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.Origin;
import io.whatnot.core.wire.Peer;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.NodeHosts;
import io.whatnot.node.net.LogLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An operator's word reaches an instance without a leader, and nobody else's does. */
final class FoundCallsTest {
    private final LogLoop loop = new LogLoop(false);
    private final SystemScheduler scheduler = new SystemScheduler("test-ticker");
    private final AtomicInteger asked = new AtomicInteger();
    /** Never started, so it has no leader. */
    private final Engine engine = new Engine(
            new Engine.Options("test", "here", 500),
            new DirectLog(),
            scheduler,
            Runnable::run,
            Runnable::run,
            Wires.plain());

    @AfterEach
    void stop() {
        engine.close();
        scheduler.close();
        loop.close();
    }

    private V1.StatusReply status() {
        return engine.status().setNode("n1").build();
    }

    private CompletableFuture<String> foundOnce() {
        return asked.incrementAndGet() == 1
                ? CompletableFuture.completedFuture("founded")
                : CompletableFuture.failedFuture(new IllegalStateException("it has a leader"));
    }

    private Gatekeeper gatekeeper(boolean hasAccessControl) {
        return new Gatekeeper(engine, hasAccessControl, false, null, null, Runnable::run);
    }

    private ClientServer server(@Nullable Supplier<CompletableFuture<String>> instance) throws IOException {
        return new ClientServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                loop,
                ClientServer.Limits.of(10),
                engine,
                "test",
                new NodeHosts(List::of, Runnable::run),
                gatekeeper(false),
                this::status,
                instance);
    }

    @Test
    void onlyTheFirstEndpointIsAskedAndItsAnswerComesBack() throws Exception {
        try (ClientServer elastic = server(this::foundOnce);
                ClientServer other = server(null);
                NamespaceManager first =
                        NamespaceManager.connect("127.0.0.1:" + elastic.port() + ",127.0.0.1:" + other.port());
                NamespaceManager second =
                        NamespaceManager.connect("127.0.0.1:" + other.port() + ",127.0.0.1:" + elastic.port())) {
            assertThatThrownBy(second.admin()::foundAcceptingTwoClusters)
                    .isInstanceOfSatisfying(
                            WhatnotException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED))
                    .hasMessageContaining("not the client port of an elastic instance");
            assertThat(first.admin().foundAcceptingTwoClusters()).isEqualTo("n1: founded");
            assertThatThrownBy(first.admin()::foundAcceptingTwoClusters)
                    .isInstanceOfSatisfying(
                            WhatnotException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CONDITION_FAILED))
                    .hasMessageContaining("refuses: it has a leader");
        }
    }

    @Test
    void onlyAdministratorsAreHeard() {
        assertThat(refusal(false, Peer.at(Origin.ELSEWHERE))).contains("PERMISSION_DENIED", "WHATNOT_SECRET");
        assertThat(refusal(false, Peer.at(Origin.NODE))).contains("only by loopback");
        assertThat(refusal(true, new Peer(Origin.SECRET, "bob", false, Peer.FOR_GOOD, 0)))
                .contains("does not know the user bob as an administrator");
        assertThat(asked).hasValue(0);

        assertThat(refusal(false, Peer.at(Origin.SECRET))).isEmpty();
        assertThat(refusal(true, new Peer(Origin.SECRET, ClusterSecret.USER, true, Peer.FOR_GOOD, 0)))
                .contains("it has a leader");
    }

    /** Empty if the call succeeds. */
    private String refusal(boolean hasAccessControl, Peer peer) {
        StringBuilder refusal = new StringBuilder();
        new FoundCalls(engine, gatekeeper(hasAccessControl), this::status, this::foundOnce)
                .answer(peer, "192.0.2.1", _ -> {}, refusal::append);
        return refusal.toString();
    }
}
