import io.whatnot.client.*;
import io.whatnot.core.model.*;
import java.io.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;

/** A program for the release 10aeb383. Never adapt it to a later version. */
public final class Program {
    public static void main(String[] arguments) throws Exception {
        try (NamespaceManager whatnot = Everyday.connect("program", arguments[0]);
                NamespaceManager rival = Everyday.connect("rival", arguments[0])) {
            Everyday.run(whatnot, rival);
            recipes(whatnot.namespace("recipes"));
            caching(whatnot.namespace("recipes"), rival.namespace("recipes"));
            topics(whatnot.namespace("recipes"), rival.namespace("recipes"));
            uniqueChildren(whatnot.namespace("recipes"));
            conditionsAndOptions(whatnot.namespace("recipes"));
            keptAndEscaped(whatnot.namespace("recipes"));
            owners(whatnot.namespace("recipes"));
            backupAndRestore(whatnot);
            raiseTokens(whatnot);
            Everyday.say("healthy", whatnot.health().isHealthy(), whatnot.nodes(Everyday.LONG).get(0).role());
            Everyday.say("access control", whatnot.access().whoAmI().accessControl());
            whatnot.admin().sessions(Consistency.LINEARIZABLE).forEach(it -> Everyday.say("session", it.session().name()));
        }
        probesAndClose(Everyday.connect("probed", arguments[0]));
        Permission routes = Permission.allowStartingWith("shop", "/route", Right.READ);
        Everyday.say("starts with", routes.startsWith(), routes.covers(AbsolutePath.parse("/routes/a")));
        Everyday.say("fake refusal", new Result.Detail.RetryAfter(50).millis(), new Result.Detail.RetryAfter(50, true).handOver());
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

    private static void caching(Namespace namespace, Namespace rival) throws Exception {
        Token first;
        try (LeaseContext use = namespace.lease("/cached").cached().acquire()) {
            first = use.token();
            namespace.put("/cached", Value.of("under a use"), Put.with().lease(use.id()));
        }
        try (LeaseContext use = namespace.lease("/cached").cached().acquire()) {
            Everyday.say("same token", use.token().equals(first));
            namespace.locks("/cached", Scope.ELEMENT).held().forEach(it -> Everyday.say("caching", it.caching()));
            Everyday.say("in use", rival.lease("/cached").tryAcquire().isPresent());
        }
        Everyday.say("recalled", rival.lease("/cached").acquire().token().compareTo(first) > 0);
        Everyday.say("cachedLock", namespace.cachedLock("/cached").tryLock(200, TimeUnit.MILLISECONDS));
        Instant now = Instant.now();
        namespace.waits("/cached", now.minus(Duration.ofHours(1)), now.plus(Duration.ofHours(1)), 10).waits().stream()
                .filter(it -> it.client().name().equals("program"))
                .forEach(it -> Everyday.say("waited", it.targets().get(0).path(), it.blockers().get(0).holder().name()));
        namespace.forEachChild("/config", it -> Everyday.say("child", it.path()));
    }

    private static void topics(Namespace namespace, Namespace rival) throws Exception {
        BlockingQueue<String> messages = new LinkedBlockingQueue<>();
        Topic<String> news = namespace.topic("/news", Codec.text());
        news.publish("too early");
        try (WatchSubscription subscription = news.subscribe(messages::add, () -> messages.add("gap"))) {
            rival.topic("/news", Codec.text()).publish("first");
            news.publishAsync("second").get();
            Everyday.say("messages", messages.take(), messages.take());
        }
        while (namespace.exists("/news")) {
            Thread.sleep(50);
        }
        Everyday.say("the topic's element has ended with its last message");
    }

    private static void uniqueChildren(Namespace namespace) throws Exception {
        namespace.registerUnique("/queue", Value.of("expiring"), Put.with().ttl(Duration.ofHours(2)));
        namespace.transact().then(Op.registerUnique("/queue", Value.of("ephemeral"), Put.with().ephemeral())).commit();
        for (ElementView child : namespace.children("/queue")) {
            Everyday.say("unique", child.value().text(), child.ttlMillis(), child.ephemeralSession() != 0);
        }
    }

    private static void conditionsAndOptions(Namespace namespace) throws Exception {
        Result.Written first = namespace.put("/guarded", Value.of("1"), Put.with().ifVersion(0));
        Everyday.refused(() -> namespace.put("/guarded", Value.of("2"), Put.with().ifVersion(0)));
        Everyday.refused(() -> namespace.put("/guarded", Value.of("2"), Put.with().ifVersion(2).ifModRevision(first.revision())));
        Put both = Put.with().ifVersion(1).ifModRevision(first.revision());
        Everyday.say("both conditions", namespace.put("/guarded", Value.of("2"), both).version());
        try {
            namespace.delete("/guarded", Put.with().ttl(Duration.ofHours(2)));
        } catch (IllegalArgumentException e) {
            Everyday.say("delete takes no ttl", namespace.exists("/guarded"));
        }
        Everyday.say("gap", Change.GAP);
    }

    private static void keptAndEscaped(Namespace namespace) throws Exception {
        Everyday.say("escaped", SubPath.escape("a/b c"), SubPath.escape(".."), SubPath.escape(""));
        Everyday.say("escaped and cut", SubPath.escape("x".repeat(300)).toString().replaceAll("^x+", ""));
        String path = "/instances/" + SubPath.escape("http://shop:8080");
        KeptElement kept = namespace.keep(path, Value.of("starting"));
        kept.valueAsync(Value.of("ready")).get();
        Everyday.say("kept", path, namespace.get(path).orElseThrow().value().text());
        kept.closeAsync().get();
        Everyday.say("kept after its close", namespace.exists(path));
    }

    private static void owners(Namespace namespace) throws Exception {
        try (LeaseContext held = namespace.releasingEarly().lease("/owned").acquire()) {
            Everyday.say("a try of the same thread", namespace.lease("/owned").tryAcquire().isPresent());
        }
        try (LeaseContext held = namespace.lease("/owned").owner("job").acquire();
                LeaseContext again = namespace.lease("/owned").owner("job").tryAcquire().orElseThrow()) {
            Everyday.say("a try of the same owner", again.isHeld());
        }
    }

    private static void probesAndClose(NamespaceManager whatnot) throws Exception {
        Namespace shop = whatnot.namespace("shop");
        shop.register("/probed");
        Everyday.say("probes", whatnot.readiness().isReady(), whatnot.liveness().isLive(), whatnot.copies());
        whatnot.close();
        try {
            shop.register("/closed");
        } catch (ClientClosedException e) {
            Everyday.say("closed", e.code(), e.outcome());
        }
    }

    private static void raiseTokens(NamespaceManager whatnot) throws Exception {
        whatnot.admin().raiseTokensAbove(1L << 50);
        Everyday.say("raised", whatnot.namespace("shop").lease("/raised").acquire().token().value() > 1L << 50);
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
}
