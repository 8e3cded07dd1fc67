package io.whatnot.core.testing;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Limits how much the tests of all JVMs and scripts on this machine do at once, so that they don't starve each other's
 * nodes. The permits are locks on the bytes of one file, so the system returns those of a process that dies.
 *
 * <p>A JVM can hold only one share at a time, because closing the file ends all its locks.
 */
public final class TestBudget implements AutoCloseable {
    /** More than one for each core, because tests of clusters wait for most of their time. */
    static final int PERMITS = 3 * Runtime.getRuntime().availableProcessors();

    static final int IN_ONE_JVM = 1;
    static final int WITH_PROCESSES = 2;

    /** Tests with this environment variable draw nothing, because a process above them has done that. */
    static final String DRAWN = "TEST_BUDGET_DRAWN";

    /** Only the holder of this byte collects permits. So two waiters never block each other with half a share each. */
    private static final int TURN = 0;

    private static final int POLL_MILLIS = 20;

    private final FileChannel file;

    private TestBudget(FileChannel file) {
        this.file = file;
    }

    /** Runs a command with a share: {@code processes|all COMMAND...}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        int permits = switch (arguments[0]) {
            case "processes" -> WITH_PROCESSES;
            case "all" -> PERMITS;
            default -> throw new IllegalArgumentException("write processes or all, not " + arguments[0]);
        };
        ProcessBuilder command = new ProcessBuilder(List.of(arguments).subList(1, arguments.length)).inheritIO();
        command.environment().put(DRAWN, "yes");
        TestBudget share = draw(permits);
        int code = command.start().waitFor();
        share.close();
        System.exit(code);
    }

    /** Waits until so many permits are free, and keeps them until {@link #close}. */
    static TestBudget draw(int permits) throws IOException, InterruptedException {
        Path path = Path.of(System.getProperty("java.io.tmpdir"), "whatnot-tests-" + System.getProperty("user.name"));
        FileChannel file = FileChannel.open(path, CREATE, WRITE);
        try {
            if (System.getenv(DRAWN) == null) {
                FileLock turn = file.lock(TURN, 1, false);
                collect(file, permits);
                turn.release();
            }
            return new TestBudget(file);
        } catch (IOException | InterruptedException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private static void collect(FileChannel file, int permits) throws IOException, InterruptedException {
        boolean[] held = new boolean[PERMITS];
        int missing = permits;
        while (true) {
            for (int permit = 0; permit < PERMITS; permit++) {
                if (!held[permit] && file.tryLock(TURN + 1L + permit, 1, false) != null) {
                    held[permit] = true;
                    if (--missing == 0) {
                        return;
                    }
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
