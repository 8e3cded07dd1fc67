package io.whatnot.ledger;

import static org.awaitility.Awaitility.await;

import io.whatnot.core.testing.proxy.FaultyProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** A process of the {@link Ledger}, which reaches the cluster through a proxy. */
final class Worker implements AutoCloseable {
    static final String DATABASE = System.getProperty("database.url");

    final FaultyProxy proxy = new FaultyProxy();
    final Path log;
    final Process process;

    Worker(String cache, String namespace, int number) throws IOException {
        List<String> endpoints = new ArrayList<>();
        for (String node : System.getProperty("nodes").split(",", -1)) {
            endpoints.add(proxy.forward("127.0.0.1:0", node));
        }
        log = Path.of("target", namespace + "-" + number + ".log");
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Ledger.class.getName(),
                        "--spring.main.web-application-type=none",
                        "--spring.datasource.url=" + DATABASE,
                        "--spring.datasource.username=shop",
                        "--spring.datasource.password=test",
                        "--spring.jpa.hibernate.ddl-auto=" + (number == 0 ? "create" : "none"),
                        "--spring.jpa.properties.hibernate.cache.region.factory_class=" + cache,
                        "--spring.jpa.properties.hibernate.cache.use_query_cache=true",
                        "--spring.jpa.properties.hibernate.generate_statistics=true",
                        "--whatnot.endpoints=" + String.join(",", endpoints),
                        "--whatnot.namespace=" + namespace,
                        "--whatnot.cache.trust-region-factory=" + !cache.equals("whatnot"),
                        "--whatnot.cache.enabled=true")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    History history() throws IOException {
        return new History(List.of(log));
    }

    void awaitThat(String what, Predicate<History> condition) {
        await(what + " in " + log)
                .atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofMillis(500))
                .failFast("the process has ended; see " + log, () -> !process.isAlive())
                .until(this::history, condition);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        proxy.close();
    }
}
