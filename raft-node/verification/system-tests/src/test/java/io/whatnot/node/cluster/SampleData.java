package io.whatnot.node.cluster;

import io.whatnot.client.Compare;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Op;
import io.whatnot.client.PoolOption;
import io.whatnot.client.Prune;
import io.whatnot.client.Put;
import io.whatnot.client.Tls;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A program that stores data of every kind in a node, and then saves a report, an export and a backup. It runs with the
 * SDK of the latest release, so it uses only that release's API.
 *
 * <p>Cluster time stands still while no node runs. So the data expires only after a node has served it for an hour.
 */
final class SampleData {
    static final int SNAPSHOT_ENTRIES = 100;
    static final Duration SESSION_TTL = Duration.ofHours(1);
    static final String ADMINISTRATOR = "admin";
    static final String USER = "billing";
    static final String PASSWORD = "password of a test";
    static final String IN_SNAPSHOT = "in-snapshot";
    static final String IN_LOG = "in-log";
    static final List<String> POOLS = List.of("/pools/printers", "/pools/racks");

    private static final Duration HOURS = Duration.ofHours(5);

    private final NamespaceManager holder;
    private final NamespaceManager waiter;

    private SampleData(String endpoint, @Nullable Path certificates) {
        holder = client(certificates).name("holder").sessionTtl(SESSION_TTL).connect(endpoint);
        waiter = client(certificates).name("waiter").sessionTtl(SESSION_TTL).connect(endpoint);
    }

    /** Arguments: the endpoint, the log (memory or rocksdb), the data folder, the output folder, [the certificates]. */
    public static void main(String[] arguments) throws Exception {
        Path out = Path.of(arguments[3]);
        Path certificates = arguments.length > 4 ? Path.of(arguments[4]) : null;
        boolean accessControl = certificates != null;
        SampleData data = new SampleData(arguments[0], certificates);
        data.store(IN_SNAPSHOT, accessControl);
        data.holder.admin().changeSettings(Map.of("waitersMax", 77L, "pathRate", 50_000L));
        if (arguments[1].equals("rocksdb")) {
            data.writeUntilSnapshot(Path.of(arguments[2], "raft-log", "snapshots"));
            data.store(IN_LOG, accessControl);
            data.holder.admin().changeSettings(Map.of("valueBytesMax", 4_000L));
            data.save(out, accessControl);
        }
        Files.write(out.resolve(arguments[1] + ".report"), StateReport.of(data.holder, accessControl));
        Runtime.getRuntime().halt(0); // leaves the sessions open
    }

    /** A client, which is the administrator if there are certificates. */
    static NamespaceManager.Builder client(@Nullable Path certificates) {
        NamespaceManager.Builder builder = NamespaceManager.builder().requestTimeout(Duration.ofSeconds(60));
        return certificates == null
                ? builder
                : builder.tls(Tls.trusting(certificates.resolve("ca.pem"))
                        .showing(
                                certificates.resolve(ADMINISTRATOR + ".pem"),
                                certificates.resolve(ADMINISTRATOR + ".key")));
    }

    private void store(String name, boolean accessControl) throws Exception {
        Namespace namespace = holder.namespace(name);
        storeElements(namespace);
        storeLocks(namespace, waiter.namespace(name));
        sendRefusedRequests(waiter.namespace(name));
        holder.admin().deadlockBreak(name, false);
        if (accessControl) {
            storeUsers(name);
        }
    }

    private static void storeElements(Namespace namespace) throws InterruptedException {
        namespace.put("/", Value.of("root"));
        namespace.put("/config/mode", Value.of("first"));
        namespace.put("/config/mode", Value.of("second"), Put.with().ifVersion(1));
        namespace.put("/config/K\u00f6ln \u6771\u4eac", Value.of("two\nlines, \"quotes\", \ud83d\udd12"));
        namespace.put("/config/binary", Value.of(new byte[] {0, -1, 13, 10, -128}, "application/octet-stream"));
        namespace.put("/expiring", Value.of("ttl"), Put.with().ttl(HOURS));
        namespace.put("/members/holder", Value.of("ephemeral"), Put.with().ephemeral());
        namespace.registerUnique("/jobs", Value.of("unique"), Put.with());
        namespace.registerUnique("/unique", Value.of("expiring"), Put.with().ttl(HOURS));
        namespace.registerUnique("/unique", Value.of("ephemeral"), Put.with().ephemeral());
        namespace.register("/deleted");
        namespace
                .transact()
                .when(Compare.version("/config/mode", 2))
                .then(Op.put("/config/owner", Value.of("transaction")), Op.delete("/deleted"))
                .commit();
        namespace.prunePolicy("/jobs", Prune.idleAfter(Duration.ofDays(3)).retainingValues());
        namespace.prunePolicy("/jobs/kept", Prune.never());
    }

    private static void storeLocks(Namespace namespace, Namespace ofWaiter) throws InterruptedException {
        namespace.pool(POOLS.get(0)).create(2);
        namespace.pool(POOLS.get(0)).resize(3);
        namespace.pool(POOLS.get(1)).create(10, PoolOption.PREFIX);
        namespace.pool(POOLS.get(0)).claim(2).label("printing").acquire();
        namespace.pool(POOLS.get(1) + "/a").claim(4).ttl(HOURS).acquire();
        namespace.lease("/released").acquire().close();
        namespace.lease("/read").prefix().shared().owner("reader").acquire();
        LeaseContext lease = namespace
                .leaseAll(Target.element("/locked"), Target.prefix("/tree"))
                .ttl(HOURS)
                .label("two targets")
                .acquire();
        namespace.put("/locked", Value.of("under a lease"), Put.with().lease(lease));

        CountDownLatch queued = new CountDownLatch(2);
        ofWaiter.lease("/locked")
                .label("next")
                .waitTimeout(HOURS)
                .onQueued(position -> queued.countDown())
                .acquireAsync();
        ofWaiter.pool(POOLS.get(0))
                .claim(3)
                .waitTimeout(HOURS)
                .onQueued(position -> queued.countDown())
                .acquireAsync();
        queued.await();
    }

    private static void sendRefusedRequests(Namespace namespace) throws Exception {
        Value value = Value.of("refused");
        refused(() -> namespace.put("/config/mode", value, Put.with().ifAbsent()));
        refused(() -> namespace.put("/config/mode", value, Put.with().ifVersion(1)));
        refused(() -> namespace.put("/missing", value, Put.with().ifPresent()));
        refused(() -> namespace.put("/locked", value));
        refused(() -> namespace.delete("/config"));
        refused(() -> namespace.pool(POOLS.get(0)).create(5));
        refused(() -> namespace.pool(POOLS.get(0)).claim(4).acquire());
    }

    private static void refused(Callable<?> request) throws Exception {
        try {
            request.call();
        } catch (WhatnotException expected) {
            return;
        }
        throw new AssertionError("the node must refuse this request");
    }

    private void storeUsers(String namespace) throws InterruptedException {
        String role = "writer-" + namespace;
        holder.access().add(role, Permission.allow(namespace, "/", Right.READ, Right.WRITE, Right.LOCK));
        holder.access().add(role, Permission.deny("in-*", "/config/binary", Right.WRITE));
        if (holder.nodes().get(0).level() >= FeatureLevel.THIRTEENTH) {
            holder.access().add(role, Permission.allowStartingWith(namespace, "/conf", Right.WATCH));
        }
        holder.access().grant(USER, role);
        holder.access().grant("service-" + namespace, role);
        holder.access().setPassword(USER, PASSWORD.toCharArray());
    }

    private void writeUntilSnapshot(Path snapshots) throws IOException, InterruptedException {
        while (holder.nodes().get(0).appliedIndex() < SNAPSHOT_ENTRIES) {
            holder.namespace(IN_SNAPSHOT).put("/counter", Value.of("again"));
        }
        while (!hasSnapshot(snapshots)) {
            Thread.sleep(20);
        }
    }

    static boolean hasSnapshot(Path snapshots) throws IOException {
        try (Stream<Path> all = Files.list(snapshots)) {
            return all.anyMatch(path -> path.getFileName().toString().startsWith("snapshot_"));
        }
    }

    private void save(Path folder, boolean accessControl) throws IOException, InterruptedException {
        try (OutputStream out = Files.newOutputStream(folder.resolve("export.jsonl"))) {
            holder.namespace(IN_LOG).exportTo(out);
        }
        if (accessControl) {
            try (OutputStream out = Files.newOutputStream(folder.resolve("backup.jsonl"))) {
                holder.admin().backup(out);
            }
        }
    }
}
