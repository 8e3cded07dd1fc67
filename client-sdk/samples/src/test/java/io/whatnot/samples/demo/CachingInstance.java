package io.whatnot.samples.demo;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Value;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** A process that reads random rows through a cache in one thread, and changes random rows in another. */
final class CachingInstance {
    private static final int READS_BETWEEN_SLEEPS = 100;
    private static final long MILLIS_BETWEEN_WRITES = 50;

    private final Scoreboard board;
    private final Connection reading;
    private final Connection writing;
    private volatile boolean isCounting;

    private CachingInstance(Scoreboard board, Connection reading, Connection writing) {
        this.board = board;
        this.reading = reading;
        this.writing = writing;
    }

    /** Arguments: endpoints, its name, "watched" or "coherent", the URL of the database, and the file of the scoreboard. */
    public static void main(String[] arguments) throws Exception {
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        CachingInstance instance = new CachingInstance(
                new Scoreboard(Path.of(arguments[4])),
                DriverManager.getConnection(arguments[3]),
                DriverManager.getConnection(arguments[3]));
        try (NamespaceManager whatnot =
                NamespaceManager.builder().name(arguments[1]).connect(arguments[0])) {
            Namespace shop = whatnot.namespace("shop");
            RowCache cache = arguments[2].equals("coherent")
                    ? new RowCache.Coherent(shop, instance::load)
                    : new RowCache.Watched(shop, instance::load);
            shop.put("/instances/" + arguments[1], Value.of("started")); // waits for the cluster
            System.out.println("has connected");
            IntStream.range(0, Scoreboard.ROWS).forEach(cache::get);
            System.out.println("has read each row once, and is ready");
            orders.readLine();
            instance.isCounting = true;
            repeat(() -> instance.read(cache));
            repeat(() -> instance.write(cache, arguments[1].equals(CacheDemo.UNDISTURBED)));
            orders.readLine();
            instance.isCounting = false;
        }
    }

    /** @param step returns the milliseconds until the next */
    private static void repeat(Callable<Long> step) {
        Thread thread = new Thread(() -> {
            try {
                while (true) {
                    Thread.sleep(step.call());
                }
            } catch (Exception e) {
                System.out.println("has failed: " + e);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private long read(RowCache cache) {
        for (int i = 0; i < READS_BETWEEN_SLEEPS; i++) {
            int row = ThreadLocalRandom.current().nextInt(Scoreboard.ROWS);
            long written = board.writtenVersion(row);
            long began = System.nanoTime();
            long version = cache.get(row);
            board.read(System.nanoTime() - began, version < written);
        }
        return 1;
    }

    private long write(RowCache cache, boolean isTimed) throws Exception {
        int row = ThreadLocalRandom.current().nextInt(Scoreboard.ROWS);
        long began = System.nanoTime();
        try {
            long version = cache.update(row, () -> change(row));
            board.written(row, version, isTimed ? TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) : 0);
        } catch (WhatnotException e) {
            if (isCounting) {
                System.out.println("could not complete a write: " + e.getMessage());
            }
        }
        return MILLIS_BETWEEN_WRITES;
    }

    private long load(int row) throws SQLException {
        if (isCounting) {
            board.add(Scoreboard.Count.LOADS);
        }
        return query(reading, "select version from products where id = ?", row);
    }

    private long change(int row) throws SQLException {
        return query(
                writing,
                "select version from final table (update products set version = version + 1 where id = ?)",
                row);
    }

    private static long query(Connection connection, String sql, int row) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setInt(1, row);
            try (ResultSet found = statement.executeQuery()) {
                found.next();
                return found.getLong(1);
            }
        }
    }
}
