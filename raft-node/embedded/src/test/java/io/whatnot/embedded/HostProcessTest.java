package io.whatnot.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import java.io.File;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.jfr.FlightRecorder;
import jdk.jfr.consumer.RecordingStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two instances work in a process that has its own wishes. */
@StartsProcesses
final class HostProcessTest {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path folder;

    /** The arguments are the instances' endpoints. */
    public static void main(String[] endpoints) throws Exception {
        Service service = new Service();
        List<NamespaceManager> instances = Stream.of(endpoints)
                .map(endpoint -> NamespaceManager.builder()
                        .cluster("shop")
                        .withPeers(service.instanceAt(endpoint))
                        .requestTimeout(Duration.ofMinutes(1))
                        .build())
                .toList();
        for (NamespaceManager instance : instances) {
            instance.namespace("shop").lease("/job").call(LeaseContext::token);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> instance.readiness().isReady());
        }
        if (FlightRecorder.isInitialized()) {
            workUntilSampled();
        }
        Runtime.getRuntime().halt(0);
    }

    private static void workUntilSampled() {
        CountDownLatch sampled = new CountDownLatch(10);
        try (RecordingStream events = new RecordingStream()) {
            events.enable("jdk.ExecutionSample").withPeriod(Duration.ofMillis(20));
            events.onEvent("jdk.ExecutionSample", sample -> {
                if (sample.getStackTrace().getFrames().stream()
                        .anyMatch(frame -> frame.getMethod().getName().equals("workUntilSampled"))) {
                    sampled.countDown();
                }
            });
            events.startAsync();
            while (sampled.getCount() > 0) {
                Thread.onSpinWait();
            }
        }
    }

    private void requireSuccessWith(String classPath, String... flags) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + folder,
                "-cp",
                classPath));
        command.addAll(List.of(flags));
        command.add(HostProcessTest.class.getName());
        command.addAll(FreePorts.pairs(2));
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        process.waitFor(3, TimeUnit.MINUTES);

        assertThat(process.destroyForcibly().waitFor())
                .as("%s", Files.readString(log))
                .isZero();
    }

    @Test
    void theFlightRecorderKeepsItsSamples() throws Exception {
        requireSuccessWith(CLASS_PATH, "-XX:StartFlightRecording");
    }

    @Test
    void theProxyForTheWayOutIsNotUsed() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            // The last flag makes the JDK treat loopback like any other address.
            requireSuccessWith(
                    CLASS_PATH,
                    "-Dhttps.proxyHost=127.0.0.1",
                    "-Dhttps.proxyPort=" + silent.getLocalPort(),
                    "-Dhttp.nonProxyHosts=");
        }
    }

    @Test
    void disruptor3WorksToo() throws Exception {
        String others = Stream.of(CLASS_PATH.split(File.pathSeparator))
                .filter(jar -> !jar.contains("disruptor-"))
                .collect(Collectors.joining(File.pathSeparator));
        requireSuccessWith("target/older/disruptor-3.4.4.jar" + File.pathSeparator + others);
    }

    @Test
    void unsafeIsNotNeeded() throws Exception {
        requireSuccessWith(CLASS_PATH, "--sun-misc-unsafe-memory-access=deny");
    }
}
