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
 * Gathers what an instance without a leader can know, and begins a new generation when {@link TakeoverRules} allow it: the first one, or
 * one without the absent voters. One object serves one time without a leader. A {@link Succession} does the work.
 */
public final class Takeover {
    /** Voters that could elect a leader get this time for it. */
    public static final long LEADERLESS_MILLIS = 10_000;

    /** With a record: how long an instance leaves the work to the one for which it has sealed. */
    private static final long YIELD_MILLIS = 1_500;

    /** An instance that sees a cluster work for this time, and does not reach it, is an outsider. */
    private static final long OUTSIDE_MILLIS = 10_000;

    /** A takeover calls all instances. So the many without data leave it to those with data, for once to twice this time. */
    private static final long DEFER_MILLIS = 5_000;

    private final Loop loop;
    private final ThisInstance self;
    private final OtherInstances others;
    private final @Nullable Records records;
    private final ListWatch listWatch;
    private final FenceWatch watch;
    private final KnownCopies copies;
    private final RandomGenerator random;
    /** When anybody last had a leader, or the record began a generation. */
    private long since;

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
        this.watch = new FenceWatch(loop);
        this.copies = new KnownCopies(loop);
        this.random = random;
        this.since = loop.now();
        this.tooFewAt = since;
        this.consideredAt = since;
    }

    public void heard(Report report) {
        copies.heard(report);
    }

    public void seesLeader() {
        defersUntil = null;
        since = loop.now();
    }

    public void platformFailed() {
        watch.platformFailed();
    }

    /**
     * Takes over if that is needed and allowed.
     *
     * @param some the answers of the known voters, and of a few others
     * @return empty if a generation has begun, or is about to
     */
    public CompletableFuture<Optional<Wait>> consider(
            Set<String> listed, Records.Read read, OtherInstances.Answers some) {
        if (loop.now() - consideredAt >= LEADERLESS_MILLIS) {
            since = loop.now(); // this process or its platform stood still, and anything may have happened
            watch.platformFailed();
        }
        consideredAt = loop.now();
        watch.saw(read);
        ClusterRecord record = read.record();
        if (record != null && heeds(record)) {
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
        ReachedInstances reached = ReachedInstances.of(self.report(), some);
        if (isOutside(record, reached)) {
            self.seesClusterFromOutside();
        }
        return new Attempt(listed, read).begin(reached);
    }

    private static CompletableFuture<Optional<Wait>> nothingToDo() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    private static CompletableFuture<Optional<Wait>> waits(Wait wait) {
        return CompletableFuture.completedFuture(Optional.of(wait));
    }

    /** The steps that follow one read of the list and the record. */
    private final class Attempt {
        private final Set<String> listed;
        private final Records.Read read;
        private final @Nullable ClusterRecord record;
        private final Proofs proofs = new Proofs(self, others);

        Attempt(Set<String> listed, Records.Read read) {
            this.listed = listed;
            this.read = read;
            this.record = read.record();
        }

        /** It calls all instances only if the answers of some allow a takeover. */
        CompletableFuture<Optional<Wait>> begin(ReachedInstances some) {
            return ifAllowed(some, () -> {
                long deferMillis = deferMillis(some);
                if (deferMillis > 0) {
                    return waits(Wait.forMillis(deferMillis, WaitReasons.OTHERS_HAVE_DATA));
                }
                boolean losesNothing = record != null && some.meetsEveryMajority(record.generation());
                return survey(listed, records == null ? listWatch.recent() : votersOf(record), losesNothing)
                        .thenCompose(all -> ifAllowed(
                                all,
                                () -> succession(read, this::decide)
                                        .execute(all)
                                        .thenCompose(done -> nothingToDo())));
            });
        }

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
                            : watch.evidence(
                                    read, proofs.fates(), others.directory().orElse(null)),
                    loop.now() - since,
                    mayElect ? OptionalLong.of(loop.now() - Math.max(since, tooFewAt)) : OptionalLong.empty(),
                    copies.silentCopy(reached, votersOf(record)));
        }
    }

    private boolean isOutside(@Nullable ClusterRecord record, ReachedInstances reached) {
        return record != null
                && !record.isProvisional()
                && others.directory().isPresent()
                && watch.workingMillis() >= OUTSIDE_MILLIS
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

    /** Takes over on an operator's word. Completes with what was done. */
    public CompletableFuture<String> order() {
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
                    Succession succession = succession(read, all -> TakeoverRules.onOperatorsWord(all, listed));
                    return survey(listed, votersOf(record), false).thenCompose(all -> {
                        succession.requireAllowed(all);
                        return succession.execute(all);
                    });
                }));
    }

    private static Set<String> votersOf(@Nullable ClusterRecord record) {
        return record == null
                ? Set.of()
                : record.voters().stream().map(voter -> voter.id().endpoint()).collect(Collectors.toSet());
    }

    private Succession succession(Records.Read read, Function<ReachedInstances, Decision> rules) {
        return new Succession(loop, self, others, records, read, rules, random);
    }

    /** Returns whether the record has made this instance the heir. Its taker may have ended before it could say so. */
    private boolean heeds(ClusterRecord record) {
        Generation generation = record.generation();
        if (recorded != null && Generations.isNewer(generation, recorded)) {
            since = loop.now();
        }
        recorded = recorded == null || Generations.isNewer(generation, recorded) ? generation : recorded;
        Generation own = self.generation();
        if (self.replica() != Report.Replica.NONE
                && own != null
                && own.clusterId() != generation.clusterId()
                && Generations.isNewer(generation, own)
                && loop.now() - since >= LEADERLESS_MILLIS) {
            self.dropForOtherCluster();
        }
        // It has missed its removal. Its old copy would bring back sessions, for which the next instance had to wait.
        if (self.replica() != Report.Replica.NONE
                && self.isLeaving()
                && own != null
                && generation.isGroupOf(own)
                && record.voters().isEmpty()) {
            self.drop("its cluster has ended");
        }
        return record.isForHeir(self.id()) && self.lead(self.id(), generation, 0);
    }

    /** @param losesNothing whether the takeover can do without those who are silent */
    private CompletableFuture<ReachedInstances> survey(
            Set<String> listed, Set<String> concerned, boolean losesNothing) {
        Set<String> endpoints = new TreeSet<>(listed);
        endpoints.addAll(concerned);
        endpoints.addAll(self.knownEndpoints());
        endpoints.remove(self.id().endpoint());
        return (losesNothing ? others.ask(endpoints, report -> {}) : others.askAfresh(endpoints))
                .thenApply(answers -> ReachedInstances.of(self.report(), answers));
    }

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
