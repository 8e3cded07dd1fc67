package io.whatnot.compare.load;

import io.whatnot.client.LeaseRequest;
import io.whatnot.compare.clients.Clients;
import io.whatnot.compare.clients.Mutex;
import io.whatnot.compare.clients.WhatnotClients;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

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
        return rate(List.of(mutexes), workers, lock);
    }

    /** The same for a blocking kind of lock, with a virtual thread for each worker. */
    public static Load separateInVirtualThreads(Mutexes kind, String folder, int workers) throws Exception {
        Mutex[] mutexes = new Mutex[workers];
        Rate.Operation lock = onSeparatePaths(kind, folder, mutexes);
        return Rate.ofThreads(workers, confirmed(List.of(mutexes), lock), Thread::startVirtualThread);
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
        return rate(List.of(mutexes), workers, worker -> mutexes[worker % mutexes.length].withLock(worker, section));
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
        return rate(Stream.of(mutexes).map(ofClient -> ofClient[0]).toList(), workers, worker -> {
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
        return rate(List.of(mutexes), 1, worker -> {
            client[0] = 1 - client[0];
            return mutexes[client[0]].withLock(worker, section);
        });
    }

    /** The time of one lock and its release. */
    public static Load latency(Mutexes kind, String folder) throws Exception {
        Mutex mutex = kind.of(0, folder + "/timed");
        return Latency.of(() -> {}, () -> mutex.withLock(0, () -> {}).join());
    }

    /** All workers try a lock that another client holds. */
    public static Load refusals(WhatnotClients clients, String folder, int workers) throws InterruptedException {
        String path = folder + "/held";
        clients.namespace(0).lease(path).acquire();
        LeaseRequest request = clients.namespace(1).lease(path);
        return Rate.ofThreads(workers, _ -> {
            if (request.tryAcquire().isPresent()) {
                throw new IllegalStateException(path + " was granted, although it is held.");
            }
            return Mutex.DONE;
        });
    }

    /** A turn ends only when its releases are confirmed. The first mutexes must belong to all clients. */
    private static Rate.Operation confirmed(List<Mutex> mutexes, Rate.Operation lock) {
        return new Rate.Operation() {
            @Override
            public CompletableFuture<?> start(int worker) throws Exception {
                return lock.start(worker);
            }

            @Override
            public void finish() throws InterruptedException {
                for (Mutex mutex : mutexes.subList(0, Math.min(mutexes.size(), OWN_PATHS_CLIENTS))) {
                    mutex.awaitReleases();
                }
            }
        };
    }

    private static Load rate(List<Mutex> mutexes, int workers, Rate.Operation lock) {
        Rate.Operation operation = confirmed(mutexes, lock);
        return mutexes.getFirst() instanceof Mutex.Blocking
                ? Rate.ofThreads(workers, operation)
                : Rate.ofCallbacks(workers, Long.MAX_VALUE, operation);
    }
}
