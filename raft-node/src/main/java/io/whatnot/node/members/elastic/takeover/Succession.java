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
 * One attempt to begin a generation: seals the instances, chooses the heir, writes the record, and tells the heir. It may
 * end after any step. The record decides between two attempts, or else their ballots do.
 */
final class Succession {
    private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

    private final Loop loop;
    private final ThisInstance self;
    private final OtherInstances others;
    private final @Nullable Records records;
    private final Records.Read read;
    private final Function<ReachedInstances, Decision> rules;
    private final RandomGenerator random;

    Succession(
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

    /** Fails with the reason to wait. */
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
        // The instances have a newer generation than the record if that was restored from a backup.
        Generation ending = record == null
                ? all.generation().orElse(null)
                : Stream.concat(Stream.of(record.generation()), all.withData().map(ReachedInstances::generationOf))
                        .max(Generations.ORDER)
                        .orElseThrow();
        if (records != null) {
            return seal(all, ending, 0, 0)
                    .thenCompose(reached -> byRecord(records, ending, reached, requireAllowed(reached)));
        }
        // The sealed instances remember the planned epoch, in case the heir begins it and ends before they hear of it.
        Generation next = withLoss(ending, all.topRevision(), 0, TtlBounds.USUAL_MILLIS, false);
        long ballot = all.topBallot() + 1;
        return seal(all, ending, ballot, next.firstRevision()).thenCompose(reached -> {
            requireAllowed(reached);
            if (reached.topRevision() > next.firstRevision()) {
                throw overtaken();
            }
            return tell(heir(reached, ending), ending, next, ballot, outcome(ending, next) + warningOfClock(next));
        });
    }

    private CompletableFuture<ReachedInstances> seal(
            ReachedInstances all, @Nullable Generation ending, long ballot, long planned) {
        SealRequest.Builder seal = SealRequest.newBuilder().setBallot(ballot).setTopRevision(planned);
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
                            || !self.seal(ending, ballot, planned)) {
                        throw overtaken();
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

    private CompletableFuture<String> byRecord(
            Records store, @Nullable Generation ending, ReachedInstances reached, Decision.Proceed allowed) {
        ClusterRecord old = read.record();
        Report heir = heir(reached, ending);
        long top = Math.max(reached.topRevision(), old == null ? 0 : old.topRevision());
        long floor = old != null && allowed.isAfterFence() && !read.isComplete()
                ? Generations.aboveLostOnes(top, old.writtenMillis(), loop.timeOfDay())
                : 0;
        boolean isRecorded = old != null && old.generation().equals(ending);
        long recordedTtl = old == null ? 0 : old.ttlMillis();
        long ttl = allowed.holders() == Decision.LeaseHolders.NONE
                ? 0
                : isRecorded || ending == null ? recordedTtl : Math.max(recordedTtl, TtlBounds.USUAL_MILLIS);
        long oldFence = isRecorded && old != null && old.fencesClients() ? old.fenceMillis() : 0;
        long recovery = oldFence == 0 ? ttl : Math.min(ttl, Fence.withDrift(oldFence));
        long fence = ClusterRecord.fenceOfClients(List.of(heir.process()));
        Optional<String> original = originalOfCopy(reached);
        Generation next = isRecorded && ending != null && reached.meetsEveryMajority(ending)
                ? new Generation(
                        ending.clusterId(), ending.number() + 1, ending.firstRevision(), ending.recoveryMillis())
                : withLoss(original.isPresent() ? null : ending, top, floor, recovery, allowed.isAfterFence());
        ClusterRecord record = new ClusterRecord(
                store.nextSerial(),
                loop.timeOfDay(),
                self.service(),
                next,
                0,
                Math.max(ttl, TtlBounds.USUAL_MILLIS),
                Math.max(Math.max(top, floor), next.firstRevision()),
                List.of(heir.process()),
                false,
                self.isOutsider(),
                fence != 0 && (ttl == 0 || fence == oldFence),
                false);
        return store.replace(read, record).thenCompose(isWritten -> {
            if (!isWritten) {
                throw overtaken();
            }
            original.ifPresent(Succession::partFrom);
            if (self.isOutsider()) {
                LOG.warn(
                        "This instance begins the cluster, although it has never reached the one before. While it is alone and has no data, it gives way to any instance that starts and can't reach it.");
            }
            Generation before = original.isPresent() ? null : ending;
            return tell(heir, before, next, 0, outcome(before, next));
        });
    }

    /** An instance that runs the record's cluster on another table, if none on this table has ever been in a cluster of that id. */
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

    private static void partFrom(String original) {
        LOG.warn(
                "This database is a copy: its table names {}, which runs on another database. So a cluster of its own begins here. Leave the table out of your dumps, because it leads to the original.",
                original);
    }

    /** Without a record, the time of day keeps two generations from having the same number. */
    private Generation withLoss(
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

    private CompletableFuture<String> tell(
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
                throw overtaken();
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
                        + ", when all earlier ones have ended.";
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

    private static IllegalStateException overtaken() {
        return new IllegalStateException("another instance is founding or taking over the cluster at the same time");
    }
}
