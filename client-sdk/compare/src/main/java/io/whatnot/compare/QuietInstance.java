package io.whatnot.compare;

import com.hazelcast.cp.CPSubsystem;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** One instance of a service that takes few locks. It prints a line with the figures of {@link QuietMain#ROWS}, and stays for the others. */
public final class QuietInstance {
    /** The ports are fixed, because the comparison has a network of its own. */
    static final int DATABASE_PORT = 9092;

    static final int REDIS_PORT = 6379;
    private static final List<String> MEMBERS = List.of("127.0.0.1:5701", "127.0.0.1:5702", "127.0.0.1:5703");

    private QuietInstance() {}

    /** Each system has a class of its own, because the libraries of the others are absent. */
    private interface Locks {
        /** Returns the release. */
        Runnable take(String name) throws InterruptedException;
    }

    private static final class OfWhatnot {
        static Locks start(DataSource database) {
            Namespace shop = NamespaceManager.elastic(
                            "shop", Peers.jdbc(database).host("127.0.0.1"))
                    .namespace("shop");
            return name -> shop.lease(name).acquire()::close;
        }
    }

    private static final class OfRedisson {
        static Locks start() {
            Config config = new Config();
            config.useSingleServer().setAddress("redis://127.0.0.1:" + REDIS_PORT);
            RedissonClient client = Redisson.create(config);
            return name -> take(client.getLock(name));
        }
    }

    private static final class OfHazelcast {
        static Locks start(int number) {
            CPSubsystem member = HazelcastMember.start(MEMBERS.get(number), MEMBERS);
            return name -> take(member.getLock(name));
        }
    }

    private static Runnable take(Lock lock) {
        lock.lock();
        return lock::unlock;
    }

    /** The arguments are the system, this instance's number, and a divisor for all waits. */
    public static void main(String[] args) throws Exception {
        int number = Integer.parseInt(args[1]);
        long second = 1_000 / Long.parseLong(args[2]);
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:tcp://127.0.0.1:" + DATABASE_PORT + "/mem:" + args[0] + ";DB_CLOSE_DELAY=-1");
        database.getConnection().close();
        double memoryBefore = residentMebibytes();
        int threadsBefore = Thread.getAllStackTraces().size();

        Locks locks = switch (args[0]) {
            case "redisson" -> OfRedisson.start();
            case "hazelcast" -> OfHazelcast.start(number);
            default -> OfWhatnot.start(database);
        };
        locks.take("/held/" + number);
        double startSeconds = processorMillis() / 1e3;

        Thread.sleep(90 * second);
        long idleFrom = processorMillis();
        Thread.sleep(20 * second);
        double idlePercent = 100.0 * (processorMillis() - idleFrom) / (20 * second);
        double memory = residentMebibytes() - memoryBefore;
        int threads = Thread.getAllStackTraces().size() - threadsBefore;

        Thread.sleep(3 * second); // the others may still be measuring
        System.out.println(medianMillis(locks, number, second) + " " + startSeconds + " " + idlePercent + " " + memory
                + " " + threads);
        Thread.currentThread().join();
    }

    private static double medianMillis(Locks locks, int number, long second) throws InterruptedException {
        long[] nanos = new long[100];
        for (int i = 0; i < nanos.length; i++) {
            String name = "/" + number + "/" + i;
            long begun = System.nanoTime();
            locks.take(name).run();
            nanos[i] = System.nanoTime() - begun;
            Thread.sleep(ThreadLocalRandom.current().nextLong(second / 10, 3 * second / 10));
        }
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e6;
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
