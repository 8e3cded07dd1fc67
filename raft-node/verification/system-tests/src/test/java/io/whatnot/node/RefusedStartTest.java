package io.whatnot.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.handler.ssl.OpenSsl;
import io.whatnot.core.embedded.EmbeddedNode;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.TrialAuthority;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application may try again and again to start a node that is refused. */
@Timeout(60)
final class RefusedStartTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final Map<String, String> settings = new HashMap<>();
    private Set<Thread> before = Set.of();

    @BeforeEach
    void choosePorts() throws IOException {
        settings.put("cluster", "shop");
        settings.put("data", folder.resolve("data").toString());
        for (String listen : List.of("listen.client", "listen.raft", "listen.http")) {
            settings.put(listen, FreePorts.endpoint());
        }
        settings.put("node", "n1");
        settings.put("nodes", "n1=" + settings.get("listen.client") + "/" + settings.get("listen.raft"));
        before = threads();
    }

    private EmbeddedNode start() throws IOException {
        return new ApplicationNodes().start(settings, null, why -> {});
    }

    private static Set<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("whatnot-"))
                .filter(thread -> !thread.getName().equals("whatnot-tracing")) // one for the whole process
                .collect(Collectors.toSet());
    }

    private void assertThatNoThreadIsLeft() {
        assertThatNoThreadIsLeftBut(before);
    }

    private static void assertThatNoThreadIsLeftBut(Set<Thread> expected) {
        await().untilAsserted(() -> assertThat(pools(threads())).isSubsetOf(pools(expected)));
    }

    /** A running node's pool may replace its threads. Their names have the pool's number, which no other pool gets. */
    private static List<Object> pools(Set<Thread> threads) {
        List<Object> pools = new ArrayList<>();
        for (Thread thread : threads) {
            String name = thread.getName();
            pools.add(name.matches(".*-[0-9]+-[0-9]+") ? name.substring(0, name.lastIndexOf('-')) : thread);
        }
        return pools;
    }

    private void assertThatATakenPortLeavesNothing(String listen) throws IOException {
        try (ServerSocket taken = new ServerSocket()) {
            taken.bind(Endpoints.address(settings.getOrDefault(listen, "")));
            assertThatThrownBy(this::start).isInstanceOf(IOException.class).hasMessageContaining(listen);
        }
        assertThatNoThreadIsLeft();
        start().close(); // so the folder and the other ports are free too
    }

    @Test
    void aTakenPortForNodesLeavesNothing() throws IOException {
        assertThatATakenPortLeavesNothing("listen.raft");
    }

    @Test
    void aTakenPortForClientsLeavesNothing() throws IOException {
        assertThatATakenPortLeavesNothing("listen.client");
    }

    @Test
    void aTakenPortForHttpLeavesNothing() throws IOException {
        assertThatATakenPortLeavesNothing("listen.http");
    }

    @Test
    void aTakenPortForEtcdLeavesNothing() throws IOException {
        settings.put("listen.etcd", FreePorts.endpoint());
        assertThatATakenPortLeavesNothing("listen.etcd");
    }

    @Test
    void aStartThatFailsWhenAllIsOpenLeavesNothing() throws IOException {
        try (EmbeddedNode other = start()) {
            assertThat(other.endpoints()).hasSize(1);
            settings.put("data", folder.resolve("second").toString());
            settings.replaceAll(
                    (key, value) -> key.startsWith("listen.") ? value.replace("127.0.0.1", "127.0.0.2") : value);
            Set<Thread> running = threads();
            Consumer<String> fatal = why -> {
                throw new IllegalStateException(why);
            };

            // JRaft has a node of that endpoint already.
            assertThatThrownBy(() -> new ApplicationNodes().start(settings, null, fatal))
                    .isInstanceOf(IllegalStateException.class);

            assertThatNoThreadIsLeftBut(running);
        }
        start().close();
    }

    @Test
    void anInterruptedThreadIsToldThatItIsInterruptedAndNotThatTheDiskIsFull() throws IOException {
        List<String> problems = new ArrayList<>();
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> new ApplicationNodes().start(settings, null, problems::add))
                    .isInstanceOf(InterruptedIOException.class)
                    .hasMessage("the thread that starts it is interrupted. Start it on another thread, or clear the"
                            + " interrupt with Thread.interrupted()");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(problems).isEmpty();
        assertThatNoThreadIsLeft();
        start().close();
    }

    @Test
    void aFolderThatCannotBeUsedLeavesNothing() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "not a folder");
        settings.put("data", file.toString());

        assertThatThrownBy(this::start).isInstanceOf(IOException.class).hasMessageContaining(file.toString());

        assertThatNoThreadIsLeft();
    }

    @Test
    void aMissingCertificateLeavesNothing() {
        Path missing = folder.resolve("missing.pem");
        List.of("tls.certificate", "tls.key", "tls.authorities")
                .forEach(file -> settings.put(file, missing.toString()));

        assertThatThrownBy(this::start).isInstanceOf(IOException.class).hasMessageContaining(missing.toString());

        assertThatNoThreadIsLeft();
    }

    @Test
    void aWrongPasswordFileLeavesNothingAndTheAuditLogIsFree() throws Exception {
        TrialAuthority authority = TrialAuthority.in(folder);
        authority.issueForNodes("node", "shop", List.of("127.0.0.1"), Duration.ofDays(1));
        settings.put("tls.certificate", folder.resolve("node.pem").toString());
        settings.put("tls.key", folder.resolve("node.key").toString());
        settings.put("tls.authorities", authority.certificate().toString());
        settings.put("access.administrators", "ada");
        settings.put("access.auditLog", folder.resolve("audit").toString());
        settings.put("access.passwordFile", folder.resolve("missing").toString());

        assertThatThrownBy(this::start).isInstanceOf(IOException.class).hasMessageContaining("access.passwordFile");

        assertThatNoThreadIsLeft();
        assertThat(folder.resolve("audit.0.lck")).doesNotExist();
    }

    @Test
    void anEd25519KeyIsRefusedExactlyWhereTheTlsLibraryIsNative() throws IOException {
        String samples = "../../../core/src/test/resources/pem/";
        settings.put("cluster", "test");
        settings.put("tls.certificate", samples + "ed25519.pem");
        settings.put("tls.key", samples + "ed25519.key");
        settings.put("tls.authorities", samples + "ed25519.pem");

        if (OpenSsl.isAvailable()) {
            assertThatThrownBy(this::start)
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll("ed25519.pem", "-Dio.netty.handler.ssl.noOpenSsl=true");
        } else {
            start().close();
        }
        assertThatNoThreadIsLeft();
    }

    @Test
    void aNodeDoesNotStartWithTheCertificateOfAnotherCluster() throws Exception {
        TrialAuthority authority = TrialAuthority.in(folder);
        authority.issueForNodes("node", "another", List.of("127.0.0.1"), Duration.ofDays(1));
        settings.put("tls.certificate", folder.resolve("node.pem").toString());
        settings.put("tls.key", folder.resolve("node.key").toString());
        settings.put("tls.authorities", authority.certificate().toString());

        assertThatThrownBy(this::start)
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("node.pem", "urn:whatnot:node:shop", "urn:whatnot:node:another");

        assertThatNoThreadIsLeft();
    }
}
