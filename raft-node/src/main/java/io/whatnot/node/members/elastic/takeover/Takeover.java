package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.model.ReadableDuration;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.Generations;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.takeover.Decision.Wait;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Founds a cluster, or continues one whose voters can't elect a leader. Raft alone does neither, so the instances begin a new
 * <i>generation</i>: a new Raft group, without the absent voters. One object serves one period without a leader.
 *
 * <p>This class gathers the evidence, {@link TakeoverRules} decide, and a {@link TakeoverAttempt} acts. Much evidence is a duration,
 * such as the time for which the record has not changed. So the search for a leader calls {@link #consider} again and again. Each call:
 *
 * <ol>
 *   <li>notes the platform's list and record. It stops there if this instance has a leader, has just sealed for a takeover, or
 *       can't hold a replica;
 *   <li>asks the rules with the answers of a few instances, and, if the rules agree, again with the answers of all;
 *   <li>if they still agree, runs an attempt.
 * </ol>
 */
public final class Takeover {
    /** Voters that could elect a leader get this time for it. A gap this long between two rounds also restarts the waits. */
    public static final long LEADERLESS_MILLIS = 10_000;

    /** With a record: after sealing for a takeover, an instance starts no new one for this time. */
    private static final long YIELD_MILLIS = 1_500;

    /** An instance that sees a cluster work for this time, and does not reach it, is an outsider. */
    private static final long OUTSIDE_MILLIS = 10_000;

    /** A takeover calls all instances. So the many without data leave it to those with data, for one to two times this long. */
    private static final long DEFER_MILLIS = 5_000;

    private final Loop loop;
    private final ThisInstance self;
    private final OtherInstances others;
    private final @Nullable Records records;
    private final ListWatch listWatch;
    private final FenceWatch fenceWatch;
    private final KnownCopies copies;
    private final RandomGenerator random;
    /** When an instance last reported a leader, the record last showed a newer generation, or the waits were restarted. */
    private long leaderlessSince;

    /** When too few voters for an election were last seen. */
    private long tooFewAt;

    private long consideredAt;
    private @Nullable Long defersUntil;
    private @Nullable Generation recorded;

    public Takeover(
            Loop loop,
            ThisInstance self,
            OtherInstances others,
            @Nullable Records records,
            @Nullable Duration trustedAfter,
            RandomGenerator random) {
        this.loop = loop;
        this.self = self;
        this.others = others;
        this.records = records;
        this.listWatch = new ListWatch(loop, trustedAfter);
        this.fenceWatch = new FenceWatch(loop);
        this.copies = new KnownCopies(loop);
        this.random = random;
        this.leaderlessSince = loop.now();
        this.tooFewAt = leaderlessSince;
        this.consideredAt = leaderlessSince;
    }

    public void heard(Report report) {
        copies.heard(report);
    }

    public void seesLeader() {
        defersUntil = null;
        leaderlessSince = loop.now();
    }

    public void platformFailed() {
        fenceWatch.platformFailed();
    }

    /**
     * Takes over if that is needed and allowed.
     *
     * @param sample the answers of the known voters, and of a few others
     * @return the reason to wait; empty if a generation has begun or is about to, or this instance has nothing to do
     */
    public CompletableFuture<Optional<Wait>> consider(
            Set<String> listed, Records.Read read, OtherInstances.Answers sample) {
        if (loop.now() - consideredAt >= LEADERLESS_MILLIS) {
            leaderlessSince = loop.now(); // this process or its platform was paused, so the evidence has a gap
            fenceWatch.platformFailed();
        }
        consideredAt = loop.now();
        fenceWatch.saw(read);
        ClusterRecord record = read.record();
        if (record != null && followRecord(record)) {
            return nothingToDo();
        }
        listWatch.saw(listed);
        if (self.report().leader() != null) {
            seesLeader();
            return nothingToDo();
        }
        if (self.hasPromisedWithin(records == null ? ThisInstance.PROMISE_MILLIS : YIELD_MILLIS)) {
            return nothingToDo();
        }
        if (self.replica() == Report.Replica.NONE && !self.isWilling()) {
            return self.isLeaving() ? nothingToDo() : waits(Wait.indefinitely("no instance that answers has a leader"));
        }
        ReachedInstances reached = ReachedInstances.of(self.report(), sample);
        if (isOutside(record, reached)) {
            self.seesClusterFromOutside();
        }
        return new Round(listed, read).begin(reached);
    }

    private static CompletableFuture<Optional<Wait>> nothingToDo() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    private static CompletableFuture<Optional<Wait>> waits(Wait wait) {
        return CompletableFuture.completedFuture(Optional.of(wait));
    }

    /** The steps that follow one read of the list and the record. */
    private final class Round {
        private final Set<String> listed;
        private final Records.Read read;
        private final @Nullable ClusterRecord record;
        private final Proofs proofs = new Proofs(self, others);

        Round(Set<String> listed, Records.Read read) {
            this.listed = listed;
            this.read = read;
            this.record = read.record();
        }

        /** Calls all instances only if the answers of the sample allow a takeover. */
        CompletableFuture<Optional<Wait>> begin(ReachedInstances sample) {
            return ifAllowed(sample, () -> {
                long deferMillis = deferMillis(sample);
                if (deferMillis > 0) {
                    return waits(Wait.forMillis(deferMillis, WaitReasons.OTHERS_HAVE_DATA));
                }
                boolean losesNothing = record != null && sample.meetsEveryMajority(record.generation());
                return askAll(listed, records == null ? listWatch.recent() : votersOf(record), losesNothing)
                        .thenCompose(all -> ifAllowed(
                                all,
                                () -> newAttempt(read, this::decide)
                                        .execute(all)
                                        .thenCompose(done -> nothingToDo())));
            });
        }

        /** Asks the platform for proofs of death, and then runs {@code next} unless the rules say to wait. */
        private CompletableFuture<Optional<Wait>> ifAllowed(
                ReachedInstances reached, Supplier<CompletableFuture<Optional<Wait>>> next) {
            Knowledge known = knowledge(reached);
            CompletableFuture<?> inquiry = known.evidence() instanceof Knowledge.Recorded seen
                    ? proofs.inquire(seen.voters(), reached, TakeoverRules.fenceMillis(known, seen) != 0)
                    : nothingToDo();
            return inquiry.thenCompose(inquired -> decide(reached) instanceof Wait wait ? waits(wait) : next.get());
        }

        private Decision decide(ReachedInstances reached) {
            return TakeoverRules.decide(knowledge(reached));
        }

        private Knowledge knowledge(ReachedInstances reached) {
            boolean mayElect = mayGetLeader(record, reached);
            if (!mayElect) {
                tooFewAt = loop.now();
            }
            return new Knowledge(
                    new Knowledge.Self(
                            self.id().endpoint(),
                            self.service(),
                            self.replica() != Report.Replica.NONE,
                            self.isOutsider(),
                            self.fence().millis(),
                            self.millisWithoutLeader()),
                    reached,
                    listed,
                    records == null
                            ? listWatch.evidence(reached)
                            : fenceWatch.evidence(
                                    read, proofs.fates(), others.directory().orElse(null)),
                    loop.now() - leaderlessSince,
                    mayElect ? OptionalLong.of(loop.now() - Math.max(leaderlessSince, tooFewAt)) : OptionalLong.empty(),
                    copies.silentCopy(reached, votersOf(record)));
        }
    }

    private boolean isOutside(@Nullable ClusterRecord record, ReachedInstances reached) {
        return record != null
                && !record.isProvisional()
                && others.directory().isPresent()
                && fenceWatch.workingMillis() >= OUTSIDE_MILLIS
                && reached.generation().isEmpty();
    }

    /** For how much longer this instance leaves a takeover that is allowed to those with data. */
    private long deferMillis(ReachedInstances reached) {
        if (self.replica() != Report.Replica.NONE
                || reached.withData().findAny().isEmpty()) {
            return 0;
        }
        defersUntil = defersUntil == null ? loop.now() + random.nextLong(DEFER_MILLIS, 2 * DEFER_MILLIS) : defersUntil;
        return defersUntil - loop.now();
    }

    /** Takes over because an operator has run {@code whatnot found}. Completes with what was done. */
    public CompletableFuture<String> force() {
        CompletableFuture<Set<String>> list = others.list().exceptionally(failure -> Set.of());
        return Records.readAny(records)
                .thenCompose(read -> list.thenCompose(listed -> {
                    ClusterRecord record = read.record();
                    if (record != null && record.fenceMillis() != 0) {
                        throw new IllegalStateException("this cluster has a fence, and needs no operator: it goes on by"
                                + " itself when its record has not changed for "
                                + ReadableDuration.ofMillis(record.fenceMillis())
                                + ". See what \"whatnot status\" says");
                    }
                    TakeoverAttempt attempt = newAttempt(read, all -> TakeoverRules.decideForced(all, listed));
                    return askAll(listed, votersOf(record), false).thenCompose(all -> {
                        attempt.requireAllowed(all);
                        return attempt.execute(all);
                    });
                }));
    }

    private static Set<String> votersOf(@Nullable ClusterRecord record) {
        return record == null
                ? Set.of()
                : record.voters().stream().map(voter -> voter.id().endpoint()).collect(Collectors.toSet());
    }

    private TakeoverAttempt newAttempt(Records.Read read, Function<ReachedInstances, Decision> rules) {
        return new TakeoverAttempt(loop, self, others, records, read, rules, random);
    }

    /**
     * Drops this instance's data if the record shows that it is obsolete. If the record names this instance as the heir, starts to lead
     * and returns true: the instance that wrote the record may have died before it could ask for that.
     */
    private boolean followRecord(ClusterRecord record) {
        Generation generation = record.generation();
        if (recorded != null && Generations.isNewer(generation, recorded)) {
            leaderlessSince = loop.now();
        }
        recorded = recorded == null || Generations.isNewer(generation, recorded) ? generation : recorded;
        Generation own = self.generation();
        if (self.replica() != Report.Replica.NONE
                && own != null
                && own.clusterId() != generation.clusterId()
                && Generations.isNewer(generation, own)
                && loop.now() - leaderlessSince >= LEADERLESS_MILLIS) {
            self.dropForOtherCluster();
        }
        // This instance has missed its removal. Its old data would bring back sessions, and so force a recovery wait.
        if (self.replica() != Report.Replica.NONE
                && self.isLeaving()
                && own != null
                && generation.isGroupOf(own)
                && record.voters().isEmpty()) {
            self.drop("its cluster has ended");
        }
        return record.isForHeir(self.id()) && self.lead(self.id(), generation, 0);
    }

    /** @param losesNothing whether the takeover can do without the silent instances. Otherwise each gets a new request */
    private CompletableFuture<ReachedInstances> askAll(Set<String> listed, Set<String> required, boolean losesNothing) {
        Set<String> endpoints = new TreeSet<>(listed);
        endpoints.addAll(required);
        endpoints.addAll(self.knownEndpoints());
        endpoints.remove(self.id().endpoint());
        return (losesNothing ? others.ask(endpoints, report -> {}) : others.askAfresh(endpoints))
                .thenApply(answers -> ReachedInstances.of(self.report(), answers));
    }

    /** Whether the reached replicas can elect a leader, or the heir of the record is reached and has not sealed its generation. */
    private static boolean mayGetLeader(@Nullable ClusterRecord record, ReachedInstances reached) {
        if (record == null) {
            return reached.generation().filter(reached::canElect).isPresent();
        }
        return reached.canElect(record.generation())
                || reached.present().stream()
                        .anyMatch(report -> record.isForHeir(report.id())
                                && !report.has(Report.Replica.SEALED, record.generation()));
    }
}
