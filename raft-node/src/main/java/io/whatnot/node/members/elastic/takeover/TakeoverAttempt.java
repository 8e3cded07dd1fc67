package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.model.Epochs;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Revision;
import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.core.wire.ClusterId;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.Fence;
import io.whatnot.node.members.elastic.base.Generations;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.Messages;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceRequest;
import io.whatnot.node.raft.v1.ElasticMessages.LeadRequest;
import io.whatnot.node.raft.v1.ElasticMessages.SealRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to begin a new generation (a new Raft group), after {@link TakeoverRules} have allowed it. The old
 * group must stop committing, the newest reachable data must survive, and only one of several concurrent attempts may win.
 *
 * <ol>
 *   <li><i>Seal</i> the reached instances: each stops its replica for good, keeps its log, and reports its final position.
 *   <li>Ask the rules again, with these reports.
 *   <li>Choose the <i>heir</i>, the only voter of the new group: the instance with the newest data, or else an empty one.
 *   <li>If the platform keeps a record, replace it by compare-and-set with one that names only the heir.
 *   <li>Ask the heir to lead.
 * </ol>
 *
 * <p>The attempt may fail, or its process may die, after any step. The compare-and-set decides between two attempts. Without a record,
 * ballots decide, as in Paxos: an instance accepts a seal only with a higher ballot than before, and leads only with its latest ballot.
 */
final class TakeoverAttempt {
    private static final Logger LOG = LoggerFactory.getLogger(TakeoverAttempt.class);

    private final Loop loop;
    private final ThisInstance self;
    private final OtherInstances others;
    private final @Nullable Records records;
    private final Records.Read read;
    private final Function<ReachedInstances, Decision> rules;
    private final RandomGenerator random;

    TakeoverAttempt(
            Loop loop,
            ThisInstance self,
            OtherInstances others,
            @Nullable Records records,
            Records.Read read,
            Function<ReachedInstances, Decision> rules,
            RandomGenerator random) {
        this.loop = loop;
        this.self = self;
        this.others = others;
        this.records = records;
        this.read = read;
        this.rules = rules;
        this.random = random;
    }

    /** Throws with the reason to wait, unless the rules allow the takeover. */
    Decision.Proceed requireAllowed(ReachedInstances reached) {
        Decision decision = rules.apply(reached);
        if (decision instanceof Decision.Proceed allowed) {
            return allowed;
        }
        throw new IllegalStateException(((Decision.Wait) decision).reason());
    }

    /** Completes with what was done, or fails with the reason. */
    CompletableFuture<String> execute(ReachedInstances all) {
        for (Report report : all.present()) {
            MemberId leader = report.leader();
            if (leader != null) {
                throw new IllegalStateException(
                        "the instance " + report.endpoint() + " has a cluster, whose leader is " + leader.endpoint());
            }
        }
        ClusterRecord record = read.record();
        // The generation to replace; null at a founding. After a restore, it may be newer than the record's.
        Generation ending = record == null
                ? all.generation().orElse(null)
                : Stream.concat(Stream.of(record.generation()), all.withData().map(ReachedInstances::generationOf))
                        .max(Generations.ORDER)
                        .orElseThrow();
        if (records != null) {
            return seal(all, ending, 0, 0)
                    .thenCompose(reached -> writeRecordAndStartHeir(records, ending, reached, requireAllowed(reached)));
        }
        // The seal carries the planned epoch, because the heir may begin it and die before the others hear of it.
        Generation next = lossyNext(ending, all.topRevision(), 0, TtlBounds.USUAL_MILLIS, false);
        long ballot = all.topBallot() + 1;
        return seal(all, ending, ballot, next.firstRevision()).thenCompose(reached -> {
            requireAllowed(reached);
            if (reached.topRevision() > next.firstRevision()) {
                throw lostRace();
            }
            return startHeir(heir(reached, ending), ending, next, ballot, outcome(ending, next) + warningOfClock(next));
        });
    }

    /** Seals the other instances, and then this one. Fails if any refuses. An instance that does not answer counts as absent. */
    private CompletableFuture<ReachedInstances> seal(
            ReachedInstances all, @Nullable Generation ending, long ballot, long plannedRevision) {
        SealRequest.Builder seal = SealRequest.newBuilder().setBallot(ballot).setTopRevision(plannedRevision);
        if (ending != null) {
            seal.setGeneration(Messages.of(ending));
        }
        List<String> endpoints = all.present().stream()
                .map(Report::endpoint)
                .filter(endpoint -> !endpoint.equals(self.id().endpoint()))
                .toList();
        return others.sendToAll(
                        endpoints, InstanceRequest.newBuilder().setSeal(seal).build())
                .thenApply(answers -> {
                    if (!answers.answers().values().stream().allMatch(OtherInstances.Answer::isDone)
                            || !self.seal(ending, ballot, plannedRevision)) {
                        throw lostRace();
                    }
                    answers.problems().putAll(all.absent());
                    ReachedInstances reached = ReachedInstances.of(self.report(), answers);
                    if (all.withData().findAny().isPresent()
                            && reached.withData().findAny().isEmpty()) {
                        throw new IllegalStateException("the instances with data have stopped answering");
                    }

                    return reached;
                });
    }

    /** Steps 3 to 5 on a platform with a record. */
    private CompletableFuture<String> writeRecordAndStartHeir(
            Records store, @Nullable Generation ending, ReachedInstances reached, Decision.Proceed allowed) {
        ClusterRecord old = read.record();
        Report heir = heir(reached, ending);
        long top = Math.max(reached.topRevision(), old == null ? 0 : old.topRevision());
        // An unproven record may hide later generations. Their tokens must be skipped.
        long floor = old != null && allowed.isAfterFence() && !read.isComplete()
                ? Generations.aboveLostOnes(top, old.writtenMillis(), loop.timeOfDay())
                : 0;
        boolean isRecorded = old != null && old.generation().equals(ending);
        long recordedTtl = old == null ? 0 : old.ttlMillis();
        // How long clients may still count on old leases. A fence that applied to them shortens the recovery.
        long oldTtl = allowed.holders() == Decision.LeaseHolders.NONE
                ? 0
                : isRecorded || ending == null ? recordedTtl : Math.max(recordedTtl, TtlBounds.USUAL_MILLIS);
        long oldFence = isRecorded && old != null && old.fencesClients() ? old.fenceMillis() : 0;
        long recovery = oldFence == 0 ? oldTtl : Math.min(oldTtl, Fence.withDrift(oldFence));
        long newFence = ClusterRecord.fenceOfClients(List.of(heir.process()));
        Optional<String> original = originalOfCopy(reached);
        // With a voter of every majority, the heir has all committed entries, so the epoch stays.
        Generation next = isRecorded && ending != null && reached.meetsEveryMajority(ending)
                ? new Generation(
                        ending.clusterId(), ending.number() + 1, ending.firstRevision(), ending.recoveryMillis())
                : lossyNext(original.isPresent() ? null : ending, top, floor, recovery, allowed.isAfterFence());
        ClusterRecord record = new ClusterRecord(
                store.nextSerial(),
                loop.timeOfDay(),
                self.service(),
                next,
                0,
                Math.max(oldTtl, TtlBounds.USUAL_MILLIS),
                Math.max(Math.max(top, floor), next.firstRevision()),
                List.of(heir.process()),
                false,
                self.isOutsider(),
                newFence != 0 && (oldTtl == 0 || newFence == oldFence),
                false);
        return store.replace(read, record).thenCompose(isWritten -> {
            if (!isWritten) {
                throw lostRace();
            }
            original.ifPresent(TakeoverAttempt::warnOfCopy);
            if (self.isOutsider()) {
                LOG.warn(
                        "This instance begins the cluster, although it has never reached the one before. While it is alone and has no data, it gives way to any instance that starts and can't reach it.");
            }
            Generation before = original.isPresent() ? null : ending;
            return startHeir(heir, before, next, 0, outcome(before, next));
        });
    }

    /** Detects a copied database: an instance runs the record's cluster on another table, and no reached one has data or that id. */
    private Optional<String> originalOfCopy(ReachedInstances reached) {
        ClusterRecord record = read.record();
        if (record == null) {
            return Optional.empty();
        }
        Predicate<Report> isOfRecord = report -> report.generation() != null
                && report.generation().clusterId() == record.generation().clusterId();
        if (reached.withData().findAny().isPresent()
                || reached.present().stream().anyMatch(isOfRecord)) {
            return Optional.empty();
        }
        return reached.absent().entrySet().stream()
                .filter(absent -> absent.getValue().usesOtherTable())
                .filter(absent -> Stream.ofNullable(absent.getValue().ignored()).allMatch(isOfRecord))
                .map(Map.Entry::getKey)
                .min(Comparator.naturalOrder());
    }

    private static void warnOfCopy(String original) {
        LOG.warn(
                "This database or directory is a copy: it names {}, which runs on another one. So a cluster of its own begins here. Leave the list of peers out of your copies, because it leads to the original.",
                original);
    }

    /** A generation that may lack committed entries. Without a record, the time of day keeps two from having the same number. */
    private Generation lossyNext(
            @Nullable Generation ending, long topRevision, long floor, long recoveryMillis, boolean isAfterFence) {
        long now = loop.timeOfDay();
        long number = ending != null && records != null
                ? Generations.numberAfter(ending, isAfterFence, now)
                : Math.max(ending == null ? 1 : ending.number() + 1, records == null ? now : 0);
        return ending == null
                ? new Generation(
                        random.nextLong() | 1,
                        number,
                        Math.max(floor, Generations.atFounding(topRevision, now)),
                        recoveryMillis)
                : new Generation(
                        ending.clusterId(),
                        number,
                        Math.max(floor, Generations.afterLoss(Math.max(topRevision, ending.firstRevision()), now)),
                        recoveryMillis);
    }

    private Report heir(ReachedInstances reached, @Nullable Generation ending) {
        return reached.heir(ending, self.id())
                .orElseThrow(
                        () -> new IllegalStateException(
                                "no instance that answers can begin a cluster now; they are stopping, or have not started yet"));
    }

    private CompletableFuture<String> startHeir(
            Report heir, @Nullable Generation ending, Generation next, long ballot, String outcome) {
        LeadRequest lead = LeadRequest.newBuilder()
                .setHeir(Messages.of(heir.id()))
                .setGeneration(Messages.of(next))
                .setBallot(ballot)
                .build();
        CompletableFuture<Boolean> leads = heir.id().equals(self.id())
                ? CompletableFuture.completedFuture(self.lead(heir.id(), next, ballot))
                : others.send(
                                heir.endpoint(),
                                InstanceRequest.newBuilder().setLead(lead).build())
                        .thenApply(OtherInstances.Answer::isDone);
        return leads.thenApply(isDone -> {
            if (!isDone) {
                throw lostRace();
            }
            String text = outcome + " Its first voter is " + heir.endpoint()
                    + (heir.status().lastIndex() == 0 ? ", with an empty state." : ", which has the newest data.");
            ClusterRecord old = read.record();
            boolean isOrdinary = ending == null
                    || (next.recoveryMillis() == 0
                            && old != null
                            && (old.voters().isEmpty() || old.hasSoleHolder()));
            if (heir.status().lastIndex() == 0 && isOrdinary) {
                LOG.info(text);
            } else {
                LOG.warn(text);
            }
            return text;
        });
    }

    private String outcome(@Nullable Generation ending, Generation next) {
        if (ending != null && next.firstRevision() == ending.firstRevision()) {
            return "The cluster goes on without the voters that do not answer. Nothing is lost.";
        }
        ClusterRecord record = read.record();
        String begins;
        if (ending == null) {
            begins = "A new cluster begins, with the id " + ClusterId.text(next.clusterId()) + ".";
        } else if (record != null && record.voters().isEmpty()) {
            begins = "The cluster begins again, after its last instance has stopped in an orderly way.";
        } else if (record != null && record.hasSoleHolder()) {
            begins = "The cluster begins again, after its only instance has died.";
        } else {
            begins = "The cluster goes on in a new epoch, without a majority of its old voters. Changes may be lost.";
        }
        return next.recoveryMillis() == 0
                ? begins
                : begins + " It grants new locks after " + ReadableDuration.ofMillis(next.recoveryMillis())
                        + " at the latest, when all earlier ones have ended.";
    }

    /** Without a record, only the instances remember an epoch that is ahead of the clock. */
    private String warningOfClock(Generation next) {
        long epoch = Revision.epochOf(next.firstRevision());
        long hours = epoch - Revision.epochOf(Epochs.clockFloor(loop.timeOfDay()));
        return hours <= 0
                ? ""
                : " Its epoch " + epoch + " is up to " + hours + " h ahead of the clock. If all instances end in that"
                        + " time, run \"whatnot admin raise-tokens " + next.firstRevision() + "\" in the next cluster.";
    }

    private static IllegalStateException lostRace() {
        return new IllegalStateException("another instance is founding or taking over the cluster at the same time");
    }
}
