package io.whatnot.spring;

import io.whatnot.client.Compare;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.client.TransactionRequest;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Value;
import io.whatnot.spring.LeaseLockProvider.Expiry;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;

/**
 * The element that keeps other runs of a ShedLock job out. Its value names one run, and each change compares the value.
 * So a change can be repeated, and never touches the mark of a successor. Not thread-safe.
 *
 * <p>With {@link Expiry#WITH_SESSION} the mark is ephemeral, and a second element keeps {@code lockAtLeastFor}.
 */
final class JobMark {
    static final Duration LONGEST = Duration.ofMillis(ElementCommand.TTL_MILLIS_MAX);
    private static final Duration SHORTEST = Duration.ofMillis(LeaseCommand.TTL_MILLIS_MIN);
    private static final Value FINISHED = Value.of("ran");

    private final Namespace namespace;
    private final Expiry expiry;
    private final LeaseContext lease;
    private final String path;
    private final String atLeastPath;
    private final Value run = Value.of("run " + UUID.randomUUID());
    /** The epoch in which the mark was last written. */
    private long epoch;

    /** @param lease the run's lease; see {@link JobRun} */
    JobMark(Namespace namespace, Expiry expiry, String job, LeaseContext lease) {
        this.namespace = namespace;
        this.expiry = expiry;
        this.lease = lease;
        this.path = "/shedlock/" + SubPath.escape(job);
        this.atLeastPath = "/shedlock/~at-least/" + SubPath.escape(job); // no escaped name begins with ~
        this.epoch = Revision.epochOf(lease.token().value());
    }

    String path() {
        return path;
    }

    /** Writes the mark if the job is free. Returns its revision. Has no effect once the lease has ended. */
    Optional<Revision> create(Duration atMost, Duration atLeast) throws InterruptedException {
        Result.Transacted answer = namespace
                .transact()
                .when(Compare.held(lease), Compare.absent(path), Compare.absent(atLeastPath))
                .then(running(atMost, atLeast))
                .owner(run.text()) // the thread's own locks must keep it out too
                .commit();
        return answer.succeeded() ? Optional.of(answer.revision()) : Optional.empty();
    }

    /** Gives the mark new times. Returns false if the run has lost it. */
    boolean renew(Duration atMost, Duration atLeast) {
        return write(running(atMost, atLeast));
    }

    /** Like {@link #renew}, but also writes an absent mark. For a cluster that may be a new one. */
    boolean restore(Duration atMost, Duration atLeast) {
        return renew(atMost, atLeast)
                || commit(Compare.absent(path), running(atMost, atLeast)).succeeded();
    }

    /** Lets the mark stay for the rest of {@code lockAtLeastFor}, or deletes it if there is no rest. */
    void end(Duration rest) {
        if (isPositive(rest)) {
            write(Op.put(path, FINISHED, lasting(rest))); // another value, so that a late renewal has no effect
        } else {
            remove(path);
        }
        if (expiry == Expiry.WITH_SESSION && !isPositive(rest)) {
            remove(atLeastPath);
        }
    }

    /** Deletes an element of this run. An application that may not delete lets it expire at once. */
    private void remove(String element) {
        try {
            commit(Compare.value(element, run), Op.delete(element));
        } catch (WhatnotException e) {
            if (e.code() != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
            commit(Compare.value(element, run), Op.put(element, FINISHED, lasting(SHORTEST)));
        }
    }

    /** Whether a {@link #create} with an unknown outcome can still take effect. */
    boolean mayStillBeCreated() {
        return commit(Compare.held(lease), Op.get(path)).succeeded();
    }

    private Op[] running(Duration atMost, Duration atLeast) {
        if (expiry == Expiry.LOCK_AT_MOST_FOR) {
            return new Op[] {Op.put(path, run, lasting(atMost))};
        }
        Op mark = Op.put(path, run, lasting(atMost).ephemeral());
        return isPositive(atLeast) ? new Op[] {mark, Op.put(atLeastPath, run, lasting(atLeast))} : new Op[] {mark};
    }

    /** Applies the operations if the mark is this run's, or if the cluster has forgotten that it is. */
    private boolean write(Op... operations) {
        Result.Transacted answer = commit(Compare.value(path, run), operations);
        if (!answer.succeeded() && answer.revision().epoch() != epoch) {
            // While the lease is held, no other run has started. So another value is an old one that has come back.
            answer = commit(lease.isHeld() ? Compare.held(lease) : Compare.absent(path), operations);
        }
        if (answer.succeeded()) {
            epoch = answer.revision().epoch();
        }
        return answer.succeeded();
    }

    /** Ignores interrupts, because an interrupted job must unlock too. */
    private Result.Transacted commit(Transaction.Compare condition, Op... operations) {
        TransactionRequest request = namespace.transact().when(condition).then(operations);
        try {
            return request.commitAsync().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof WhatnotException failure ? failure : e;
        }
    }

    private static Put lasting(Duration time) {
        return Put.with().ttl(time.compareTo(SHORTEST) < 0 ? SHORTEST : capped(time));
    }

    static Duration capped(Duration time) {
        return time.compareTo(LONGEST) > 0 ? LONGEST : time;
    }

    private static boolean isPositive(Duration time) {
        return time.compareTo(Duration.ZERO) > 0;
    }
}
