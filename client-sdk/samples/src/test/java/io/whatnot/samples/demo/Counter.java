package io.whatnot.samples.demo;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.h2.jdbcx.JdbcDataSource;

/** An instance of a service whose instances come and go, and are the cluster. All increment one counter under a lock. */
final class Counter {
    private static final long PAUSE_MILLIS = 100;

    /** If an instance is killed while it holds the lock, the others wait this long. */
    private static final Duration LOCK_TTL = Duration.ofSeconds(1);

    private Counter() {}

    /** Arguments: the folder of the demonstration, its own name, and the URL of the database. Counts until SIGTERM, or until it is told anything. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path folder = Path.of(arguments[0]);
        String name = arguments[1];
        System.setProperty(
                "org.slf4j.simpleLogger.logFile", folder.resolve(name + ".log").toString());
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "info");
        System.setProperty("org.slf4j.simpleLogger.showDateTime", "true");
        System.setProperty("org.slf4j.simpleLogger.dateTimeFormat", "HH:mm:ss.SSS");

        CompletableFuture<Void> stopping = new CompletableFuture<>();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stopping.complete(null);
            closed.join();
        }));

        JdbcDataSource database = new JdbcDataSource();
        database.setURL(arguments[2]);
        try (NamespaceManager whatnot =
                NamespaceManager.elastic("shop", Peers.jdbc(database).host("127.0.0.1"))) {
            Namespace shop = whatnot.namespace("shop");
            Journal journal = new Journal(folder);
            long first = increment(shop, journal, name);
            journal.counted(name, first, System.currentTimeMillis()); // the wait for the cluster is no stall
            System.out.println("counts, from " + first);
            while (!stopping.isDone() && System.in.available() == 0) {
                long beganMillis = System.currentTimeMillis();
                journal.counted(name, increment(shop, journal, name), beganMillis);
                Thread.sleep(PAUSE_MILLIS);
            }
            if (!stopping.isDone()) {
                System.out.println("reads " + read(shop));
            }
        } finally {
            closed.complete(null);
        }
    }

    /** Returns the new value. Without the lock, two instances would now and then write the same. */
    private static long increment(Namespace shop, Journal journal, String name)
            throws IOException, InterruptedException {
        while (true) {
            long next = 0;
            try (LeaseContext lease = shop.lease("/counter").ttl(LOCK_TTL).acquire()) {
                long value = read(shop) + 1;
                shop.put("/counter", Value.of(Long.toString(value)), Put.with().lease(lease));
                next = value;
            } catch (WhatnotException e) { // such as a lock that ran out during an election
                journal.failed(name, e);
            }
            if (next > 0) {
                return next;
            }
        }
    }

    private static long read(Namespace shop) throws InterruptedException {
        return shop.get("/counter")
                .map(element -> Long.parseLong(element.value().text()))
                .orElse(0L);
    }
}
