package io.whatnot.node.members.elastic.search;

import io.whatnot.core.embedded.FenceTime;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.StreamFailure.Reason;
import io.whatnot.node.members.elastic.base.Absence;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.DirectoryView;
import io.whatnot.node.members.elastic.base.Generations;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.base.Trouble;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.takeover.Decision.Wait;
import io.whatnot.node.members.elastic.takeover.Takeover;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One time without a leader. Asks the known members, and after a moment also the instances that the platform names. Ends
 * when a leader serves. If none does, the {@link Takeover} gets its chance after each round.
 */
public final class Search {
    private static final Logger LOG = LoggerFactory.getLogger(Search.class);

    /** An election is over by then, so the platform is not asked with each change of the leader. */
    private static final long ELECTION_MILLIS = 700;

    private static final long QUICK_PAUSE_MILLIS = 100;

    /** The time between two rounds with the platform, for an instance with data and for one without. */
    private static final long MEMBER_PAUSE_MILLIS = 500;

    private static final long CLIENT_PAUSE_MILLIS = 1_000;

    /** While members may live, the many plain clients ask ever less often, so that they don't hinder an election. */
    private static final long CLIENT_PAUSE_MILLIS_MAX = 4_000;

    /** Each instance knows the leader, so a few are enough, however long the list is. */
    private static final int SAMPLE = 8;

    /** A shorter time without a leader is not worth a warning: on a busy machine, a first connection takes seconds. */
    private static final long QUIET_MILLIS = 15_000;

    /** A healthy first start waits for the usual fence. */
    private static final long FIRST_START_MILLIS = FenceTime.USUAL.toMillis() + 10_000;

    /** For each listed instance, so that they don't all take over at the same moment. */
    private static final long SPREAD_MILLIS = 100;

    /** A shorter wait needs no word. */
    private static final long ANNOUNCED_MILLIS = 10_000;

    /** Until then, the voters may only be slow to answer. */
    private static final long ANNOUNCE_AFTER_MILLIS = 3_000;

    private final Loop loop;
    private final ThisInstance self;
    private final OtherInstances others;
    private final @Nullable Records records;
    private final Takeover takeover;
    private final Trouble trouble;
    private final RandomGenerator random;
    private final Runnable found;
    private final long begunAt;

    /** The end of a short known wait, as in a healthy first start. The first connections come only after it. */
    private long quietFrom;

    /** Leaders that others have named. */
    private final Set<String> hints = new TreeSet<>();

    private Set<String> listed = Set.of();
    /** Whether an instance with data has answered, or a known member may only be slow. */
    private boolean mayHaveMembers;

    /** Whether an instance has refused this one's key in the last round. It then looks for it in the table. */
    private boolean wasRefused;

    private boolean hasAnnounced;
    private boolean isOver;

    public Search(
            Loop loop,
            ThisInstance self,
            OtherInstances others,
            @Nullable Records records,
            Takeover takeover,
            Trouble trouble,
            RandomGenerator random,
            Runnable found) {
        this.loop = loop;
        this.self = self;
        this.others = others;
        this.records = records;
        this.takeover = takeover;
        this.trouble = trouble;
        this.random = random;
        this.found = found;
        this.begunAt = loop.now();
        this.quietFrom = begunAt;
    }

    void begin() {
        others.directory().ifPresent(DirectoryView::drawNonce);
        round();
    }

    void end() {
        isOver = true;
    }

    private void round() {
        if (isOver) {
            return;
        }
        boolean isQuick = !self.knownEndpoints().isEmpty() && loop.now() - begunAt < ELECTION_MILLIS;
        CompletableFuture<Optional<Wait>> outcome = isQuick
                ? ask(membersToAsk()).thenApply(answers -> Optional.empty())
                : CompletableFuture.completedFuture(this).thenCompose(Search::roundWithPlatform);
        outcome.thenAccept(wait -> wait.ifPresent(this::waits))
                .exceptionally(failure -> {
                    failed(failure);
                    return null;
                })
                .thenRun(() -> loop.after(isQuick ? QUICK_PAUSE_MILLIS : nextRoundMillis(), this::round));
    }

    private void waits(Wait wait) {
        if (!isOver) {
            trouble.endsIn(wait.millis());
            long endsAt = loop.now() + trouble.leftMillis();
            if (wait.millis().isPresent() && self.generation() == null && endsAt - begunAt < FIRST_START_MILLIS) {
                quietFrom = endsAt;
            }
            report(wait.reason());
        }
    }

    /** A known end of the wait stays as it is. */
    private void failed(Throwable failure) {
        if (Loop.cause(failure) instanceof IOException) {
            takeover.platformFailed();
        }
        if (!isOver) {
            report(Loop.reason(failure));
        }
    }

    private long nextRoundMillis() {
        if (wasRefused && loop.now() - begunAt < ANNOUNCE_AFTER_MILLIS) {
            return QUICK_PAUSE_MILLIS;
        }
        long pause = pauseMillis();
        long usual = random.nextLong(pause / 2, 3 * pause / 2);
        long leftMillis = trouble.leftMillis();
        return leftMillis == 0
                ? usual
                : Math.min(
                        usual,
                        Math.max(QUICK_PAUSE_MILLIS, leftMillis + random.nextLong(1 + SPREAD_MILLIS * listed.size())));
    }

    private long pauseMillis() {
        if (self.replica() != Report.Replica.NONE) {
            return MEMBER_PAUSE_MILLIS;
        }
        long growth = mayHaveMembers ? (loop.now() - begunAt) / 4 : 0;
        return Math.min(CLIENT_PAUSE_MILLIS + growth, CLIENT_PAUSE_MILLIS_MAX);
    }

    private void report(String problem) {
        // A founding by timing is part of a healthy start.
        long foundingMillis = self.generation() == null
                ? others.trustedAfter().map(Duration::toMillis).orElse(0L)
                : 0;
        if (loop.now() - quietFrom < QUIET_MILLIS || loop.now() - begunAt < QUIET_MILLIS + foundingMillis) {
            trouble.mayBe(problem);
            if (!hasAnnounced
                    && self.generation() == null
                    && trouble.leftMillis() > ANNOUNCED_MILLIS
                    && loop.now() - begunAt >= ANNOUNCE_AFTER_MILLIS) {
                hasAnnounced = true;
                LOG.info("This instance has no cluster yet: {}.", trouble.text());
            }
        } else {
            trouble.is(problem);
        }
    }

    /** The members are asked meanwhile, so that a platform that is down or slow does not keep them apart. */
    private CompletableFuture<Optional<Wait>> roundWithPlatform() {
        CompletableFuture<Set<String>> list = others.list().thenApply(endpoints -> listed = endpoints);
        CompletableFuture<Records.Read> read = Records.readAny(records);
        CompletableFuture<Void> both = CompletableFuture.allOf(list, read);
        askUntil(both);
        return both.handle((done, failure) -> ask(named(read)))
                .thenCompose(asked -> asked)
                .thenCompose(answers -> {
                    String problem = whyNotJoined(answers);
                    if (!problem.isEmpty() || isOver) {
                        takeover.seesLeader();
                        return CompletableFuture.completedFuture(Optional.of(Wait.indefinitely(problem)));
                    }
                    return takeover.consider(list.join(), read.join(), answers)
                            .thenApply(wait -> read.join().isIntact() ? wait : wait.map(this::withAdvice));
                });
    }

    private Wait withAdvice(Wait wait) {
        String advice = others.directory().map(DirectoryView::adviceOnWait).orElse("");
        return advice.isEmpty() ? wait : new Wait(wait.reason() + ". " + advice, wait.millis());
    }

    private void askUntil(CompletableFuture<?> platform) {
        loop.after(MEMBER_PAUSE_MILLIS, () -> {
            if (!platform.isDone() && !isOver) {
                ask(membersToAsk()).thenRun(() -> askUntil(platform));
            }
        });
    }

    /** Each member knows the leader, so a plain client asks only one while the platform has not answered. */
    private Set<String> membersToAsk() {
        Set<String> members = new TreeSet<>(self.knownEndpoints());
        return self.replica() == Report.Replica.NONE ? sample(members, 1) : members;
    }

    /** A leader is among the voters of the record. Others are asked only if those may be gone, because each costs a connection. */
    private Set<String> named(CompletableFuture<Records.Read> read) {
        Set<String> named = new TreeSet<>(self.knownEndpoints());
        ClusterRecord record =
                read.isCompletedExceptionally() ? null : read.join().record();
        Set<Integer> neighbours =
                read.isCompletedExceptionally() ? null : read.join().neighbours();
        if (neighbours != null) { // the start needs no fence once all of them have answered
            listed.stream()
                    .filter(endpoint -> neighbours.contains(Endpoints.port(endpoint)))
                    .forEach(named::add);
        }
        if (record == null || record.voters().isEmpty()) {
            named.addAll(sample(listed, mayHaveMembers || others.directory().isPresent() ? 1 : SAMPLE));
        } else {
            record.voters().forEach(voter -> named.add(voter.id().endpoint()));
            named.addAll(sample(
                    listed.stream()
                            .filter(endpoint -> !named.contains(endpoint))
                            .collect(Collectors.toCollection(LinkedHashSet::new)),
                    mayHaveMembers || loop.now() - begunAt < ELECTION_MILLIS ? 0 : 1));
        }
        return named;
    }

    private Set<String> sample(Set<String> endpoints, int count) {
        List<String> rest = new ArrayList<>(endpoints);
        rest.remove(self.id().endpoint());
        Set<String> some = new TreeSet<>();
        while (!rest.isEmpty() && some.size() < count) {
            some.add(rest.remove(random.nextInt(rest.size())));
        }
        return some;
    }

    private CompletableFuture<OtherInstances.Answers> ask(Set<String> chosen) {
        Set<String> endpoints = new TreeSet<>(chosen);
        endpoints.addAll(hints);
        endpoints.remove(self.id().endpoint());
        hints.clear();
        return others.ask(endpoints, this::heard).thenApply(answers -> {
            Set<String> members = self.knownEndpoints();
            wasRefused = answers.problems().values().stream()
                    .anyMatch(why -> why.reason() == Reason.OWN_CERTIFICATE_UNCHECKED);
            mayHaveMembers = answers.reports().anyMatch(report -> report.replica() != Report.Replica.NONE)
                    || answers.problems().entrySet().stream()
                            .anyMatch(absent -> members.contains(absent.getKey())
                                    && absent.getValue().mayBeAlive());
            return answers;
        });
    }

    private void heard(Report report) {
        takeover.heard(report);
        Optional.ofNullable(report.leader()).map(MemberId::endpoint).ifPresent(hints::add);
        if (!isOver && report.status().serves() && isOfOurService(report) && mayJoin(report)) {
            self.inTouchWith(report);
            found.run();
        }
    }

    /** The name of a service may change in an update, and then old and new instances are in one list. */
    private boolean isOfOurService(Report report) {
        return report.service().equals(self.service()) || listed.contains(report.endpoint());
    }

    /** Data is given up only for a newer generation, or for another cluster when its own seems to be over. */
    private boolean mayJoin(Report leader) {
        Generation its = leader.generation();
        Generation own = self.generation();
        if (its == null || own == null) {
            return its != null;
        }
        return !Generations.isNewer(own, its)
                || (own.clusterId() != its.clusterId()
                        && (self.replica() == Report.Replica.NONE
                                || loop.now() - begunAt >= Takeover.LEADERLESS_MILLIS));
    }

    /** Empty if nobody has a leader. */
    private String whyNotJoined(OtherInstances.Answers answers) {
        for (Report report : answers.reports().toList()) {
            MemberId leader = report.leader();
            if (leader != null && isOfOurService(report)) {
                Absence problem = answers.problems().get(leader.endpoint());
                return problem == null
                        ? "waiting until the leader " + leader.endpoint() + " serves"
                        : "the instance " + report.endpoint() + " has the leader " + leader.endpoint()
                                + ", but this one can't reach it (" + problem + ")"
                                + (loop.now() - begunAt < QUIET_MILLIS ? "" : ". Check the network between them");
            }
        }
        return "";
    }
}
