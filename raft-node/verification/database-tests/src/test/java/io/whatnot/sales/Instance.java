package io.whatnot.sales;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A process of the {@link Store}, with the properties of the README. Its log is in the folder {@code target}. */
final class Instance implements AutoCloseable {
    static final String DATABASE = System.getProperty("database.url");

    private static final Pattern OUTCOME = Pattern.compile("(?m)^program (\\d+) (\\w+)(.*)\n");

    /** Its kind is {@code ended}, or the name of an exception. */
    record Outcome(long seed, String kind, String message) {
        boolean hasEnded() {
            return kind.equals("ended");
        }
    }

    private final Path log;
    private final Process process;

    Instance(boolean hasVirtualThreads, String cluster, long seed, boolean isGuarded) throws IOException {
        log = Path.of("target", cluster + "-" + seed + ".log");
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Dvirtual.threads=" + hasVirtualThreads,
                        "-Dwithout=" + Program.WITHOUT,
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Store.class.getName(),
                        "--seed=" + seed,
                        "--guarded=" + isGuarded,
                        "--spring.main.web-application-type=none",
                        "--spring.datasource.url=" + DATABASE,
                        "--spring.datasource.username=shop",
                        "--spring.datasource.password=test",
                        "--spring.datasource.hikari.maximum-pool-size=30",
                        "--spring.jpa.properties.hibernate.cache.use_second_level_cache=false",
                        "--whatnot.cluster=" + cluster,
                        "--whatnot.peers.jdbc=true",
                        "--whatnot.peers.host=127.0.0.1",
                        "--whatnot.namespace=shop")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    List<Outcome> outcomes() throws IOException {
        return OUTCOME.matcher(Files.readString(log, UTF_8))
                .results()
                .map(line -> new Outcome(Long.parseLong(line.group(1)), line.group(2), line.group(3)))
                .toList();
    }

    private long ended() throws IOException {
        return outcomes().stream().filter(Outcome::hasEnded).count();
    }

    void awaitMorePrograms(int count) throws IOException {
        long goal = ended() + count;
        await(goal + " programs in " + log)
                .atMost(Duration.ofMinutes(4).plusMillis(100L * count))
                .pollInterval(Duration.ofMillis(500))
                .failFast("the process has ended; see " + log, () -> !process.isAlive())
                .until(() -> ended() >= goal);
    }

    void signal(String signal) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    /** It exits only when all programs that it has begun have ended. */
    void finish() throws Exception {
        process.getOutputStream().close();
        assertThat(process.waitFor(4, TimeUnit.MINUTES))
                .as("no program hangs in " + log)
                .isTrue();
        assertThat(process.exitValue()).as("the exit code in " + log).isZero();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
