package io.whatnot.client;

import io.whatnot.client.internal.ManagerBuilder;
import io.whatnot.client.internal.wire.InProcessWire;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.time.SystemScheduler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/** One node in this process with several clients, which have real threads and stand for processes. */
final class SharedEngine implements AutoCloseable {
    private final SystemScheduler scheduler = new SystemScheduler("test-timer");
    private final List<NamespaceManager> clients = new ArrayList<>();
    private final Engine engine = new Engine(
            new Engine.Options("local", InProcessWire.ENDPOINT, 1_000),
            new DirectLog(),
            scheduler,
            Runnable::run,
            Runnable::run,
            InProcessWire.NOWHERE);

    SharedEngine() {
        engine.start();
    }

    /** A client whose session outlasts every pause of the machine. */
    NamespaceManager client() {
        ManagerBuilder builder = new ManagerBuilder();
        builder.sessionTtl(Duration.ofMinutes(1));
        NamespaceManager client =
                builder.within(new InProcessWire(engine), scheduler, InstantSource.system(), () -> {});
        clients.add(client);
        return client;
    }

    /** The way in for etcd's clients. */
    KeyService keys(String namespace) {
        return engine.keys(namespace);
    }

    @Override
    public void close() {
        clients.forEach(NamespaceManager::close);
        engine.close();
        scheduler.close();
    }
}
