package io.whatnot.compare;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.springframework.context.ApplicationContext;

/** One process of the {@link QuietApplication}. It answers the {@link Request}s of a {@link QuietService} with lines of numbers. */
public final class QuietInstance {
    enum Request {
        /** The share of a core in 20 s, and the memory, the classes and the threads. */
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

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final int number;
    private final long secondMillis;
    private final QuietApplication.Locks locks;
    private final String address;
    private int taken;

    private QuietInstance(String system, int number, long secondMillis, String url, String cluster) {
        this.number = number;
        this.secondMillis = secondMillis;
        ApplicationContext application = QuietApplication.start(system, number, url, cluster);
        this.locks = application.getBean(QuietApplication.Locks.class);
        this.address = "http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port") + "/";
    }

    /**
     * The arguments are the system, this instance's number, the milliseconds that count as a second, PostgreSQL's URL and the cluster's name. Its first line
     * has the processor seconds until its first lock.
     */
    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err); // Spring's log
        QuietInstance instance =
                new QuietInstance(args[0], Integer.parseInt(args[1]), Long.parseLong(args[2]), args[3], args[4]);
        instance.lockMillis();
        answers.println(processorMillis() / 1e3);
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            answers.println(instance.answer(Request.valueOf(line)));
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
                        locks.lock(100 * number + worker).close();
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
        return percent + " " + residentMebibytes() + " "
                + ManagementFactory.getClassLoadingMXBean().getLoadedClassCount() + " "
                + Thread.getAllStackTraces().size();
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
        try (InputStream answer =
                URI.create(address + (100 * number + taken++ % 100)).toURL().openStream()) {
            return Double.parseDouble(new String(answer.readAllBytes(), StandardCharsets.UTF_8));
        }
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
