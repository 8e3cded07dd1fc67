package io.whatnot.node.members.elastic.changes;

import io.whatnot.core.model.ReadableDuration;
import io.whatnot.node.members.elastic.base.LeaveTime;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The way of an instance out of its cluster. The leader removes it; this class waits for that. */
public final class Departure {
    private static final Logger LOG = LoggerFactory.getLogger(Departure.class);

    private static final String REMEDY = "Let a readiness probe ask readiness(), so that an old instance stops only"
            + " when a new one has the data. Or give the instances a longer grace period, or the setting leaveMillis.";

    private static final long POLL_MILLIS = 20;
    private static final long LIST_MILLIS = 500;

    private final Loop loop;
    private final ThisInstance self;
    private final OtherInstances others;
    private final @Nullable Records records;
    private final Supplier<Optional<Controller>> controller;
    private final LeaveTime time;
    /** From then on, the list has all instances that had begun to start before this departure. */
    private final long listIsFreshAt;

    private boolean hasSaidWhy;
    private boolean hasWarned;
    private boolean isOverdue;
    private volatile long extendedUntil;

    public Departure(
            Loop loop,
            ThisInstance self,
            OtherInstances others,
            @Nullable Records records,
            Supplier<Optional<Controller>> controller,
            LeaveTime time) {
        this.loop = loop;
        this.self = self;
        this.others = others;
        this.records = records;
        this.controller = controller;
        this.time = time;
        this.extendedUntil = loop.now();
        Duration age = others.listAge();
        this.listIsFreshAt =
                loop.now() + (age.compareTo(Duration.ofMillis(time.millis())) < 0 ? age.toMillis() : time.millis());
    }

    /** Completes when this instance has no data, or nobody can take it, or the time is over and it has not the last copy. */
    public CompletableFuture<Boolean> await() {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        loop.after(Math.max(time.deadline() - loop.now(), LIST_MILLIS), () -> endUnlessLastCopy(over, loop.now()));
        check(over);
        return over.whenComplete((isInTime, failure) -> {
            if (self.replica() != Report.Replica.NONE && !hasWarned) {
                hasWarned = true;
                LOG.warn(isLast() ? warningOfEnd() : warningOfDelay());
            }
        });
    }

    /** The last copy of the data stays for as long as a successor is getting it, and then has time for the hand-over. */
    private void endUnlessLastCopy(CompletableFuture<Boolean> over, long endsAt) {
        boolean isLastCopy = controller.get().filter(Controller::awaitsCopy).isPresent();
        if (isLastCopy && !isOverdue) {
            isOverdue = true;
            LOG.warn(
                    "The time for leaving is over, but this instance stays until a successor has its data: {}. {}",
                    hindrances(),
                    REMEDY);
        }
        long next = isLastCopy ? loop.now() + LeaveTime.SAFE_MILLIS : endsAt;
        if (over.isDone() || loop.now() - next >= 0) {
            over.complete(false);
        } else {
            extendedUntil = next + LeaveTime.SAFE_MILLIS;
            loop.after(LIST_MILLIS, () -> endUnlessLastCopy(over, next));
        }
    }

    /** Whether it has lately stayed beyond its time, because it has the last copy. For any thread. */
    public boolean isExtended() {
        return loop.now() - extendedUntil < 0;
    }

    private String warningOfEnd() {
        String why = hindrances();
        return why.isEmpty()
                ? "This is the last instance. The cluster's data ends with it."
                : "This is the last instance with the cluster's data, which ends with it: " + why + ". " + REMEDY;
    }

    private String warningOfDelay() {
        String why = hindrances();
        return "This instance could not leave its cluster within " + ReadableDuration.ofMillis(time.millis())
                + ", so for the others its end is a crash. "
                + (controller.get().isEmpty()
                        ? self.contact() == null ? "It reaches no leader. " : "The leader has not removed it. "
                        : "It still leads, and the changes that no other instance has are lost"
                                + (why.isEmpty() ? "" : ": " + why) + ". ")
                + REMEDY;
    }

    private String hindrances() {
        return String.join("; ", controller.get().map(Controller::hindrances).orElse(List.of()));
    }

    private void check(CompletableFuture<Boolean> over) {
        if (over.isDone()) {
            return;
        }
        if (self.replica() == Report.Replica.NONE) {
            sayFarewell().thenRun(() -> over.complete(true));
        } else if (!isFree()) {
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
            others.listNewcomers(this::isNewcomer).thenAccept(newcomers -> {
                if (isFree() && newcomers.filter(Set::isEmpty).isPresent()) {
                    over.complete(true);
                }
                loop.after(LIST_MILLIS, () -> check(over));
            });
        }
    }

    private boolean isNewcomer(String endpoint) {
        return controller.get().filter(it -> it.isNewcomer(endpoint)).isPresent();
    }

    /** Otherwise voters that leave would wait for this instance as long as the platform lists it. */
    private CompletableFuture<Boolean> sayFarewell() {
        MemberId leader = self.contact();
        return leader == null
                ? CompletableFuture.completedFuture(false)
                : others.checkIn(leader, self.report()).handle((answer, failure) -> failure == null);
    }

    /** The last voter serves the other instances until they have finished their work, and closed their sessions. */
    private boolean isFree() {
        return controller.get().filter(it -> it.isLast() && !it.isNeeded()).isPresent();
    }

    private boolean isLast() {
        return controller.get().filter(Controller::isLast).isPresent();
    }

    /**
     * Stops the replica of the last voter, and tells the record. The next instance then needs no proof of this one's end,
     * and no recovery if no session is left.
     */
    public CompletableFuture<Boolean> endCluster() {
        if (!isLast()) {
            return CompletableFuture.completedFuture(false);
        }
        Generation generation = Objects.requireNonNull(self.generation());
        self.stopReplica();
        return records == null
                ? CompletableFuture.completedFuture(false)
                : records.end(generation, self.status().hasHolders());
    }
}
