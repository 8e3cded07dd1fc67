package io.whatnot.compare.hibernate;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Measures the services in turns, and prints the medians. Their three instances are an elastic cluster in this JVM. */
public final class HibernateMain {
    private static final int INSTANCES = 3;
    private static final int ROUNDS = 5;

    private final List<Service> services;
    private final long turnNanos;

    private HibernateMain(List<Service> services, long turnNanos) {
        this.services = services;
        this.turnNanos = turnNanos;
    }

    /** The arguments are the URL of an empty database, and the script's options. */
    public static void main(String[] args) {
        List<DataSource> pools = new ArrayList<>();
        List<NamespaceManager> managers = new ArrayList<>();
        try {
            for (int i = 0; i < INSTANCES; i++) {
                HikariDataSource pool = new HikariDataSource();
                pool.setJdbcUrl(args[0]);
                pool.setUsername("shop");
                pools.add(pool);
                managers.add(
                        NamespaceManager.elastic("compare", Peers.jdbc(pool).host("127.0.0.1")));
            }
            await().atMost(Duration.ofMinutes(2))
                    .until(() ->
                            managers.stream().allMatch(each -> each.readiness().isReady()));
            List<Service> services = Stream.of("none", "caffeine", "whatnot")
                    .map(cache -> new Service(cache, pools, managers))
                    .toList();
            new HibernateMain(
                            services,
                            TimeUnit.MILLISECONDS.toNanos(List.of(args).contains("--quick") ? 100 : 3_000))
                    .run();
        } finally {
            managers.forEach(NamespaceManager::close);
        }
    }

    private void run() {
        System.out.println("| | no cache | local Caffeine | Whatnot |\n|---|---|---|---|");
        for (int i = 0; i < 2 * ROUNDS; i++) { // the compiler needs many writes too
            services.forEach(service -> rate(service, 12, 10, 10));
        }
        measure("transactions a second, 12 threads, 1 % write", "%,.0f", service -> rate(service, 12, 10, 1));
        measure("the same with 3 threads", "%,.0f", service -> rate(service, 3, 10, 1));
        measure("12 threads, none writes", "%,.0f", service -> rate(service, 12, 10, 0));
        measure("a transaction that changes one entity", "%.2f ms", service -> 1_000 / rate(service, 1, 1, 100));
        print(
                "stale reads",
                service -> String.format(Locale.ROOT, "%,d of %,d", service.staleReads.sum(), service.reads.sum()));
        measure("one that changes 10,000", "%.0f ms", service -> {
            long began = System.nanoTime();
            service.changeAll();
            return (System.nanoTime() - began) / 1e6;
        });
    }

    private void measure(String row, String format, ToDoubleFunction<Service> turn) {
        double[][] results = new double[services.size()][ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 0; i < services.size(); i++) {
                results[i][round] = turn.applyAsDouble(services.get(i));
            }
        }
        Stream.of(results).forEach(Arrays::sort);
        print(row, service -> String.format(Locale.ROOT, format, results[services.indexOf(service)][ROUNDS / 2]));
    }

    private void print(String row, Function<Service, String> cell) {
        System.out.println(services.stream().map(cell).collect(Collectors.joining(" | ", "| " + row + " | ", " |")));
    }

    private double rate(Service service, int threads, int loads, int writePercent) {
        long began = System.nanoTime();
        LongAdder done = new LongAdder();
        IntStream.range(0, threads)
                .mapToObj(thread -> CompletableFuture.runAsync(
                        () -> {
                            while (System.nanoTime() - began < turnNanos) {
                                service.transaction(
                                        thread,
                                        threads,
                                        loads,
                                        ThreadLocalRandom.current().nextInt(100) < writePercent);
                                done.increment();
                            }
                        },
                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        return done.sum() * 1e9 / (System.nanoTime() - began);
    }
}
