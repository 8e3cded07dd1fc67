import io.whatnot.client.*;
import io.whatnot.core.model.*;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.Lock;

/** What programs for every release do. It prints only what is the same in each run. Never adapt it to a later version. */
final class Everyday {
    static final Duration LONG = Duration.ofMinutes(5);

    static NamespaceManager connect(String name, String endpoint) {
        return NamespaceManager.builder().name(name).sessionTtl(LONG).requestTimeout(LONG).connect(endpoint);
    }

    static void run(NamespaceManager whatnot, NamespaceManager rival) throws Exception {
        Namespace shop = whatnot.namespace("shop");
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        whatnot.createNamespace("shop");
        try (WatchSubscription watch =
                shop.watch("/").recursive().previousValues().start((at, batch) -> events.addAll(batch))) {
            watch.started().get();
            elements(shop);
            transactions(shop);
            locks(shop, rival.namespace("shop"));
            pools(shop);
            shop.register("/end");
            WatchEvent event;
            do {
                event = events.take();
                say("event", event.change(), event.cause(), name(event.path()), text(event.previous()), text(event.value()));
            } while (!event.path().toString().equals("/end"));
        }
        exportAndImport(shop, whatnot.namespace("copy"));
        administration(whatnot);
    }

    private static void elements(Namespace shop) throws Exception {
        Result.Written first = shop.put("/stock/apples", Value.of("1"));
        say("put", first.version());
        say("ifModRevision", shop.put("/stock/apples", Value.of("2"), Put.with().ifModRevision(first.revision())).version());
        say("ifVersion", shop.put("/stock/apples", Value.of("3"), Put.with().ifVersion(2)).version());
        say("ifPresent", shop.putAsync("/stock/apples", Value.of("4"), Put.with().ifPresent()).get().version());
        say("ifAbsent", shop.put("/stock/pears", Value.of(new byte[] {65, 66}, "fruit/pear"), Put.with().ifAbsent()).version());
        shop.put("/offer", Value.of("today"), Put.with().ttl(Duration.ofHours(2)));
        shop.put("/cashier", Value.of("here"), Put.with().ephemeral());
        shop.register("/old/a/b");
        PathElement order = shop.registerUnique("/orders", Value.of("order"), Put.with());
        for (ElementView element : shop.subtree("/")) {
            say("element", name(element.path()), text(element.value()), element.value().contentType(), element.version(),
                    element.ttlMillis(), element.ephemeralSession() != 0, element.actor().name());
        }
        say("closest", shop.closest("/stock/plums/red"), shop.exists("/stock"), shop.children("/stock").size());
        refused(() -> shop.put("/stock/apples", Value.of("5"), Put.with().ifAbsent()));
        refused(() -> shop.put("/stock/apples", Value.of("5"), Put.with().ifVersion(1)));
        refused(() -> shop.delete("/stock"));
        refused(() -> shop.delete("/missing"));
        order.delete();
        shop.delete("/old/a/b", Put.with().ifVersion(shop.get("/old/a/b").orElseThrow().version()));
        say("deleteRecursive", shop.deleteRecursive("/old", Put.with()).count());
        say("deleteTree", shop.deleteTree("/orders"));
        shop.prunePolicy("/stock", Prune.idleAfter(Duration.ofDays(1)).retainingValues());
        shop.touch("/stock/apples");
        shop.prunePolicies().forEach(it -> say("policy", it.path(), it.idleAfterMillis(), it.retainValues()));
        shop.removePrunePolicy("/stock");
    }

    private static void transactions(Namespace shop) throws Exception {
        for (int time = 0; time < 2; time++) {
            Result.Transacted done = shop.transact()
                    .when(Compare.value("/stock/apples", Value.of("4")), Compare.absent("/sold"))
                    .then(Op.put("/stock/apples", Value.of("3")), Op.register("/sold"), Op.delete("/cashier"))
                    .otherwise(Op.get("/stock/apples"))
                    .commit();
            say("transaction", done.succeeded(), done.results().stream().map(it -> it.getClass().getSimpleName()).toList());
        }
    }

    private static void locks(Namespace shop, Namespace rival) throws Exception {
        LeaseContext lease = shop.lease("/stock").prefix().ttl(LONG).label("inventory").acquire();
        lease.renew();
        shop.put("/stock/apples", Value.of("counted"), Put.with().lease(lease));
        refused(() -> rival.put("/stock/apples", Value.of("taken")));
        say("tryAcquire", rival.lease("/stock/apples").shared().tryAcquire().isPresent());
        CompletableFuture<QueuePosition> queued = new CompletableFuture<>();
        CompletableFuture<LeaseContext> next = rival.lease("/stock/apples").onQueued(queued::complete).acquireAsync();
        say("queued", queued.get().position(), queued.get().blockedBy().get(0).label());
        Result.Locks locks = shop.locks("/", Scope.PREFIX);
        say("locks", locks.held().size(), locks.waiting().size());
        lease.releaseAsync().get();
        say("token grows", next.get().token().compareTo(lease.token()) > 0);
        next.get().releaseAsync().get();
        Lock lock = shop.lock("/door");
        say("tryLock", lock.tryLock(5, TimeUnit.MINUTES));
        say("rival's tryLock", rival.lock("/door").tryLock());
    }

    private static void pools(Namespace shop) throws Exception {
        SemaphorePool tills = shop.pool("/tills");
        tills.create(2);
        tills.resize(3);
        SemaphoreClaim claim = tills.claim(2).acquire();
        say("claim", claim.slots(), claim.pool(), tills.describe().pool().orElseThrow().used());
        say("second claim", tills.claim(2).tryAcquire().isPresent());
        refused(() -> tills.claim(4).acquire());
        claim.releaseAsync().get();
        tills.remove();
    }

    private static void exportAndImport(Namespace shop, Namespace copy) throws Exception {
        ByteArrayOutputStream export = new ByteArrayOutputStream();
        say("exported", shop.exportTo(export));
        System.out.print(export.toString(StandardCharsets.UTF_8));
        say("imported", copy.importFrom(new ByteArrayInputStream(export.toByteArray())));
        say("copy", text(copy.get("/stock/apples").orElseThrow().value()), copy.get("/offer").orElseThrow().ttlMillis());
    }

    private static void administration(NamespaceManager whatnot) throws Exception {
        whatnot.admin().changeSettings(Map.of("valueBytesMax", 20L));
        refused(() -> whatnot.namespace("shop").put("/large", Value.of("x".repeat(21))));
        LeaseContext lease = whatnot.namespace("shop").lease("/revoked").acquire();
        whatnot.admin().revoke(lease.id());
        say("lost", lease.lost().get());
        whatnot.dropNamespace("copy");
        whatnot.namespaces().forEach(it -> say("namespace", it.name(), it.elements()));
    }

    static void refused(Callable<?> request) throws Exception {
        try {
            say("accepted", request.call());
        } catch (WhatnotException e) {
            say("refused", e.code(), e.outcome(), e.detail().getClass().getSimpleName());
        }
    }

    static void say(Object... words) {
        System.out.println(String.join(" ", Arrays.stream(words).map(String::valueOf).toList()));
    }

    /** The name of a unique element is a revision. */
    private static String name(AbsolutePath path) {
        return path.toString().replaceAll("[0-9-]{10,}", "UNIQUE");
    }

    private static String text(Value value) {
        return value == null ? "-" : "'" + value.text() + "'";
    }
}
