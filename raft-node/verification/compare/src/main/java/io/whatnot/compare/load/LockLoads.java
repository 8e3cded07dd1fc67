package io.whatnot.compare.load;

import io.whatnot.compare.clients.Clients;
import io.whatnot.compare.clients.Mutex;
import java.util.concurrent.ThreadLocalRandom;

/** Workloads that take locks and release them at once. The folder of their paths must exist. */
public final class LockLoads {
    public static final int OWN_PATHS_CLIENTS = 4;

    private static final int PATHS = 10_000;
    private static final int OWN_PERCENT = 95;
    private static final int SLOW_HOLDERS = 100;

    /** A kind of lock. */
    @FunctionalInterface
    public interface Mutexes {
        Mutex of(int client, String path) throws Exception;
    }

    private LockLoads() {}

    /** Each worker has its own path. */
    public static Load separate(Mutexes kind, String folder, int workers) throws Exception {
        Mutex[] mutexes = new Mutex[workers];
        Rate.Operation lock = onSeparatePaths(kind, folder, mutexes);
        return rate(mutexes[0], workers, lock);
    }

    /** The same for a blocking kind of lock, with a virtual thread for each worker. */
    public static Load separateInVirtualThreads(Mutexes kind, String folder, int workers) throws Exception {
        return Rate.ofThreads(workers, onSeparatePaths(kind, folder, new Mutex[workers]), Thread::startVirtualThread);
    }

    /** Fills the array with a mutex for each worker. */
    private static Rate.Operation onSeparatePaths(Mutexes kind, String folder, Mutex[] mutexes) throws Exception {
        int workers = mutexes.length;
        Runnable[] sections = new Runnable[workers];
        Threads.forEach(workers, worker -> {
            String path = folder + "/worker" + worker;
            mutexes[worker] = kind.of(worker % Clients.NODES, path);
            sections[worker] = new CriticalSection(path, 0);
        });
        return worker -> mutexes[worker].withLock(worker, sections[worker]);
    }

    /** All workers want the same path. */
    public static Load handOvers(Mutexes kind, String folder, int workers) throws Exception {
        String path = folder + "/contended";
        Mutex[] mutexes = new Mutex[Clients.NODES];
        for (int client = 0; client < mutexes.length; client++) {
            mutexes[client] = kind.of(client, path);
        }
        Runnable section = new CriticalSection(path, SLOW_HOLDERS);
        return rate(mutexes[0], workers, worker -> mutexes[worker % mutexes.length].withLock(worker, section));
    }

    /** Each client has an equal share of the paths. A worker mostly locks a random path of its client, and else one of another client. */
    public static Load ownPaths(Mutexes kind, String folder, int workers) throws Exception {
        Mutex[][] mutexes = new Mutex[OWN_PATHS_CLIENTS][PATHS];
        Runnable[] sections = new Runnable[PATHS];
        Threads.forEach(PATHS, number -> {
            String path = folder + "/" + number;
            sections[number] = new CriticalSection(path, 0);
            for (int client = 0; client < OWN_PATHS_CLIENTS; client++) {
                mutexes[client][number] = kind.of(client, path);
            }
        });
        int share = PATHS / OWN_PATHS_CLIENTS;
        return rate(mutexes[0][0], workers, worker -> {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            int client = worker % OWN_PATHS_CLIENTS;
            int offset = random.nextInt(100) < OWN_PERCENT ? random.nextInt(share) : random.nextInt(share, PATHS);
            int number = (client * share + offset) % PATHS;
            return mutexes[client][number].withLock(worker, sections[number]);
        });
    }

    /** Two clients take one lock in strict turns: each asks when the other's release has returned. */
    public static Load turns(Mutexes kind, String folder) throws Exception {
        String path = folder + "/shared";
        Mutex[] mutexes = {kind.of(0, path), kind.of(1, path)};
        Runnable section = new CriticalSection(path, 0);
        int[] client = {0};
        return rate(mutexes[0], 1, worker -> {
            client[0] = 1 - client[0];
            return mutexes[client[0]].withLock(worker, section);
        });
    }

    /** The time of one lock and its release. */
    public static Load latency(Mutexes kind, String folder) throws Exception {
        Mutex mutex = kind.of(0, folder + "/timed");
        return Latency.of(() -> {}, () -> mutex.withLock(0, () -> {}).join());
    }

    private static Load rate(Mutex example, int workers, Rate.Operation operation) {
        return example instanceof Mutex.Blocking
                ? Rate.ofThreads(workers, operation)
                : Rate.ofCallbacks(workers, Long.MAX_VALUE, operation);
    }
}
