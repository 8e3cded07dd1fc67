package io.whatnot.compare.crowds;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Sets off each {@link WatchCrowd}. Meanwhile a bystander in another namespace writes an element that it watches, and measures the time
 * from each write to its event. Prints a table in Markdown.
 */
public final class WatchCrowdsMain {
    private static final long WAIT_SECONDS_MAX = 300;

    private final String endpoints;
    private final Namespace bystander;
    private final BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    private long slowestAfterAnswer;

    private WatchCrowdsMain(String endpoints) throws InterruptedException {
        this.endpoints = endpoints;
        this.bystander = NamespaceManager.connect(endpoints).namespace("bystander");
        bystander.put("/beat", Value.NONE);
        bystander.watch("/beat").start((_, some) -> events.addAll(some));
    }

    /** The arguments are the folder and the endpoints of a new cluster, and a number by which the sizes are divided. */
    public static void main(String[] args) {
        try {
            new WatchCrowdsMain(args[1]).run(Integer.parseInt(args[2]));
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0); // also ends all clients
    }

    private void run(int divisor) throws IOException, InterruptedException {
        for (WatchCrowd.Pattern first : List.of(WatchCrowd.Pattern.FAN_OUT, WatchCrowd.Pattern.STATES_IN_GROUPS)) {
            measure(first, first.size / divisor / 2); // lets Java compile the node's code
        }
        IO.println(
                "| pattern | seconds until all have their events | bystander's slowest event, ms | longest from its put's answer to the event, ms |\n|---|--:|--:|--:|");
        for (WatchCrowd.Pattern pattern : WatchCrowd.Pattern.values()) {
            IO.println(measure(pattern, pattern.size / divisor));
        }
    }

    private String measure(WatchCrowd.Pattern pattern, int size) throws IOException, InterruptedException {
        Process crowd =
                CrowdsMain.startCrowd(WatchCrowd.class, List.of("-XX:+UseParallelGC"), endpoints, pattern.name(), size);
        try (BufferedReader lines = crowd.inputReader(StandardCharsets.UTF_8)) {
            Objects.requireNonNull(lines.readLine(), "the crowd has ended before it was ready");
            crowd.getOutputStream().write('\n');
            crowd.getOutputStream().flush();
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
            long slowest = 0;
            slowestAfterAnswer = 0;
            do {
                slowest = Math.max(slowest, timeOfAnEvent());
                TimeUnit.MILLISECONDS.sleep(20);
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException(pattern + " is not over after " + WAIT_SECONDS_MAX + " s");
                }
            } while (!lines.ready() && crowd.isAlive());
            double seconds = Double.parseDouble(Objects.requireNonNull(lines.readLine(), "the crowd has failed"));
            return String.format(
                    Locale.ROOT,
                    "| " + pattern.text + " | %.1f | %.0f | %.0f |",
                    size,
                    seconds,
                    slowest / 1e6,
                    slowestAfterAnswer / 1e6);
        } finally {
            crowd.destroyForcibly().waitFor();
        }
    }

    private long timeOfAnEvent() throws InterruptedException {
        long start = System.nanoTime();
        CompletableFuture<Long> answered = bystander
                .putAsync("/beat", Value.of(String.valueOf(start)), Put.with())
                .thenApply(_ -> System.nanoTime());
        WatchEvent event = events.poll(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        if (event == null || event.change() != Change.EDITED) {
            throw new IllegalStateException("the bystander has got " + event + " in place of its event");
        }
        long arrived = System.nanoTime();
        slowestAfterAnswer = Math.max(slowestAfterAnswer, arrived - answered.join());
        return arrived - start;
    }
}
