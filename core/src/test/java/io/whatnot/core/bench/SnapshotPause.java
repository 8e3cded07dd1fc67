package io.whatnot.core.bench;

import io.whatnot.core.state.State;
import io.whatnot.core.state.image.ImageWriter;
import io.whatnot.core.time.PacedOutputStream;
import java.io.BufferedOutputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Prints the longest time between two applied entries while another thread writes a snapshot of a million elements, and without a snapshot:
 * {@code scripts/microbench snapshot}. The time includes pauses of the garbage collector and the operating system.
 */
public final class SnapshotPause {
    private static final int ROUNDS = 7;

    /** With their folders, these are just below the million elements that a namespace may have. */
    private static final int VALUES = 980_000;

    private final Load load = new Load(Load.Kind.MIXED, VALUES);
    private final AtomicReference<State> latest = new AtomicReference<>();
    private long lastNanos;
    private long longestNanos;

    private SnapshotPause() {}

    /** The first round includes the warm-up. */
    public static void main(String[] args) throws Exception {
        SnapshotPause bench = new SnapshotPause();
        System.gc(); // moves the elements to the old generation, as on a node that has had them for a while
        for (int round = 0; round < ROUNDS; round++) {
            bench.applyDuring("no snapshot", () -> {
                Thread.sleep(1_500);
                return 0L;
            });
            bench.applyDuring("busy thread", SnapshotPause::keepACoreBusy);
            bench.applyDuring("snapshot", bench::writeSnapshot);
        }
    }

    /** Shares nothing with the thread that applies, so this shows the pauses that any other work on the machine causes. */
    private static long keepACoreBusy() {
        long start = System.nanoTime();
        while (System.nanoTime() - start < 1_500_000_000L) {
            // only reads the clock
        }
        return 0;
    }

    private long writeSnapshot() throws Exception {
        Path file = Files.createTempFile("whatnot-", ".image");
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 16)) {
            ImageWriter.write(Objects.requireNonNull(latest.get()), new PacedOutputStream(out, () -> true));
            return Files.size(file);
        } finally {
            Files.delete(file);
        }
    }

    /** Applies entries until the task ends. The task returns the number of bytes that it wrote. */
    private void applyDuring(String name, Callable<Long> task) throws Exception {
        FutureTask<Long> written = new FutureTask<>(task);
        long startNanos = System.nanoTime();
        lastNanos = startNanos;
        longestNanos = 0;
        new Thread(written).start();
        while (!written.isDone()) {
            load.run(this::applied);
        }
        System.out.printf(
                Locale.ROOT,
                "%-12s %4d MiB in %4.1f s, longest pause %5.1f ms%n",
                name,
                written.get() >> 20,
                (lastNanos - startNanos) / 1e9,
                longestNanos / 1e6);
    }

    private void applied(State state) {
        latest.set(state);
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
    }
}
