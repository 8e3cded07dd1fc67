package io.whatnot.node.port.etcd.connection;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.node.access.Authenticator;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.NodeHosts;
import java.util.List;
import java.util.concurrent.Executor;

/** An engine without access control, for tests of connections whose methods never use it. */
public final class TestEngine implements AutoCloseable {
    private final SystemScheduler scheduler = new SystemScheduler("test-ticker");
    private final Engine engine = new Engine(
            new Engine.Options("test", "here", 500),
            new DirectLog(),
            scheduler,
            Runnable::run,
            Runnable::run,
            Wires.plain());

    volatile boolean hasLostLeader;

    public Connections connections(Connections.Limits limits, Executor encoders) {
        Gatekeeper gatekeeper = new Gatekeeper(engine, false, false, null, null, Runnable::run);
        Authenticator authenticator = new Authenticator("test", new NodeHosts(List::of, Runnable::run), gatekeeper);
        return new Connections(
                new Connections.Node(
                        engine, authenticator, gatekeeper, false, () -> hasLostLeader, scheduler, encoders),
                limits);
    }

    @Override
    public void close() {
        engine.close();
        scheduler.close();
    }
}
