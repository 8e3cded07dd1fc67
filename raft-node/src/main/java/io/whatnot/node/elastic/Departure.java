package io.whatnot.node.elastic;

import io.whatnot.node.raft.elastic.Generation;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The way of an instance out of its cluster. The leader removes it; this class waits for that. */
final class Departure {
    private static final Logger LOG = LoggerFactory.getLogger(Departure.class);

    /** Platforms usually kill a process 30 s after SIGTERM. */
    static final long MILLIS_MAX = 20_000;

    /** The time for the last write of the record. */
    static final long RECORD_MILLIS = 3_000;

    private static final long POLL_MILLIS = 20;
    private static final long LIST_MILLIS = 500;

    private final Loop loop;
    private final Self self;
    private final Others others;
    private final @Nullable Records records;
    private final Supplier<Optional<Steward>> steward;
    private final long deadline;
    /** From then on, the list has all instances that had begun to start before this departure. */
    private final long listIsFreshAt;

    private boolean hasSaidWhy;
    private boolean hasSaidLast;

    Departure(Loop loop, Self self, Others others, @Nullable Records records, Supplier<Optional<Steward>> steward) {
        this.loop = loop;
        this.self = self;
        this.others = others;
        this.records = records;
        this.steward = steward;
        this.deadline = loop.now() + MILLIS_MAX;
        Duration age = others.listAge();
        this.listIsFreshAt = age.compareTo(Duration.ofMillis(MILLIS_MAX)) < 0 ? loop.now() + age.toMillis() : deadline;
    }

    /** Completes when this instance has no data, or nobody can take it, or the time is over. */
    CompletableFuture<Boolean> await() {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        loop.after(Math.max(deadline - loop.now(), LIST_MILLIS), () -> {
            if (over.complete(false) && !isLast()) {
                LOG.warn(
                        "this instance could not leave its cluster within {} s; for the others, its end is a crash",
                        MILLIS_MAX / 1_000);
            }
        });
        check(over);
        return over.whenComplete((isInTime, failure) -> {
            if (isLast() && !hasSaidLast) {
                hasSaidLast = true;
                LOG.warn("This is the last instance. The cluster's data ends with it.");
            }
        });
    }

    private void check(CompletableFuture<Boolean> over) {
        if (over.isDone()) {
            return;
        }
        if (self.replica() == Report.Replica.NONE) {
            over.complete(true);
        } else if (!isLast()) {
            loop.after(POLL_MILLIS, () -> check(over));
        } else if (loop.now() - listIsFreshAt < 0) {
            if (!hasSaidWhy) {
                hasSaidWhy = true;
                LOG.info(
                        "This is the last voter. It waits {} ms for a successor, which a cached list may lack.",
                        listIsFreshAt - loop.now());
            }
            loop.after(POLL_MILLIS, () -> check(over));
        } else {
            others.list().exceptionally(failure -> Set.of()).thenAccept(listed -> {
                if (isLast()
                        && steward.get()
                                .filter(it -> listed.stream().anyMatch(it::mayBeStarting))
                                .isEmpty()) {
                    over.complete(true);
                }
                loop.after(LIST_MILLIS, () -> check(over));
            });
        }
    }

    private boolean isLast() {
        return steward.get().filter(Steward::isLast).isPresent();
    }

    /**
     * Stops the replica of the last voter, and tells the record. The next instance then needs no proof of this one's end,
     * and no recovery if no session is left.
     */
    CompletableFuture<Boolean> endCluster() {
        if (!isLast()) {
            return CompletableFuture.completedFuture(false);
        }
        Generation generation = Objects.requireNonNull(self.generation());
        self.stopReplica();
        boolean hasHolders = self.status().hasHolders();
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        loop.after(records == null ? 0 : RECORD_MILLIS, () -> written.complete(false));
        if (records != null) {
            writeEnd(records, generation, hasHolders, written);
        }
        return written;
    }

    private void writeEnd(
            Records store, Generation generation, boolean hasHolders, CompletableFuture<Boolean> written) {
        store.read()
                .thenCompose(read -> {
                    ClusterRecord old = read.record();
                    return old == null || !old.generation().isGroupOf(generation)
                            ? CompletableFuture.completedFuture(false)
                            : store.replace(read, old.ended(hasHolders));
                })
                .whenComplete((isWritten, failure) -> {
                    if (failure != null || isWritten) {
                        written.complete(failure == null);
                    } else if (!written.isDone()) {
                        loop.after(LIST_MILLIS / 2, () -> writeEnd(store, generation, hasHolders, written));
                    }
                });
    }
}
