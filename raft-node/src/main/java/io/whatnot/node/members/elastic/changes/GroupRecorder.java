package io.whatnot.node.members.elastic.changes;

import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.node.members.elastic.base.Generations;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.MemberProcess;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.base.Trouble;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** For a platform without a record: a takeover asks all instances, so it knows what they know, and no more. */
final class GroupRecorder implements Recorder {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRecorder.class);

    private static final int ASKED_MAX = 8;

    private final Loop loop;
    private final ThisInstance self;
    private final OtherInstances others;
    private final CheckIns checkIns;
    private final Generation generation;
    private final Map<String, Long> missingSince = new TreeMap<>();
    private final Trouble incomplete;
    private boolean isLooking;
    private boolean isClosed;

    GroupRecorder(Loop loop, ThisInstance self, OtherInstances others, CheckIns checkIns, Generation generation) {
        this.loop = loop;
        this.self = self;
        this.others = others;
        this.checkIns = checkIns;
        this.generation = generation;
        this.incomplete = new Trouble(
                loop,
                endpoint -> LOG.warn(
                        "the instance {} runs, but is missing from {}. With trustAfter, that can cause two clusters."
                                + " List all instances, also those that are not ready, or remove trustAfter",
                        endpoint,
                        self.service()));
    }

    @Override
    public void list(List<MemberProcess> voters) {}

    @Override
    public boolean lists(MemberId member) {
        return true;
    }

    @Override
    public Optional<MemberProcess> processOf(MemberId member) {
        return Optional.empty();
    }

    /** Every generation waits for the usual ttl, and none knows of a longer one. */
    @Override
    public CompletableFuture<Boolean> keepTtl(long millis) {
        return CompletableFuture.completedFuture(millis <= TtlBounds.USUAL_MILLIS);
    }

    /** The members learn it with one check-in, and confirm it with the next. */
    @Override
    public CompletableFuture<Boolean> keepTopRevision() {
        long revision = self.topRevision();
        CompletableFuture<Boolean> kept = new CompletableFuture<>();
        Runnable check = () -> kept.complete(!isClosed && isKnownToAllMembers(revision));
        loop.after(isKnownToAllMembers(revision) ? 0 : 5 * Controller.CHECK_IN_MILLIS / 2, check);
        return kept;
    }

    private boolean isKnownToAllMembers(long revision) {
        return self.status().membership().members().stream()
                .allMatch(member -> member.equals(self.id())
                        || checkIns.of(member)
                                .filter(entry -> entry.report().topRevision() >= revision)
                                .isPresent());
    }

    /** Asks the listed instances that don't check in here. */
    @Override
    public void lookForRival() {
        if (isLooking) {
            return;
        }
        isLooking = true;
        others.list()
                .thenApply(this::checked)
                .thenCompose(listed -> others.ask(
                        listed.stream()
                                .filter(endpoint -> !endpoint.equals(self.id().endpoint()))
                                .filter(endpoint -> checkIns.at(endpoint)
                                        .filter(CheckIns.Entry::isPresent)
                                        .isEmpty())
                                .limit(ASKED_MAX)
                                .toList(),
                        this::heard))
                .whenComplete((answers, failure) -> isLooking = false);
    }

    /** A list that leaves out an instance which runs must not be trusted. */
    private Set<String> checked(Set<String> listed) {
        others.trustedAfter().ifPresent(time -> {
            Set<String> missing = checkIns.present()
                    .map(CheckIns.Entry::report)
                    .filter(report -> !report.isLeaving() && !listed.contains(report.endpoint()))
                    .map(Report::endpoint)
                    .collect(Collectors.toSet());
            missingSince.keySet().retainAll(missing);
            missing.forEach(endpoint -> missingSince.putIfAbsent(endpoint, loop.now()));
            missingSince.entrySet().stream()
                    .filter(since -> loop.now() - since.getValue() >= time.toMillis())
                    .findFirst()
                    .ifPresent(since -> incomplete.is(since.getKey()));
        });
        return listed;
    }

    private void heard(Report other) {
        Generation its = other.generation();
        if (!isClosed && other.contact() != null && its != null && Generations.isNewer(its, generation)) {
            LOG.error(
                    "the instance {} belongs to a newer cluster than the one that this instance leads; this one ends."
                            + " Both may have granted the same locks",
                    other.endpoint());
            isClosed = true;
            self.stopReplica();
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
