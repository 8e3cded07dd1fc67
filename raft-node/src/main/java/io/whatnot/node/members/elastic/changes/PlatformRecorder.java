package io.whatnot.node.members.elastic.changes;

import com.google.common.collect.Sets;
import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.DirectoryView;
import io.whatnot.node.members.elastic.base.Fence;
import io.whatnot.node.members.elastic.base.Generations;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.MemberProcess;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.base.Trouble;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A leader's writes to the record. One is under way at a time, and each has all that the leader wants then. */
final class PlatformRecorder implements Recorder {
    private static final Logger LOG = LoggerFactory.getLogger(PlatformRecorder.class);

    private static final long RETRY_MILLIS = 1_000;

    private final Loop loop;
    private final ThisInstance self;
    private final Records records;
    private final Generation generation;
    private final long term;
    private final @Nullable DirectoryView directory;
    private final Runnable changed;
    private final Trouble trouble;
    private final LostWrites lostWrites;
    private final ClientFence clientFence;

    /** Null until the leader has named its voters. */
    private @Nullable List<MemberProcess> wanted;
    /** 0 until the engine has named one; the record keeps its own until then. */
    private long wantedTtlMillis;

    /** In the last write that succeeded, and in all since then, which may yet take effect. */
    private Set<MemberId> certain = Set.of();

    private List<MemberProcess> seen = List.of();
    private List<CompletableFuture<Boolean>> waiting = new ArrayList<>();

    /** When the last write was sent that has succeeded. */
    private long writtenAt;

    private boolean isDue;
    private boolean isBusy;
    private boolean isClosed;

    PlatformRecorder(
            Loop loop,
            ThisInstance self,
            Records records,
            Generation generation,
            long term,
            @Nullable DirectoryView directory,
            Runnable changed) {
        this.loop = loop;
        this.self = self;
        this.records = records;
        this.generation = generation;
        this.term = term;
        this.directory = directory;
        this.changed = changed;
        this.lostWrites = new LostWrites(loop, self.fence(), generation);
        this.clientFence = new ClientFence(loop);
        this.writtenAt = loop.longAgo();
        this.trouble = new Trouble(
                loop, problem -> LOG.warn("the cluster's record can't be written: {}. {}", problem, consequence()));
    }

    private String consequence() {
        Fence fence = self.fence();
        if (!fence.exists()) {
            return "The cluster works, but gets no new voters";
        }
        long left = fence.leftMillis();
        return "The cluster pauses " + (left > 0 ? "in " + (left + 999) / 1_000 + " s, " : "")
                + "until the record is back. It keeps its data";
    }

    @Override
    public void list(List<MemberProcess> voters) {
        boolean isSame = wanted != null && fencesOf(wanted).equals(fencesOf(voters));
        wanted = voters;
        if (!isSame) {
            isDue = true;
            visit();
        }
    }

    private static Map<MemberId, Long> fencesOf(List<MemberProcess> processes) {
        return processes.stream().collect(Collectors.toMap(MemberProcess::id, MemberProcess::fenceMillis, Math::max));
    }

    private static Set<MemberId> idsOf(List<MemberProcess> processes) {
        return processes.stream().map(MemberProcess::id).collect(Collectors.toSet());
    }

    @Override
    public boolean lists(MemberId member) {
        return certain.contains(member) && wanted != null && idsOf(wanted).contains(member);
    }

    @Override
    public Optional<MemberProcess> processOf(MemberId member) {
        return seen.stream().filter(process -> process.id().equals(member)).findAny();
    }

    @Override
    public CompletableFuture<Boolean> keepTtl(long millis) {
        wantedTtlMillis = Math.max(millis, TtlBounds.USUAL_MILLIS);
        return nextWrite();
    }

    @Override
    public CompletableFuture<Boolean> keepTopRevision() {
        return nextWrite();
    }

    private CompletableFuture<Boolean> nextWrite() {
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        waiting.add(written);
        isDue = true;
        visit();
        return written;
    }

    @Override
    public void lookForRival() {
        visit();
    }

    @Override
    public void renewIfDue() {
        Fence fence = self.fence();
        long age = lostWrites.doubtMillis() > 0 ? loop.now() - writtenAt : fence.ageMillis();
        if (!isBusy
                && ((fence.exists() && age >= fence.renewalMillis())
                        || self.soleHolder().needsCorrection())) {
            isDue = true;
            visit();
        }
    }

    @Override
    public boolean isFailing() {
        return !trouble.text().isEmpty();
    }

    /** Reads the record, and writes it if that is due, or if it is not this leader's. */
    private void visit() {
        if (isBusy || isClosed || wanted == null) {
            return;
        }
        isBusy = true;
        records.read().thenCompose(this::write).whenComplete((isCurrent, failure) -> {
            if (failure == null && isCurrent) {
                trouble.isOver();
                isBusy = false;
                changed.run();
                if (isDue) {
                    visit();
                }
                return;
            }
            if (failure != null && !isClosed) {
                trouble.is(Loop.reason(failure));
                self.fence().failed(Loop.reason(failure));
            }
            refuseWaiting();
            loop.after(RETRY_MILLIS, () -> {
                isBusy = false;
                visit();
            });
        });
    }

    private CompletableFuture<Boolean> write(Records.Read read) {
        ClusterRecord old = read.record();
        if (isClosed || (old != null && isOutranked(old))) {
            return CompletableFuture.completedFuture(false);
        }
        boolean isOurs = old != null && old.generation().isGroupOf(generation);
        if (isOurs) {
            seen = Objects.requireNonNull(old).voters();
        }
        if (!isDue && isOurs && Objects.requireNonNull(old).term() == term) {
            return CompletableFuture.completedFuture(true);
        }
        lostWrites.saw(read);
        ClusterRecord next = next(old, isOurs);
        List<CompletableFuture<Boolean>> covered = waiting;
        waiting = new ArrayList<>();
        isDue = false;
        certain = Set.copyOf(Sets.intersection(certain, idsOf(next.voters())));
        long sentAt = loop.now();
        boolean isOpen = !self.fence().exists() || self.fence().leftMillis() > 0;
        CompletableFuture<Boolean> written = records.replace(read, next).thenCompose(isWritten -> {
            lostWrites.written(isWritten);
            return isWritten && !isOpen && !next.isDoubted() && records.mayGoBack()
                    ? confirm()
                    : CompletableFuture.completedFuture(isWritten);
        });
        return written.whenComplete((isWritten, failure) -> {
            boolean isKept = failure == null && isWritten && !isClosed;
            if (isKept) {
                renew(sentAt, isOpen || (!next.isDoubted() && lostWrites.doubtMillis() == 0));
                self.soleHolder().recorded(next.hasSoleHolder());
                certain = idsOf(next.voters());
                seen = next.voters();
            } else {
                isDue = true;
            }
            covered.forEach(each -> each.complete(isKept));
        });
    }

    /** The store may have failed over between the read and the write. Only another read shows that. */
    private CompletableFuture<Boolean> confirm() {
        return records.read().thenApply(read -> {
            lostWrites.saw(read);
            return true;
        });
    }

    private void renew(long sentAt, boolean counts) {
        writtenAt = sentAt;
        if (counts) {
            self.fence().renewed(sentAt);
        } else {
            self.fence().awaitsRival(lostWrites.doubtMillis());
        }
    }

    private boolean isOutranked(ClusterRecord record) {
        Generation its = record.generation();
        if (its.isGroupOf(generation)) {
            if (record.term() > term) {
                self.fence().failed("the record names a later term than this leader's, " + record.term());
            }
            return record.term() > term;
        }
        if (its.clusterId() != generation.clusterId() && !record.service().equals(self.service())) {
            throw new IllegalStateException(
                    "its name is in use by " + record.service() + ". Give each service's cluster a name of its own");
        }
        if (!Generations.isNewer(its, generation)) {
            return false; // the read is stale, or the record was deleted and written again by a former leader
        }
        LOG.warn("The record says that the cluster has gone on without this instance, which stops leading.");
        self.stopReplica(); // the data stays until a newer leader answers, as it may be the last copy
        changed.run();
        return true;
    }

    private ClusterRecord next(@Nullable ClusterRecord old, boolean isOurs) {
        long ttl = wantedTtlMillis != 0
                ? wantedTtlMillis
                : Math.max(TtlBounds.USUAL_MILLIS, old == null ? 0 : old.ttlMillis());
        List<MemberProcess> voters = Objects.requireNonNull(wanted).stream()
                .map(voter -> voter.isKnown() ? voter : processOf(voter.id()).orElse(voter))
                .toList();
        return new ClusterRecord(
                records.nextSerial(),
                loop.timeOfDay(),
                self.service(),
                generation,
                term,
                ttl,
                Math.max(self.topRevision(), old == null ? 0 : old.topRevision()),
                voters,
                directory != null && voters.size() == 1 && self.soleHolder().claim(),
                self.isOutsider(),
                clientFence.holds(voters, ttl, isOurs ? old : null),
                lostWrites.doubtMillis() > 0);
    }

    private void refuseWaiting() {
        List<CompletableFuture<Boolean>> refused = waiting;
        waiting = new ArrayList<>();
        refused.forEach(each -> each.complete(false));
    }

    @Override
    public void close() {
        isClosed = true;
        refuseWaiting();
    }
}
