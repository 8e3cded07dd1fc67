package io.whatnot.samples.recipes;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Value;
import java.util.Optional;

/**
 * A queue of jobs below {@code /queue}. A worker claims a job by a lease on its element. Call {@link #doNext} in a loop, from any number
 * of threads and processes, and sleep for a moment when it returns false. If a worker crashes, another one does its job again.
 *
 * <p>One transaction deletes the job and writes its result, so a crash can't lose the result. It names the lease, so a worker that has
 * lost its lease can't finish the job. Results stay in the cluster's memory, so delete them after you have read them.
 */
public record WorkQueue(Namespace namespace) {
    /** What a worker does with a job. */
    public interface Worker {
        String work(String job) throws Exception;
    }

    public void add(String job) throws InterruptedException {
        namespace.registerUnique("/queue", Value.of(job), Put.with());
    }

    /** Does the first job that no other worker has claimed. Returns false if there is none. */
    public boolean doNext(Worker worker) throws Exception {
        for (ElementView job : namespace.children("/queue")) {
            String path = job.path().toString();
            Optional<LeaseContext> claim = namespace.lease(path).tryAcquire();
            if (claim.isPresent()) {
                try (LeaseContext lease = claim.get()) {
                    if (namespace.exists(path)) { // else another worker finished it after it was listed
                        String result = lease.call(() -> worker.work(job.value().text()));
                        namespace
                                .transact()
                                .then(Op.delete(path, Put.with().lease(lease)))
                                .then(Op.put("/done/" + job.path().name(), Value.of(result)))
                                .commit();
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
