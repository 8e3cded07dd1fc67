package io.whatnot.node.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.client.Raft;
import io.whatnot.client.Tls;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.MemoryRecord;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.TrialAuthority;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application server loads an application in a class loader of its own, and later drops it. */
@Tag("slow")
@StartsProcesses
class RedeployTest {
    @Test
    void aClosedClientLeavesNothing(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = TestCluster.start(folder, 1)) {
            assertNothingIsLeft(folder, List.of("client", cluster.endpoints()));
        }
    }

    @Test
    void closedNodesLeaveNothing(@TempDir Path folder) throws Exception {
        List<String> endpoints = FreePorts.pairs(3);
        TrialAuthority.in(folder).issueForNodes("node", "whatnot", List.of("127.0.0.1"), Duration.ofDays(1));
        assertNothingIsLeft(
                folder, List.of("nodes", folder.toString(), endpoints.get(0), endpoints.get(1), endpoints.get(2)));
    }

    @Test
    void closedElasticInstancesLeaveNothing(@TempDir Path folder) throws Exception {
        List<String> endpoints = FreePorts.pairs(2);
        assertNothingIsLeft(folder, List.of("elastic", endpoints.get(0), endpoints.get(1)));
    }

    private static void assertNothingIsLeft(Path folder, List<String> arguments) throws Exception {
        Path log = folder.resolve("server.log");
        // Java keeps the class of a record softly, which is until memory is short.
        List<String> flags = List.of("-XX:SoftRefLRUPolicyMSPerMB=0");
        try (NodeProcess server = NodeProcess.start(log, Server.class, flags, arguments)) {
            await().atMost(5, TimeUnit.MINUTES).until(() -> !server.isAlive());
        }
        assertThat(Files.readString(log))
                .contains("class loader collected: true, threads left: []")
                .doesNotContain("a closed node may leave", "loaded too late");
    }

    /** The application server. Its thread runs the application, and outlives it. */
    public static final class Server {
        private static volatile boolean isUndeployed;

        private Server() {}

        public static void main(String[] arguments) throws Exception {
            Set<Thread> before = Thread.getAllStackTraces().keySet();
            WeakReference<ClassLoader> loader = deploy(List.of(arguments));
            long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            List<String> left;
            do {
                Thread.sleep(500);
                System.gc();
                Thread.sleep(100); // for the finalizers
                left = threadsBesides(before);
            } while ((loader.get() != null || !left.isEmpty()) && System.nanoTime() - endNanos < 0);
            System.out.println("class loader collected: " + (loader.get() == null) + ", threads left: " + left);
            System.exit(0);
        }

        private static List<String> threadsBesides(Set<Thread> known) {
            return Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> !known.contains(thread))
                    .map(Thread::getName)
                    .toList();
        }

        private static WeakReference<ClassLoader> deploy(List<String> arguments) throws Exception {
            List<URL> path = new ArrayList<>();
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                path.add(Path.of(entry).toUri().toURL());
            }
            URLClassLoader loader = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
                @Override
                protected Class<?> findClass(String name) throws ClassNotFoundException {
                    if (Thread.currentThread().getName().equals("Finalizer") && isUndeployed) {
                        System.out.println("loaded too late: " + name);
                    }
                    return super.findClass(name);
                }
            };
            Thread.currentThread().setContextClassLoader(loader);
            Class<?> application = loader.loadClass(Application.class.getName());
            ((Callable<?>) application.getConstructor(List.class).newInstance(arguments)).call();
            Thread.currentThread().setContextClassLoader(ClassLoader.getSystemClassLoader());
            isUndeployed = true;
            return new WeakReference<>(loader);
        }
    }

    /** Uses a client, or nodes beside and after each other, and closes them. */
    public static final class Application implements Callable<Boolean> {
        private final List<String> arguments;

        public Application(List<String> arguments) {
            this.arguments = arguments;
        }

        @Override
        public Boolean call() throws Exception {
            if (arguments.get(0).equals("client")) {
                try (NamespaceManager client = NamespaceManager.builder().connect(arguments.get(1))) {
                    use(client);
                }
                return true;
            }
            if (arguments.get(0).equals("elastic")) {
                useElasticInstances(arguments.subList(1, 3));
                return true;
            }
            String seed = arguments.get(2);
            try (NamespaceManager first = node(seed, "first").withGossip(seed).build()) {
                use(first);
                try (NamespaceManager second =
                        node(arguments.get(3), "second").withGossip(seed).build()) {
                    use(second);
                    try (NamespaceManager client = NamespaceManager.builder().connect(seed)) {
                        use(client);
                    }
                }
                use(first);
            }
            String http = arguments.get(4);
            Raft withHttp = Raft.node(seed).data(file("third")).set("listen.http", http);
            try (NamespaceManager third =
                    NamespaceManager.builder().withRaft(withHttp).build()) {
                use(third);
                for (String path :
                        List.of("/api/v1/nodes", "/api/v1/get?namespace=app&path=/config/token", "/metrics")) {
                    get(http, path);
                }
            }
            Raft withTls = Raft.node(seed).data(file("fourth")).tls(file("node.pem"), file("node.key"), file("ca.pem"));
            Tls tls = Tls.trusting(file("ca.pem")).showing(file("node.pem"), file("node.key"));
            try (NamespaceManager fourth = NamespaceManager.builder()
                            .withRaft(withTls)
                            .tls(tls)
                            .build();
                    NamespaceManager client =
                            NamespaceManager.builder().tls(tls).connect(seed)) {
                use(fourth);
                use(client);
            }
            return true;
        }

        private static void useElasticInstances(List<String> endpoints) throws InterruptedException {
            MemoryRecord record = new MemoryRecord();
            Tls secret = Tls.secret(ClusterSecret.create("shop").text());
            List<NamespaceManager> instances = new ArrayList<>();
            for (String endpoint : endpoints) {
                NamespaceManager instance = NamespaceManager.builder()
                        .cluster("shop")
                        .withPeers(new Listed(endpoint, endpoints, record))
                        .tls(secret)
                        .build();
                instances.add(instance);
                use(instance);
            }
            instances.forEach(NamespaceManager::close);
        }

        private record Listed(String ownEndpoint, List<String> endpoints, MemoryRecord record) implements Peers {
            @Override
            public String service() {
                return "the instances of a test";
            }

            @Override
            public Optional<RecordStore> recordOf(String cluster) {
                return Optional.of(record);
            }
        }

        private NamespaceManager.Builder node(String endpoint, String name) {
            return NamespaceManager.builder()
                    .withRaft(Raft.node(endpoint).voters(1).data(file(name)));
        }

        private Path file(String name) {
            return Path.of(arguments.get(1), name);
        }

        /** Uses a socket, because the JDK's HTTP clients start threads. */
        private static void get(String endpoint, String path) throws IOException {
            try (Socket socket = new Socket()) {
                socket.connect(Endpoints.address(endpoint));
                socket.getOutputStream()
                        .write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(UTF_8));
                String status = new String(socket.getInputStream().readNBytes(12), UTF_8);
                if (!status.endsWith("200")) {
                    throw new IOException(path + ": " + status);
                }
            }
        }

        private static void use(NamespaceManager manager) throws InterruptedException {
            Namespace app = manager.namespace("app");
            app.cache("/config", Value::text);
            try (LeaseContext lease = app.lease("/lock").acquire()) {
                app.put("/config/token", Value.of(String.valueOf(lease.token())));
            }
            app.get("/config/token");
            manager.nodes();
        }
    }
}
