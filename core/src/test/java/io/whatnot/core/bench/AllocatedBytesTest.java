package io.whatnot.core.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * How many bytes a node allocates to decode and apply a command. Unlike its time this is the same in every run, but for what
 * the compiler saves, and it grows with nearly everything that makes a command slower.
 */
class AllocatedBytesTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The bounds are a fifth above what was measured. Whoever needs more raises them, and says in the commit what for. */
    @ParameterizedTest
    @CsvSource({"LOCKS, 2300", "PUTS, 2800", "HEARTBEATS, 950", "MIXED, 2300", "HAND_OVER, 6000"})
    void aCommandAllocatesNoMoreThanItDid(Load.Kind kind, long bytesMax) {
        Load load = new Load(kind); // which applies all of it once, so what is made only once is there
        long before = THREADS.getCurrentThreadAllocatedBytes();
        load.run();
        long bytes = (THREADS.getCurrentThreadAllocatedBytes() - before) / Load.COMMANDS;

        assertThat(bytes).as("bytes allocated for one of %s", kind).isBetween(100L, bytesMax);
    }
}
