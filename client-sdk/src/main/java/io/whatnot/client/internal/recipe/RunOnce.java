package io.whatnot.client.internal.recipe;

import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest.LeaseTask;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.lease.request.ClientLeaseRequest;
import io.whatnot.client.internal.lease.transaction.DatabaseTransaction;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a job under a lease on its path, and stores the due time of the last run at that path. */
public record RunOnce(RecipeContext recipes, Namespace namespace, AbsolutePath path) {
    /** How early a job may run. A program may name each run by the end of its period. */
    private static final Duration EARLY_MAX = Duration.ofDays(366);
    /** A time counts as future beyond this margin, which covers early timers and clocks that differ. */
    private static final Duration MARGIN = Duration.ofMinutes(5);

    /** Returns whether the job has run here. A transaction keeps the lease, and only its commit makes the run count. */
    public boolean run(Instant due, LeaseTask job, @Nullable DatabaseTransaction transaction) throws Exception {
        Objects.requireNonNull(due, "due must not be null");
        Objects.requireNonNull(job, "job must not be null");
        Instant now = recipes.wallClock.instant();
        if (due.isAfter(now.plus(EARLY_MAX))) {
            throw new IllegalArgumentException("the job at " + path + " is due at " + due
                    + ", but may be at most a year"
                    + " ahead of this machine's clock (" + now + "), because no earlier run could follow it; pass the"
                    + " scheduled time of the current run");
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        String at = path.toString();
        return ClientLeaseRequest.awaitingRelease(namespace.lease(at))
                .label("job of " + due)
                .call(lease -> {
                    Optional<Instant> last = Stream.concat(uncommittedRuns(), recorded(namespace.get(at)).stream())
                            .max(Comparator.naturalOrder());
                    if (last.isPresent() && !last.get().isBefore(due)) {
                        requireNotBlocked(due, last.get());
                        return false;
                    }
                    job.run(lease);
                    recipes.client.bodies().requireOpen(); // the job may have returned early because it was interrupted
                    if (Thread.interrupted()) {
                        throw new InterruptedException(
                                "the job at " + path + " was interrupted, so its run does not count");
                    }
                    if (transaction == null) {
                        namespace.put(at, Value.of(due.toString()), Put.with().lease(lease));
                    } else {
                        transaction.afterCommit().add(new Uncommitted(this, due, lease));
                    }
                    return true;
                });
    }

    /** A run whose transaction has yet to commit. Records it. */
    private record Uncommitted(RunOnce job, Instant due, LeaseContext lease) implements Runnable {
        @Override
        public void run() {
            try {
                String at = job.path.toString();
                // An inner transaction may have recorded a later run.
                Optional<Instant> last =
                        job.recorded(Errors.awaitUninterruptibly(job.namespace.getAsync(at, Consistency.LINEARIZABLE)));
                if (last.isEmpty() || last.get().isBefore(due)) {
                    Errors.awaitUninterruptibly(job.namespace.putAsync(
                            at, Value.of(due.toString()), Put.with().lease(lease)));
                }
            } catch (WhatnotException e) { // the caller must not take it for a failed commit
                job.recipes
                        .client
                        .logger(RunOnce.class)
                        .error(
                                "the job at {} has committed its run for {}, but could not record it, so it may run again",
                                job.path,
                                due,
                                e);
            }
        }
    }

    private Stream<Instant> uncommittedRuns() {
        return DatabaseTransaction.allAfterCommit()
                .filter(Uncommitted.class::isInstance)
                .map(Uncommitted.class::cast)
                .filter(run -> run.job.path.equals(path)
                        && run.job.recipes.equals(recipes)
                        && run.job.namespace.name().equals(namespace.name()))
                .map(Uncommitted::due);
    }

    private Optional<Instant> recorded(Optional<ElementView> element) {
        return element.map(ElementView::value).flatMap(this::lastRun);
    }

    /** Running the job instead would be unsafe: this machine's clock may be the one that is wrong. */
    private void requireNotBlocked(Instant due, Instant last) {
        Instant now = recipes.wallClock.instant();
        if (last.isAfter(now.plus(MARGIN)) && !due.isAfter(now.plus(MARGIN))) {
            throw new IllegalStateException("the job at " + path + " can't run for " + due + ", because it has already"
                    + " run for " + last + ", which is in the future by this machine's clock (" + now + "); correct the"
                    + " caller or the clock that is wrong, and delete the element to allow earlier runs");
        }
    }

    private Optional<Instant> lastRun(Value value) {
        if (value.equals(Value.NONE)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Instant.parse(value.text()));
        } catch (DateTimeParseException e) {
            throw new IllegalStateException(
                    "the element at " + path + " does not belong to a job: its value is not a time; use another path",
                    e);
        }
    }
}
