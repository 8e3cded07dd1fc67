package io.whatnot.cli.bench;

import io.whatnot.client.Consistency;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The workloads there are. Each spreads its workers over the sessions of the given namespaces. */
public final class Workloads {
    private static final String RUN = Integer.toHexString(new SecureRandom().nextInt());

    private Workloads() {}

    /** The folder of a workload. Its name has a random part, so that a benchmark never changes or deletes the data of others. */
    static String folder(String workload) {
        return "/bench/" + workload + "-" + RUN;
    }

    /** Each worker locks and unlocks a path of its own. Latency is that of the lock. */
    public static Workload locks(List<Namespace> sessions) {
        return new Workload() {
            @Override
            public String name() {
                return "locks";
            }

            @Override
            public CompletableFuture<Long> operate(int worker) {
                return lock(session(sessions, worker), folder("locks") + "/worker" + worker);
            }
        };
    }

    /** All workers lock and unlock the same path. Latency includes the time in the queue. */
    public static Workload contended(List<Namespace> sessions) {
        return new Workload() {
            @Override
            public String name() {
                return "contended";
            }

            @Override
            public CompletableFuture<Long> operate(int worker) {
                return lock(session(sessions, worker), folder("contended"));
            }
        };
    }

    /** Each worker writes an element of its own. */
    public static Workload puts(List<Namespace> sessions, Value value) {
        return new OnElements("puts", sessions, value) {
            @Override
            public CompletableFuture<Long> operate(int worker) {
                return put(worker);
            }
        };
    }

    /** Each worker reads an element of its own. */
    public static Workload gets(List<Namespace> sessions, Value value, Consistency consistency) {
        return new OnElements("gets", sessions, value) {
            @Override
            public CompletableFuture<Long> operate(int worker) {
                return get(worker, consistency);
            }
        };
    }

    /** Of ten operations of a worker seven are reads, two are writes, and one is a lock with its release. */
    public static Workload mixed(List<Namespace> sessions, Value value) {
        return new OnElements("mixed", sessions, value) {
            private int[] done = {};

            @Override
            public void prepare(int workers) throws InterruptedException {
                super.prepare(workers);
                done = new int[workers];
            }

            @Override
            public CompletableFuture<Long> operate(int worker) {
                // The workers start at different steps, so that the mix is the same at every moment.
                return switch ((worker + done[worker]++) % 10) {
                    case 0 -> lock(session(sessions, worker), path(worker));
                    case 3, 6 -> put(worker);
                    default -> get(worker, Consistency.LINEARIZABLE);
                };
            }
        };
    }

    private static Namespace session(List<Namespace> sessions, int worker) {
        return sessions.get(worker % sessions.size());
    }

    private static CompletableFuture<Long> lock(Namespace session, String path) {
        long start = System.nanoTime();
        return session.lease(path).acquireAsync().thenCompose(lease -> {
            long latency = System.nanoTime() - start;
            return lease.releaseAsync().thenApply(released -> latency);
        });
    }

    /** Workers that each have an element below the folder of the workload. */
    private abstract static class OnElements implements Workload {
        private final String name;
        private final List<Namespace> sessions;
        private final Value value;

        OnElements(String name, List<Namespace> sessions, Value value) {
            this.name = name;
            this.sessions = sessions;
            this.value = value;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public void prepare(int workers) throws InterruptedException {
            CompletableFuture<?>[] written = new CompletableFuture<?>[workers];
            for (int worker = 0; worker < workers; worker++) {
                written[worker] = put(worker);
            }
            CompletableFuture.allOf(written).join();
        }

        String path(int worker) {
            return folder(name) + "/worker" + worker;
        }

        CompletableFuture<Long> put(int worker) {
            long start = System.nanoTime();
            return session(sessions, worker)
                    .putAsync(path(worker), value, Put.with())
                    .thenApply(written -> System.nanoTime() - start);
        }

        CompletableFuture<Long> get(int worker, Consistency consistency) {
            long start = System.nanoTime();
            return session(sessions, worker)
                    .getAsync(path(worker), consistency)
                    .thenApply(read -> System.nanoTime() - start);
        }

        @Override
        public void cleanUp() throws InterruptedException {
            sessions.get(0).deleteTree(folder(name));
        }
    }
}
