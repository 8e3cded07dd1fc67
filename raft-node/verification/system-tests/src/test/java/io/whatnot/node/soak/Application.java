package io.whatnot.node.soak;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.client.Tls;
import io.whatnot.node.cluster.NodeProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Stream;

/** A process with a workload. On SIGTERM it closes its manager, and it ends with its standard input. */
final class Application {
    static final String SECRET_FILE = "secret.pem";
    static final String CLUSTER = "test";

    /** Far fewer than by default, so that a run has many snapshots, and the log hides no leak. */
    static final String SNAPSHOT_ENTRIES = "2000";

    private static final String READY = "the application is ready";

    private static final List<String> BUSY = List.of("instance", "client", "etcd-client");

    /** For all other processes, so that two cores have time for an update in each minute. */
    private static final int SLOWDOWN = 10;

    private Application() {}

    /**
     * Starts one, and returns when it is ready.
     *
     * @param how {@code instance JDBC_URL ENDPOINT}, {@code client ENDPOINTS} or {@code etcd ENDPOINT}
     */
    static NodeProcess start(Path folder, String name, Path temporary, String... how) throws IOException {
        List<String> flags = new ArrayList<>(Probe.FLAGS);
        flags.add("-Djava.io.tmpdir=" + Files.createDirectories(temporary));
        flags.add("-Dorg.slf4j.simpleLogger.showDateTime=true");
        List<String> arguments = Stream.concat(Stream.of(folder.toString(), name), Stream.of(how))
                .toList();
        NodeProcess process = NodeProcess.start(folder.resolve(name + ".log"), Application.class, flags, arguments);
        await().atMost(Duration.ofMinutes(2))
                .until(() -> !process.isAlive() || process.output().contains(READY));
        if (!process.isAlive()) {
            throw new IllegalStateException(name + " has ended at its start");
        }
        return process;
    }

    /** FOLDER NAME, and what {@link #start} calls how. */
    public static void main(String[] arguments) throws IOException, InterruptedException, ReflectiveOperationException {
        Path folder = Path.of(arguments[0]);
        String name = arguments[1];
        Workers workers = new Workers(BUSY.contains(name) ? 1 : SLOWDOWN);
        if (arguments[2].equals("etcd")) {
            EtcdWork.start(arguments[3], workers);
        } else {
            NamespaceManager whatnot = manager(folder, name, arguments);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                workers.stop();
                whatnot.close();
            }));
            await().forever().until(() -> whatnot.readiness().isReady());
            if (arguments[2].equals("instance")) {
                startKeptThreadsOfJRaft();
            }
            ServiceWork.start(whatnot.namespace("shop"), name, workers);
        }
        workers.report(folder, name);
        System.out.println(READY);
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(3);
    }

    /** These pools keep a few threads, but start some only when they first have work, which can be late in a run. That would look like a leak. */
    private static void startKeptThreadsOfJRaft() throws ReflectiveOperationException {
        for (String pool : List.of(
                "rpc.RpcUtils#RPC_CLOSURE_EXECUTOR",
                "util.ThreadPoolsFactory$GlobalThreadPoolHolder#INSTANCE",
                "util.ThreadPoolsFactory$InternalClosureExecutorHolder#INSTANCE")) {
            String[] names = pool.split("#", 2);
            Field field = Class.forName("com.alipay.sofa.jraft." + names[0]).getDeclaredField(names[1]);
            field.setAccessible(true);
            ((ThreadPoolExecutor) field.get(null)).prestartAllCoreThreads();
        }
    }

    private static NamespaceManager manager(Path folder, String name, String[] arguments) throws IOException {
        NamespaceManager.Builder builder = NamespaceManager.builder().name(name).cluster(CLUSTER);
        Path secret = folder.resolve(SECRET_FILE);
        if (Files.exists(secret)) {
            builder.tls(Tls.secret(Files.readString(secret)));
        }
        if (arguments[2].equals("client")) {
            return builder.connect(arguments[3]);
        }
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(arguments[3]);
        pool.setMaximumPoolSize(2);
        return builder.withPeers(Peers.jdbc(pool))
                .withAddress(arguments[4])
                .withNodeSetting("raft.snapshotEntries", SNAPSHOT_ENTRIES)
                .build();
    }
}
