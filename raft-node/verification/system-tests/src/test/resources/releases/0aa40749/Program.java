import io.whatnot.client.*;
import io.whatnot.core.model.*;
import java.io.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;

/** A program for the release 0aa40749. Never adapt it to a later version. */
public final class Program {
    public static void main(String[] arguments) throws Exception {
        try (NamespaceManager whatnot = new Wrapper(Everyday.connect("program", arguments[0]));
                NamespaceManager rival = Everyday.connect("rival", arguments[0])) {
            Everyday.run(whatnot, rival);
            recipes(whatnot.namespace("recipes"));
            backupAndRestore(whatnot);
            Everyday.say("healthy", whatnot.health().isHealthy(), whatnot.nodes(Everyday.LONG).get(0).role());
            Everyday.say("access control", whatnot.access().whoAmI().accessControl());
            whatnot.admin().sessions(Consistency.LINEARIZABLE).forEach(it -> Everyday.say("session", it.session().name()));
        }
        // A user's fake returns results that it has made itself.
        Result.Locks locks = new Result.Locks(new Revision(7), 5, List.of(), List.of(), true);
        Everyday.say("fake locks", locks.revision(), locks.timeMillis(), locks.more());
    }

    private static void recipes(Namespace namespace) throws Exception {
        ClusterSemaphore semaphore = namespace.semaphore("/semaphore", 3);
        semaphore.acquire(2);
        Everyday.say("permits", semaphore.availablePermits(), namespace.pools().size());
        ClusterLatch latch = namespace.latch("/latch", 1);
        latch.countDown();
        Everyday.say("latch", latch.await(Everyday.LONG), latch.count());
        for (int time = 0; time < 2; time++) {
            Everyday.say("ran", namespace.runOnce("/job", Instant.EPOCH, lease -> Everyday.say("job")));
        }
        try (SubtreeCache<String> cache = namespace.cache("/config", Codec.text()::decode);
                KeptElement kept = namespace.keep("/config/kept", Codec.text().encode("kept"))) {
            cache.await(namespace.put("/config/mode", Codec.text().encode("fast")).revision(), Everyday.LONG);
            Everyday.say("cache", new TreeMap<>(cache.contents().values()));
        }
    }

    private static void backupAndRestore(NamespaceManager whatnot) throws Exception {
        whatnot.admin().dropNamespace("recipes");
        Path file = Path.of("backup.jsonl");
        try (OutputStream out = Files.newOutputStream(file)) {
            Everyday.say("backup", whatnot.admin().backup(out).get("elements"));
        }
        whatnot.admin().dropNamespace("shop");
        Everyday.say("restored", whatnot.admin().restore(file).complete());
        Everyday.say("apples", whatnot.namespace("shop").get("/stock/apples").orElseThrow().value().text());
    }

    /** A user's own implementation of the interface. */
    private record Wrapper(NamespaceManager real) implements NamespaceManager {
        @Override public Namespace namespace(String name) { return real.namespace(name); }
        @Override public Namespace namespace(String name, Accuracy accuracy) { return real.namespace(name, accuracy); }
        @Override public List<Result.NamespaceView> namespaces() throws InterruptedException { return real.namespaces(); }
        @Override public List<NodeStatus> nodes(Duration wait) throws InterruptedException { return real.nodes(wait); }
        @Override public Health health() { return real.health(); }
        @Override public void createNamespace(String name) throws InterruptedException { real.createNamespace(name); }
        @Override public void dropNamespace(String name) throws InterruptedException { real.dropNamespace(name); }
        @Override public Admin admin() { return real.admin(); }
        @Override public Access access() { return real.access(); }
        @Override public void close() { real.close(); }
    }
}
