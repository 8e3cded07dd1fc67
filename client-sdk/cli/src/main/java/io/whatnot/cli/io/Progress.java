package io.whatnot.cli.io;

import io.whatnot.core.model.ReadableDuration;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jline.terminal.spi.SystemStream;
import org.jline.terminal.spi.TerminalProvider;

/**
 * Shows how far a long command is, in one line of standard error, if that is a terminal. The line appears after a
 * second, and closing erases it. So print nothing while it is open.
 */
public final class Progress implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final String what;
    private final PrintStream screen;
    private final long startNanos = System.nanoTime();
    private final AtomicLong count = new AtomicLong();
    private final Thread thread;
    private int width;
    private boolean isClosed;

    private Progress(String what, PrintStream screen, Duration interval, BooleanSupplier isWanted) {
        this.what = what;
        this.screen = screen;
        this.thread = new Thread(() -> run(interval, isWanted), "whatnot-progress");
    }

    /** Starts to count. The words follow the number, as in "elements deleted". */
    public static Progress of(String what) {
        return start(what, System.err, INTERVAL, () -> isTerminal(SystemStream.Error));
    }

    /** The same for a command that may pass its data through a standard stream, where the line must not get into it. */
    public static Progress of(String what, SystemStream stream, boolean isStreamUsed) {
        return start(
                what,
                System.err,
                INTERVAL,
                () -> isTerminal(SystemStream.Error) && !(isStreamUsed && isTerminal(stream)));
    }

    public static Progress start(String what, PrintStream screen, Duration interval, BooleanSupplier isWanted) {
        Progress progress = new Progress(what, screen, interval, isWanted);
        progress.thread.setDaemon(true);
        progress.thread.start();
        return progress;
    }

    /** The JDK can't tell this of a single stream. JLine starts a process for it, so short commands never ask. */
    public static boolean isTerminal(SystemStream stream) {
        try {
            return TerminalProvider.load("exec").isSystemStream(stream);
        } catch (IOException e) {
            return false;
        }
    }

    public void set(long done) {
        count.set(done);
    }

    /** Counts the lines that are read from the result. */
    public InputStream counting(InputStream in) {
        return new FilterInputStream(in) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int read = in.read(bytes, offset, length);
                countLines(bytes, offset, read);
                return read;
            }
        };
    }

    /** Counts the lines that are written to the result. */
    public OutputStream counting(OutputStream out) {
        return new FilterOutputStream(out) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                countLines(bytes, offset, length);
            }
        };
    }

    private void countLines(byte[] bytes, int offset, int length) {
        int lines = 0;
        for (int i = offset; i < offset + length; i++) {
            lines += bytes[i] == '\n' ? 1 : 0;
        }
        count.addAndGet(lines);
    }

    private void run(Duration interval, BooleanSupplier isWanted) {
        try {
            Thread.sleep(interval.toMillis());
            if (isWanted.getAsBoolean()) {
                while (draw()) {
                    Thread.sleep(interval.toMillis());
                }
            }
        } catch (InterruptedException e) {
            // The command has ended.
        }
    }

    private synchronized boolean draw() {
        if (!isClosed) {
            Duration time = Duration.ofSeconds((System.nanoTime() - startNanos) / 1_000_000_000);
            replaceLine(String.format(Locale.ROOT, "%,d %s in %s", count.get(), what, ReadableDuration.of(time)));
        }
        return !isClosed;
    }

    /** Uses no escape sequence, so it works on every terminal. */
    private void replaceLine(String text) {
        screen.print(text + " ".repeat(Math.max(0, width - text.length())) + "\r");
        screen.flush();
        width = text.length();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        thread.interrupt();
        if (width > 0) {
            replaceLine("");
        }
    }
}
