package io.whatnot.cli.bench;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.cli.io.Seconds;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What a storm of requests for one path does to everybody else. */
@Command(
        name = "storm",
        mixinStandardHelpOptions = true,
        description = {
            "Sends many requests for a locked path, from many sessions at once. Meanwhile another"
                    + " client locks and unlocks another path, and the command measures its latency and the"
                    + " leader's heap. The requests come from a separate process. The phase before them"
                    + " includes the start of that process.",
            "Fails if a request of the other client was refused, or the lock on the first path was lost."
        })
public final class StormCommand extends ConnectedCommand {
    private static final String HOT = "/bench/storm/hot";
    private static final String COLD = "/bench/storm/cold";
    private static final long LOOK_MILLIS = 100;
    private static final long PATIENCE_SECONDS = 300;

    @Option(
            names = "--requests",
            defaultValue = "100000",
            description = "The number of requests; default: ${DEFAULT-VALUE}.")
    private int requests;

    @Option(
            names = "--sessions",
            defaultValue = "20",
            description = "The number of sessions that send them; default: ${DEFAULT-VALUE}.")
    private int sessions;

    @Option(
            names = "--seconds",
            converter = Seconds.class,
            paramLabel = "DURATION",
            defaultValue = "10s",
            description = "The time to measure before the requests, while they wait, and after them;"
                    + " default: ${DEFAULT-VALUE}.")
    private Duration time = Duration.ZERO;

    /** What was seen in a part of the run. */
    private static final class Phase {
        private final String name;
        private final long begunNanos = System.nanoTime();
        private final ConcurrentHistogram latency = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(5), 3);
        private final LongAdder errors = new LongAdder();
        private volatile long heapLeast = Long.MAX_VALUE;
        private volatile long heapMost;
        private volatile long waitingMost;

        Phase(String name) {
            this.name = name;
        }

        Map<String, Object> figures() {
            Map<String, Object> figures = new LinkedHashMap<>();
            figures.put("phase", name);
            figures.put("seconds", (System.nanoTime() - begunNanos) / 1e9);
            figures.put("locks", latency.getTotalCount());
            if (latency.getTotalCount() > 0) {
                figures.put("p50Micros", latency.getValueAtPercentile(50) / 1000);
                figures.put("p99Micros", latency.getValueAtPercentile(99) / 1000);
                figures.put("maxMicros", latency.getMaxValue() / 1000);
            }
            figures.put("errors", errors.sum());
            figures.put("waitingMax", waitingMost);
            if (heapMost > 0) {
                figures.put("heapBytesMin", heapLeast);
                figures.put("heapBytesMax", heapMost);
            }
            return figures;
        }

        private String millis(double percentile) {
            return latency.getTotalCount() == 0
                    ? "-"
                    : String.format(Locale.ROOT, "%.2f", latency.getValueAtPercentile(percentile) / 1e6);
        }

        String line() {
            return String.format(
                    Locale.ROOT,
                    "%-8s %8.1f %8d %8s %8s %8s %7d %9d %10s",
                    name,
                    (System.nanoTime() - begunNanos) / 1e9,
                    latency.getTotalCount(),
                    millis(50),
                    millis(99),
                    millis(100),
                    errors.sum(),
                    waitingMost,
                    heapMost == 0 ? "unknown" : (heapLeast >> 20) + "-" + (heapMost >> 20));
        }
    }

    /** The last line of the output as JSON. */
    public record Outcome(int requests, String refused, boolean holderKeptLock) {}

    private volatile Phase phase = new Phase("warm-up");
    private final LongAdder errors = new LongAdder();
    private final CountDownLatch bystanderEnded = new CountDownLatch(1);
    private volatile boolean stopped;

    @Override
    public Integer call() throws Exception {
        BenchCommand.check(requests >= 1, "--requests is " + requests + ", but must be at least 1");
        BenchCommand.check(
                sessions >= 1 && sessions <= requests,
                "--sessions is " + sessions + ", but must be from 1 to " + requests + " (--requests)");
        BenchCommand.check(!time.isZero(), "--seconds is 0, but must be more than 0");
        PrintWriter out = out();
        ScheduledExecutorService look = Executors.newSingleThreadScheduledExecutor();
        try (NamespaceManager holder = connection().openAlone();
                NamespaceManager bystander = connection().openAlone();
                NamespaceManager observer = connection().openAlone()) {
            observer.namespaces(); // a cluster that can't be reached is not waited for as locks are
            LeaseContext eye = connection().namespace(holder).lease(HOT).acquire();
            look.scheduleWithFixedDelay(() -> look(observer), 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
            cycle(connection().namespace(bystander));
            Thread.sleep(Math.min(time.toMillis(), 5_000));

            if (!connection().isJson()) {
                out.println("phase     seconds    locks   p50 ms   p99 ms   max ms  errors   waiting   heap MiB");
            }
            next("before", out);
            Thread.sleep(time.toMillis());
            String refused = storm(out);
            next("after", out);
            Thread.sleep(time.toMillis());
            stopped = true;
            if (!bystanderEnded.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the other client still waits for its lock");
            }
            show(phase, out);
            boolean held = eye.isHeld();
            eye.close();
            if (!isShownAsJson(new Outcome(requests, refused, held))) {
                out.println("refused: " + refused + " (of the storm's " + requests + " requests). "
                        + (held ? "The holder kept its lock." : "The holder LOST its lock."));
            }
            return held && errors.sum() == 0 ? 0 : 1;
        } finally {
            stopped = true;
            look.shutdownNow();
        }
    }

    /** Has all requests sent, and when all are in line or refused lets them wait, and leave with their sessions. */
    private String storm(PrintWriter out) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                mainClass().getName(),
                "bench",
                StormSendersCommand.NAME,
                "--output=text",
                "--requests=" + requests,
                "--sessions=" + sessions,
                HOT));
        command.addAll(connection().asArguments());
        Process senders = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader said = senders.inputReader(StandardCharsets.UTF_8)) {
            String connected = said.readLine();
            next("storm", out);
            String refused = said.readLine();
            if (connected == null || refused == null) {
                throw new IllegalStateException(
                        "the process that sends the requests ended with exit code " + senders.waitFor());
            }
            next("waiting", out);
            Thread.sleep(time.toMillis());
            next("leaving", out);
            senders.getOutputStream().close();
            if (!senders.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the process that sends the requests does not end");
            }
            return refused;
        } finally {
            senders.destroyForcibly();
        }
    }

    private void next(String name, PrintWriter out) {
        Phase last = phase;
        phase = new Phase(name);
        if (!last.name.equals("warm-up")) {
            show(last, out);
        }
    }

    private void show(Phase ended, PrintWriter out) {
        if (!isShownAsJson(ended.figures())) {
            out.println(ended.line());
            out.flush();
        }
    }

    private void cycle(Namespace namespace) {
        if (stopped) {
            bystanderEnded.countDown();
            return;
        }
        long start = System.nanoTime();
        namespace
                .lease(COLD)
                .acquireAsync()
                .thenCompose(lease -> {
                    phase.latency.recordValue(System.nanoTime() - start);
                    return lease.releaseAsync();
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        phase.errors.increment();
                        errors.increment();
                    }
                    CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS).execute(() -> cycle(namespace));
                });
    }

    private void look(NamespaceManager observer) {
        try {
            Phase now = phase;
            for (NodeStatus node : observer.nodes()) {
                if (node.role().equals("leader")) {
                    long heap = node.counts().getOrDefault("heap_bytes", 0L);
                    if (heap > 0) {
                        now.heapLeast = Math.min(now.heapLeast, heap);
                        now.heapMost = Math.max(now.heapMost, heap);
                    }
                    now.waitingMost = Math.max(now.waitingMost, node.counts().getOrDefault("waiting", 0L));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // One sample is missing. If this task threw, the executor would take no further samples.
        }
    }
}
