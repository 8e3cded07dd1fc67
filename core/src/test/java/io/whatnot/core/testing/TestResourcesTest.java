package io.whatnot.core.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** The classes in here don't name the extension, so these tests also show that JUnit finds it. */
final class TestResourcesTest {
    private static final List<Cluster> clusters = new ArrayList<>();
    private static final List<Process> processes = new ArrayList<>();
    private static final List<ServerSocket> servers = new ArrayList<>();

    static final class Cluster implements AutoCloseable {
        boolean isClosed;

        Cluster() {
            TestResources.started(this);
            clusters.add(this);
        }

        @Override
        public void close() {
            isClosed = true;
            TestResources.closed(this);
        }
    }

    @AfterEach
    void forget() throws IOException {
        for (ServerSocket server : servers) {
            server.close();
        }
        servers.clear();
        clusters.clear();
        processes.clear();
    }

    @Test
    void aClassThatClosesEverythingPasses() {
        assertThat(failuresOf(Tidy.class)).isEmpty();
    }

    @StartsProcesses
    static final class Tidy {
        @Test
        void test() throws Exception {
            new Cluster().close();
            listen().close();
            startProcess().destroyForcibly().waitFor();
        }
    }

    @Test
    void aClassFailsForAllThatItLeavesBehind() {
        List<Throwable> failures = failuresOf(Careless.class);

        assertThat(failures).hasSize(1);
        assertThat(failures.get(0))
                .hasMessageStartingWith("Careless has left behind a Cluster, a server at 127.0.0.1:"
                        + servers.get(0).getLocalPort() + ", the process "
                        + processes.get(0).pid())
                .hasStackTraceContaining("Careless.test");
        assertThat(clusters).singleElement().matches(cluster -> cluster.isClosed);
        await().until(() -> !processes.get(0).isAlive());
    }

    @StartsProcesses
    static final class Careless {
        @Test
        void test() throws IOException {
            assertThat(new Cluster().isClosed).isFalse();
            listen();
            startProcess();
        }
    }

    @Test
    void aProcessNeedsTheLargerShare() {
        assertThat(failuresOf(Unannounced.class))
                .singleElement()
                .satisfies(failure -> assertThat(failure).hasMessageContaining("add @StartsProcesses"));
        assertThat(processes).isEmpty();
    }

    static final class Unannounced {
        @Test
        void test() throws IOException {
            startProcess();
        }
    }

    private static ServerSocket listen() throws IOException {
        ServerSocket server = new ServerSocket(FreePorts.port("127.0.0.1"), 1, InetAddress.getLoopbackAddress());
        servers.add(server);
        return server;
    }

    private static Process startProcess() throws IOException {
        TestResources.requireShareForProcesses();
        Process process = new ProcessBuilder("cat").start();
        processes.add(process);
        return process;
    }

    private static List<Throwable> failuresOf(Class<?> test) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(test))
                                .configurationParameter(TestResources.GRACE, "PT0S")
                                .build(),
                        listener);
        assertThat(listener.getSummary().getTestsStartedCount()).isOne();
        return listener.getSummary().getFailures().stream()
                .map(failure -> failure.getException())
                .toList();
    }
}
