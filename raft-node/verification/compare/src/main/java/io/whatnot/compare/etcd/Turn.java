package io.whatnot.compare.etcd;

import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * A short measurement of one cluster. It counts all operations, and lasts until the last has ended.
 *
 * @param processorMicros the processor time of all members for one unit of the workload
 */
record Turn(double perSecond, double processorMicros) {
    static Turn ofMillis(Cluster cluster, Workload workload, int callers, long millis) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        return new Callers(workload, callers, begun -> begun < callers || System.nanoTime() - end < 0).run(cluster);
    }

    static Turn ofOperations(Cluster cluster, Workload workload, int operations) throws InterruptedException {
        return new Callers(workload, Workload.CALLERS_MAX, begun -> begun < operations).run(cluster);
    }

    private static final class Callers {
        private final Workload workload;
        private final int count;
        private final LongPredicate goesOn;
        private long begun;
        private int ended;

        Callers(Workload workload, int count, LongPredicate goesOn) {
            this.workload = workload;
            this.count = count;
            this.goesOn = goesOn;
        }

        Turn run(Cluster cluster) throws InterruptedException {
            long processorBefore = cluster.processorNanos();
            long start = System.nanoTime();
            cluster.await(done -> IntStream.range(0, count).forEach(caller -> next(caller, done)));
            double seconds = (System.nanoTime() - start) / 1e9;
            double units = (double) begun * workload.units();
            return new Turn(units / seconds, (cluster.processorNanos() - processorBefore) / 1e3 / units);
        }

        private void next(int caller, Runnable allEnded) {
            if (goesOn.test(begun)) {
                begun++;
                workload.operate(caller, () -> next(caller, allEnded));
            } else if (++ended == count) {
                allEnded.run();
            }
        }
    }
}
