package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.embedded.FenceTime;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.node.members.elastic.base.Absence;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.DirectoryView;
import io.whatnot.node.members.elastic.base.Fence;
import io.whatnot.node.members.elastic.base.Generations;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.seat.Generation;
import java.time.Duration;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether instances without a leader begin a new generation: the first one, or one without the absent voters. One
 * object serves one time without a leader. A {@link Succession} does the work.
 */
public final class Takeover {
    /** Voters that could elect a leader get this time for it. */
    public static final long LEADERLESS_MILLIS = 10_000;

    /** With a record: how long an instance leaves the work to the one for which it has sealed. */
    private static final long YIELD_MILLIS = 1_500;

    /** For each listed instance, so that they don't all take over at the same moment. */
    private static final long SPREAD_MILLIS = 100;

    /** Half of the voters go on after this time. Raft's own time-out has passed before. */
    private static final long PASS_OVER_MILLIS = 2_000;

    /** An instance that sees a cluster work for this time, and does not reach it, is an outsider. */
    private static final long OUTSIDE_MILLIS = 10_000;

    /** So much longer than others an outsider waits, so that a service that starts again comes first. */
    private static final long OUTSIDER_WAIT_MILLIS = 20_000;

    /** A takeover calls all instances. So the many without data leave it to those with data, for once to twice this time. */
    private static final long DEFER_MILLIS = 5_000;

    /**
     * An operator is believed, unless an instance is seen to run with another secret, or without one. Any program may have
     * got the address of a dead voter, so other TLS alone counts only at an address that the platform lists.
     */
    private record OperatorsWord(Set<String> listed) implements Grounds {
        @Override
        public Set<String> concerned() {
            return Set.of();
        }

        @Override
        public String objection(ReachedInstances reached) {
            for (var absent : new TreeMap<>(reached.absent()).entrySet()) {
                String endpoint = absent.getKey();
                Absence why = absent.getValue();
                if (why.showsAnInstance()) {
                    return "an instance runs at " + endpoint + ", and may have a cluster (" + why
                            + "). Give all instances one secret, or stop that one";
                }
                if (why.showsAProgram() && listed.contains(endpoint)) {
                    return endpoint + " is listed as an instance, and runs with other TLS (" + why + "). It may have a"
                            + " cluster. Give all instances one secret, stop that one, or take it off the list";
                }
            }
            return "";
        }
    }

    private final Loop loop;
    private final ThisInstance self;
    private final OtherInstances others;
    private final @Nullable Records records;
    private final TimeGrounds byTime;
    private final FenceWatch watch;
    private final KnownCopies copies;
    private final RandomGenerator random;
    /** When anybody last had a leader, or the record began a generation. */
    private long since;

    /** When too few voters for an election were last seen. */
    private long tooFewAt;

    private long consideredAt;
    private @Nullable Long defersUntil;
    /** How long the record must stand still. */
    private long stillMillis;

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
        this.byTime = new TimeGrounds(loop, self, trustedAfter);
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

    /** When a wait for the record is over; {@link Long#MAX_VALUE} if there is none. */
    public long dueInMillis() {
        return watch.millisUntil(stillMillis);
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
     * @return why this instance must wait; empty if a generation has begun
     */
    public CompletableFuture<String> consider(Set<String> listed, Records.Read read, OtherInstances.Answers some) {
        if (loop.now() - consideredAt >= LEADERLESS_MILLIS) {
            since = loop.now(); // this process or its platform stood still, and anything may have happened
            watch.platformFailed();
        }
        consideredAt = loop.now();
        watch.saw(read);
        ClusterRecord record = read.record();
        stillMillis = record == null
                ? FenceTime.firstStartMillis(self.fence().millis())
                : Fence.withDrift(record.fenceMillis());
        stillMillis += random.nextLong(1 + SPREAD_MILLIS * listed.size());
        if (record != null && heeds(record)) {
            return CompletableFuture.completedFuture("");
        }
        byTime.listed(listed);
        if (self.report().leader() != null) {
            seesLeader();
            return CompletableFuture.completedFuture("");
        }
        if (self.hasPromisedWithin(records == null ? ThisInstance.PROMISE_MILLIS : YIELD_MILLIS)) {
            return CompletableFuture.completedFuture("");
        }
        if (self.replica() == Report.Replica.NONE && !self.isWilling()) {
            return CompletableFuture.completedFuture(self.isLeaving() ? "" : "no instance that answers has a leader");
        }
        ReachedInstances reached = ReachedInstances.of(self.report(), some);
        Grounds grounds = records == null ? byTime : byRecord(record, listed, reached);
        if (isOutside(record, reached)) {
            self.seesClusterFromOutside();
        }
        boolean losesNothing = record != null && reached.meetsEveryMajority(record.generation());
        String doubt = losesNothing ? "" : doubtOfTable(record);
        if (!doubt.isEmpty()) {
            return CompletableFuture.completedFuture(doubt);
        }
        return requireGrounds(grounds, record, reached)
                .thenApply(allowed -> require(whoComesFirst(record, reached), reached))
                .thenCompose(allowed -> survey(listed, grounds.concerned(), losesNothing))
                .thenCompose(all -> requireGrounds(grounds, record, all))
                .thenCompose(all -> succession(read, grounds).execute(all))
                .thenApply(done -> "");
    }

    /** A running cluster whose table was emptied or restored writes its record again with its next renewal. */
    private String doubtOfTable(@Nullable ClusterRecord record) {
        DirectoryView directory = others.directory().orElse(null);
        long millis = FenceTime.firstStartMillis(self.fence().millis());
        if (directory == null
                || Math.min(directory.intactMillis(), watch.stillMillis()) >= millis
                || (record != null
                        && (record.incarnation().isEmpty()
                                || record.incarnation().equals(directory.incarnation())))) {
            return "";
        }
        return (record == null
                        ? "the table has no record of the cluster, as at its very first start"
                        : "the database has restarted or was restored, so the cluster's record may be old")
                + ". A running cluster gets " + ReadableDuration.ofMillis(millis) + " to write its own";
    }

    private boolean isOutside(@Nullable ClusterRecord record, ReachedInstances reached) {
        return record != null
                && !record.isProvisional()
                && others.directory().isPresent()
                && watch.workingMillis() >= OUTSIDE_MILLIS
                && reached.generation().isEmpty();
    }

    /** Why this instance leaves a takeover to others for now; empty if it does not. */
    private String whoComesFirst(@Nullable ClusterRecord record, ReachedInstances reached) {
        if (self.replica() != Report.Replica.NONE) {
            return "";
        }
        if (self.isOutsider()
                && watch.stillMillis()
                        < OUTSIDER_WAIT_MILLIS + (record == null ? self.fence().millis() : record.fenceMillis())) {
            return "the cluster has stopped, but this instance has never reached it. It gives the others "
                    + ReadableDuration.ofMillis(OUTSIDER_WAIT_MILLIS) + " to start again";
        }
        if (reached.withData().findAny().isEmpty()) {
            return "";
        }
        defersUntil = defersUntil == null ? loop.now() + random.nextLong(DEFER_MILLIS, 2 * DEFER_MILLIS) : defersUntil;
        return loop.now() - defersUntil < 0 ? "an instance with data is about to take over" : "";
    }

    /** A record that was deleted or restored from a backup does not name the real voters, so the own fence stands for theirs. */
    private Grounds byRecord(@Nullable ClusterRecord record, Set<String> listed, ReachedInstances reached) {
        RecordedVoters voters =
                new RecordedVoters(record, self.service(), listed, loop.now() - since >= PASS_OVER_MILLIS);
        long recorded = record == null ? 0 : record.fenceMillis();
        long fenceMillis = record == null || voters.areBehind(reached)
                ? Math.max(recorded, self.fence().millis())
                : recorded;
        return fenceMillis == 0
                ? new ProofGrounds(self, others, voters)
                : new FenceGrounds(voters, watch, fenceMillis, others);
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
                    Grounds word = new OperatorsWord(listed);
                    return survey(listed, new RecordedVoters(record, self.service(), listed, false).endpoints(), false)
                            .thenApply(all -> require(word.objection(all), all))
                            .thenCompose(all -> succession(read, word).execute(all));
                }));
    }

    private Succession succession(Records.Read read, Grounds grounds) {
        return new Succession(loop, self, others, records, read, grounds, random);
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

    /** Fails with the reason to wait. */
    private CompletableFuture<ReachedInstances> requireGrounds(
            Grounds grounds, @Nullable ClusterRecord record, ReachedInstances reached) {
        return grounds.inquire(reached).thenApply(inquired -> {
            String ofCopies = copies.objection(reached);
            String objection = grounds.objection(reached);
            if (!mayGetLeader(record, reached)) {
                tooFewAt = loop.now();
            } else if (objection.isEmpty() && loop.now() - Math.max(since, tooFewAt) < LEADERLESS_MILLIS) {
                objection = "the voters are electing a leader";
            }
            return require(objection.isEmpty() ? ofCopies : objection, reached);
        });
    }

    private static ReachedInstances require(String objection, ReachedInstances reached) {
        if (!objection.isEmpty()) {
            throw new IllegalStateException(objection);
        }
        return reached;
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
