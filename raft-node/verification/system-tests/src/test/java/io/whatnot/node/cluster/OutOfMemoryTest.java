package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that was started without any flags for it ends when it runs out of memory, though a library catches the error. */
@Timeout(180)
@StartsProcesses
final class OutOfMemoryTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    /** A node beside a thread that fills the heap, and goes on when that fails, as JRaft's timers do. */
    public static final class NodeThatSwallowsTheError {
        private static final int PIECE_BYTES = 64 << 10;

        private NodeThatSwallowsTheError() {}

        public static void main(String[] arguments) throws InterruptedException {
            Thread filler = new Thread(NodeThatSwallowsTheError::fill, "filler");
            filler.setDaemon(true);
            filler.start();
            NodeProcess.main(arguments);
        }

        private static void fill() {
            awaitNode();
            List<byte[]> pieces = new ArrayList<>();
            try {
                while (!Thread.currentThread().isInterrupted()) {
                    pieces.add(new byte[PIECE_BYTES]);
                }
            } catch (OutOfMemoryError caught) {
                int count = pieces.size();
                pieces.clear();
                System.out.println("the error was caught after " + count + " pieces, and their memory is free again");
            }
        }
    }

    /** A node beside a thread that ends with the error inside another. */
    public static final class NodeWithAWrappedError {
        private NodeWithAWrappedError() {}

        public static void main(String[] arguments) throws InterruptedException {
            new Thread(NodeWithAWrappedError::fail, "linker").start();
            NodeProcess.main(arguments);
        }

        private static void fail() {
            awaitNode();
            throw new InternalError(new OutOfMemoryError("Java heap space"));
        }
    }

    /** A node whose heap stays full. */
    public static final class NodeWithoutAFreeByte {
        private static Object[] pieces = {};

        private NodeWithoutAFreeByte() {}

        public static void main(String[] arguments) throws InterruptedException {
            new Thread(NodeWithoutAFreeByte::fill, "filler").start();
            NodeProcess.main(arguments);
        }

        private static void fill() {
            awaitNode();
            for (int bytes = 1 << 20; ; ) {
                try {
                    pieces = new Object[] {pieces, new byte[bytes]};
                } catch (OutOfMemoryError e) {
                    if (bytes == 0) {
                        throw e;
                    }
                    bytes /= 32;
                }
            }
        }
    }

    /** Not with Awaitility, which would remove the node's handler of uncaught exceptions. */
    private static void awaitNode() {
        while (Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("whatnot-reads"))) {
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    @Test
    void theProcessEndsIfTheErrorIsWrappedInAnother() throws Exception {
        assertEndsForItsHeap(NodeWithAWrappedError.class, "UseSerialGC");
    }

    @Test
    void theProcessSaysWhyItEndsAlthoughNoByteIsFree() throws Exception {
        assertEndsForItsHeap(NodeWithoutAFreeByte.class, "UseG1GC");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UseSerialGC", "UseG1GC", "UseParallelGC"})
    void theProcessEndsThoughTheErrorWasCaught(String collector) throws Exception {
        assertEndsForItsHeap(NodeThatSwallowsTheError.class, collector);
    }

    private void assertEndsForItsHeap(Class<?> program, String collector) throws Exception {
        List<String> endpoints = FreePorts.endpoints(2);
        // With a heap that has to grow, JDK 17 may throw before the heap is full, if another thread unpacks a class.
        List<String> flags = List.of("-XX:-UseSerialGC", "-XX:+" + collector, "-Xms100m", "-Xmx100m");
        List<String> arguments = List.of(
                "--cluster=test",
                "--node=n1",
                "--data=" + folder.resolve("n1"),
                "--nodes=n1=" + String.join("/", endpoints));
        try (NodeProcess node = NodeProcess.start(folder.resolve("n1.log"), program, flags, arguments)) {
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(
                            () -> assertThat(node.isAlive()).as(node::output).isFalse());
            assertThat(node.awaitExit()).as(node::output).isEqualTo(3);
            assertThat(node.output()).contains("The node's heap is full");
        }
    }
}
