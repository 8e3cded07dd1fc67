package io.whatnot.compare;

import com.hazelcast.cp.CPSubsystem;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.compare.clients.Connections;
import io.whatnot.compare.clients.PostgresClients;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** One instance of a service that takes few locks. It answers the {@link Request}s of a {@link QuietService} with lines of numbers. */
public final class QuietInstance {
    /** The ports are fixed, because the comparison has a network of its own. */
    static final int DATABASE_PORT = 9092;

    static final int REDIS_PORT = 6379;
    private static final List<String> MEMBERS = List.of("127.0.0.1:5701", "127.0.0.1:5702", "127.0.0.1:5703");

    enum Request {
        /** The share of a core in 20 s, and the added memory and threads. */
        IDLE,
        /** The median time of 100 locks, at five a second. */
        MEDIAN,
        /** Takes one lock a second for 30 minutes. */
        AGE,
        /** The longest time of a lock in 6 s, at 20 a second. */
        SLOWEST,
        /** The locks of one worker in a second. */
        ONE_WORKER,
        /** The same of this instance's third of 64 workers. */
        MANY_WORKERS,
        /** The milliseconds for which Java has compiled so far. */
        COMPILED
    }

    /** Each system has a class of its own, because the libraries of the others are absent. */
    private interface Locks {
        void takeAndRelease(String name) throws Exception;
    }

    private static final class OfWhatnot {
        static Locks start(DataSource database, String endpoint) {
            NamespaceManager manager = NamespaceManager.builder()
                    .cluster("shop")
                    .withPeers(Peers.jdbc(database))
                    .withAddress(endpoint)
                    .build();
            Runtime.getRuntime().addShutdownHook(new Thread(manager::close));
            Namespace shop = manager.namespace("shop");
            return name -> shop.lease(name).acquire().close();
        }
    }

    private static final class OfRedisson {
        static Locks start() {
            Config config = new Config();
            config.useSingleServer().setAddress("redis://127.0.0.1:" + REDIS_PORT);
            RedissonClient client = Redisson.create(config);
            return name -> takeAndRelease(client.getLock(name));
        }
    }

    private static final class OfHazelcast {
        static Locks start(int number) {
            CPSubsystem member = HazelcastMember.start(MEMBERS.get(number), MEMBERS);
            return name -> takeAndRelease(member.getLock(name));
        }
    }

    private static final class OfPostgres {
        static Locks start(String kind, String url) throws SQLException {
            PostgresClients clients = new PostgresClients(
                    PostgresClients.Kind.valueOf(kind.toUpperCase(Locale.ROOT)), url, 1, new Connections());
            return name -> clients.mutex(0, name).run(() -> {});
        }
    }

    @SuppressWarnings("LockNotBeforeTry") // nothing runs under the lock
    private static void takeAndRelease(Lock lock) {
        lock.lock();
        lock.unlock();
    }

    private final double memoryBefore = residentMebibytes();
    private final int threadsBefore = Thread.getAllStackTraces().size();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final int number;
    private final String folder;
    private final long secondMillis;
    private final Locks locks;
    private int taken;

    private QuietInstance(String system, int number, long secondMillis, String url, DataSource peers)
            throws IOException, SQLException {
        this.number = number;
        this.folder = "/" + system + number + "/";
        this.secondMillis = secondMillis;
        this.locks = switch (system) {
            case "redisson" -> OfRedisson.start();
            case "hazelcast" -> OfHazelcast.start(number);
            case "advisory", "table" -> OfPostgres.start(system, url);
            default -> OfWhatnot.start(peers, endpointOf(system, number));
        };
    }

    static String endpointOf(String system, int number) {
        return "127.0.0.1:" + ((system.equals("release") ? 8400 : 7400) + 2 * number);
    }

    static JdbcDataSource peersOf(String system) {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:tcp://127.0.0.1:" + DATABASE_PORT + "/mem:" + system + ";DB_CLOSE_DELAY=-1");
        return database;
    }

    /**
     * The arguments are the system, this instance's number, the milliseconds that count as a second, and PostgreSQL's URL. Its first line
     * has the processor seconds until its first lock.
     */
    public static void main(String[] args) throws Exception {
        DataSource peers = peersOf(args[0]);
        peers.getConnection().close();
        QuietInstance instance =
                new QuietInstance(args[0], Integer.parseInt(args[1]), Long.parseLong(args[2]), args[3], peers);
        instance.lockMillis();
        System.out.println(processorMillis() / 1e3);
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            System.out.println(instance.answer(Request.valueOf(line)));
        }
    }

    private String answer(Request request) throws Exception {
        return switch (request) {
            case IDLE -> idle();
            case MEDIAN -> Double.toString(sortedMillis(100, secondMillis / 5)[50]);
            case AGE -> Double.toString(sortedMillis(30 * 60, secondMillis)[0]);
            case SLOWEST -> Double.toString(sortedMillis(120, Math.max(20, secondMillis / 20))[119]);
            case ONE_WORKER -> Double.toString(locksPerSecond(1));
            case MANY_WORKERS -> Double.toString(locksPerSecond(number == 0 ? 22 : 21));
            case COMPILED ->
                Long.toString(ManagementFactory.getCompilationMXBean().getTotalCompilationTime());
        };
    }

    private double locksPerSecond(int workers) throws InterruptedException, ExecutionException {
        long begun = System.nanoTime();
        List<Callable<Long>> tasks = IntStream.range(0, workers)
                .<Callable<Long>>mapToObj(worker -> () -> {
                    long count = 0;
                    for (; System.nanoTime() - begun < secondMillis * 1_000_000; count++) {
                        locks.takeAndRelease(folder + worker);
                    }
                    return count;
                })
                .toList();
        long count = 0;
        for (Future<Long> ofWorker : threads.invokeAll(tasks)) {
            count += ofWorker.get();
        }
        return count * 1e9 / (System.nanoTime() - begun);
    }

    private String idle() throws InterruptedException, IOException {
        long from = processorMillis();
        Thread.sleep(20 * secondMillis);
        double percent = 100.0 * (processorMillis() - from) / (20 * secondMillis);
        return percent + " " + (residentMebibytes() - memoryBefore) + " "
                + (Thread.getAllStackTraces().size() - threadsBefore);
    }

    private double[] sortedMillis(int count, long pauseMillis) throws Exception {
        double[] millis = new double[count];
        for (int i = 0; i < count; i++) {
            millis[i] = lockMillis();
            Thread.sleep(ThreadLocalRandom.current().nextLong(pauseMillis / 2, 3 * pauseMillis / 2));
        }
        Arrays.sort(millis);
        return millis;
    }

    private double lockMillis() throws Exception {
        String name = folder + taken++ % 100;
        long begun = System.nanoTime();
        locks.takeAndRelease(name);
        return (System.nanoTime() - begun) / 1e6;
    }

    private static long processorMillis() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
    }

    private static double residentMebibytes() throws IOException {
        return Long.parseLong(
                        Files.readString(Path.of("/proc/self/status")).replaceFirst("(?s).*VmRSS:\\s*([0-9]+).*", "$1"))
                / 1024.0;
    }
}
