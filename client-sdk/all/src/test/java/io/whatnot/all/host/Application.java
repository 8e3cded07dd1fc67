package io.whatnot.all.host;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.jdbcx.JdbcDataSource;

/** Two instances take locks and share a cache. It also fails if a thread is left. */
public final class Application {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private Application() {}

    public static void main(String[] endpoints) throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1");
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (NamespaceManager first = start(database, endpoints[0])) {
            first.namespace("shop").put("/early", Value.of("x"));
            try (NamespaceManager second = start(database, endpoints[1])) {
                while (!second.readiness().isReady()) {
                    Thread.sleep(50);
                }
                share(first.namespace("shop"), second.namespace("shop"));
                require(
                        Thread.getAllStackTraces().keySet().stream()
                                .noneMatch(thread -> thread.getName().matches("ReadOnlyService.*|JRaft-\\w+Timer.*")),
                        "JRaft has threads of its own for its timers");
            }
        }
        // As Tomcat looks for them.
        List<String> left = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread)
                        && !(thread instanceof ForkJoinWorkerThread)
                        && Application.class.getClassLoader().equals(thread.getContextClassLoader()))
                .map(Thread::getName)
                .toList();
        require(left.isEmpty(), "threads are left: " + left);
    }

    private static NamespaceManager start(JdbcDataSource database, String endpoint) {
        return NamespaceManager.builder()
                .cluster("shop")
                .withPeers(Peers.jdbc(database))
                .withAddress(endpoint)
                .requestTimeout(PATIENCE)
                .build();
    }

    private static void share(Namespace first, Namespace second) throws InterruptedException {
        try (LeaseContext held = first.lease("/job").acquire()) {
            require(second.lease("/job").tryAcquire().isEmpty() && held.isHeld(), "a lock has two holders");
        }
        second.lease("/job").acquire().close();

        AtomicInteger price = new AtomicInteger(1);
        CoherentCache<String, Integer> writer =
                CoherentCache.in(first, "/prices").build(key -> price.get());
        CoherentCache<String, Integer> reader =
                CoherentCache.in(second, "/prices").build(key -> price.get());
        while (reader.stats().hits() == 0) {
            reader.get("tea");
            Thread.sleep(10);
        }
        price.set(2);
        writer.invalidate("tea");
        require(reader.get("tea") == 2, "the price is stale");
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new AssertionError(problem);
        }
    }
}
