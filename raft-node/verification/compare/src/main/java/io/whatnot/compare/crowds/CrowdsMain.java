package io.whatnot.compare.crowds;

import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Result;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets each {@link Crowd} fill its queues, and measures from when it sets them off until no request waits. Meanwhile a
 * bystander in another namespace takes one lock after the other. Prints a table in Markdown.
 */
public final class CrowdsMain {
    private static final Pattern BUCKET = Pattern.compile("whatnot_apply_seconds_bucket\\{le=\"([^\"]+)\"} (\\S+)");
    private static final long WAIT_SECONDS_MAX = 300;

    private final Path clusterFolder;
    private final String endpoints;
    private final NamespaceManager operator;
    private final Namespace bystander;

    private CrowdsMain(Path clusterFolder, String endpoints) {
        this.clusterFolder = clusterFolder;
        this.endpoints = endpoints;
        this.operator = NamespaceManager.connect(endpoints);
        this.bystander = NamespaceManager.connect(endpoints).namespace("bystander");
    }

    /** The arguments are the folder and the endpoints of a new cluster, and a number by which the sizes are divided. */
    public static void main(String[] args) {
        try {
            new CrowdsMain(Path.of(args[0]), args[1]).run(Integer.parseInt(args[2]));
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0); // also ends all clients
    }

    private void run(int divisor) throws IOException, InterruptedException, ExecutionException {
        operator.admin().changeSettings(Map.of("waitersMax", 100_000L, "stateBytesMax", 2L << 30));
        measure(Crowd.Pattern.WORKERS, Crowd.Pattern.WORKERS.size / divisor); // lets Java compile the nodes' code
        System.out.println(
                "| pattern | seconds until nobody waits | longest entry, ms | bystander's slowest lock, ms |\n|---|--:|--:|--:|");
        for (Crowd.Pattern pattern : Crowd.Pattern.values()) {
            System.out.println(measure(pattern, pattern.size / divisor));
        }
    }

    private String measure(Crowd.Pattern pattern, int size)
            throws IOException, InterruptedException, ExecutionException {
        Process crowd = startCrowd(
                Crowd.class, List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"), endpoints, pattern.name(), size);
        try (LeaseContext kept = bystander.lease("/kept").acquire();
                BufferedReader lines = crowd.inputReader(StandardCharsets.UTF_8)) {
            Objects.requireNonNull(lines.readLine(), "the crowd has ended before its queues were full");
            Map<Double, Double> before = applies();
            long start = System.nanoTime();
            crowd.getOutputStream().write('\n');
            crowd.getOutputStream().flush();
            long slowest = slowestLockUntil(CompletableFuture.runAsync(() -> awaitEnd(lines)));
            double seconds = (System.nanoTime() - start) / 1e9;
            if (!kept.isHeld()) {
                throw new IllegalStateException("the bystander has lost its lease in " + pattern);
            }
            return String.format(
                    Locale.ROOT,
                    "| %s | %.1f | below %.0f | %.0f |",
                    String.format(Locale.ROOT, pattern.text, size),
                    seconds,
                    1e3 * longestSince(before),
                    slowest / 1e6);
        } finally {
            crowd.destroyForcibly().waitFor();
            endOtherSessions();
        }
    }

    static Process startCrowd(Class<?> main, List<String> flags, String endpoints, String pattern, int size)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElseThrow());
        command.addAll(flags);
        command.addAll(List.of("-Xmx5g", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(main.getName(), endpoints, pattern, String.valueOf(size)));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private long slowestLockUntil(CompletableFuture<Void> end) throws InterruptedException, ExecutionException {
        long slowest = 0;
        while (!end.isDone()) {
            long start = System.nanoTime();
            LeaseContext lease = bystander.lease("/x").acquire();
            slowest = Math.max(slowest, System.nanoTime() - start);
            lease.close();
            TimeUnit.MILLISECONDS.sleep(2);
        }
        end.get();
        return slowest;
    }

    private void awaitEnd(BufferedReader lines) {
        try {
            lines.readLine();
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
            while (operator.nodes().stream().anyMatch(node -> node.counts().getOrDefault("waiting", 1L) > 0)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException("requests still wait after " + WAIT_SECONDS_MAX + " s");
                }
                TimeUnit.MILLISECONDS.sleep(50);
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The crowd's sessions are those with a longer ttl than the default. */
    private void endOtherSessions() throws InterruptedException {
        for (Result.SessionView session : operator.admin().sessions(Consistency.LINEARIZABLE)) {
            if (session.ttlMillis() > 10_000) {
                operator.admin().endSession(session.session().session());
            }
        }
    }

    /** By their upper bound in seconds, the entries of all nodes. */
    private Map<Double, Double> applies() throws IOException, InterruptedException {
        Map<Double, Double> buckets = new TreeMap<>();
        for (String node : List.of("n1", "n2", "n3")) {
            String address = Files.readString(clusterFolder.resolve(node).resolve("http"))
                    .strip();
            try (InputStream in =
                    URI.create("http://" + address + "/metrics").toURL().openStream()) {
                Matcher bucket = BUCKET.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8));
                while (bucket.find()) {
                    buckets.merge(
                            Double.valueOf(bucket.group(1).replace("+Inf", "Infinity")),
                            Double.valueOf(bucket.group(2)),
                            Double::sum);
                }
            }
        }
        return buckets;
    }

    private double longestSince(Map<Double, Double> before) throws IOException, InterruptedException {
        Map<Double, Double> added = applies();
        added.replaceAll((bound, count) -> count - before.getOrDefault(bound, 0.0));
        double all = Collections.max(added.values());
        return added.entrySet().stream()
                .filter(bucket -> bucket.getValue() >= all)
                .findFirst()
                .orElseThrow()
                .getKey();
    }
}
