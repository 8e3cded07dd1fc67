package io.whatnot.node.members.elastic.changes;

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

/**
 * Keeps the {@link ClusterRecord} up to date while this instance leads. One object serves one term.
 *
 * <p>A later takeover may know nothing but the record. So the record must name a voter before that can vote, and must have the longest
 * ttl and the top revision before the leader relies on them. Each write also renews the leader's {@link Fence}, if there is one.
 *
 * <p>Callers only change what is wanted and mark a write as due. {@link #sync} runs one round at a time, and retries after a failure:
 *
 * <ol>
 *   <li>Read the record. Don't write if it is from a later term or a newer generation. A newer generation also stops this replica.
 *   <li>If a write is due, or the record is not of this term, replace it by compare-and-set with all that is wanted now.
 *   <li>Renew the fence, unless it was closed and the store may have lost another generation's record ({@link LostWrites}).
 * </ol>
 */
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

    /** The voters in the last successful write and in every write since. A failed write may still take effect. */
    private Set<MemberId> stored = Set.of();

    /** The voters in this generation's record, as last read or written. */
    private List<MemberProcess> seen = List.of();

    private List<CompletableFuture<Boolean>> awaitingWrite = new ArrayList<>();

    /** When the last successful write was sent. */
    private long writtenAt;

    private boolean isWriteDue;
    private boolean isSyncing;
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
            isWriteDue = true;
            sync();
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
        return stored.contains(member) && wanted != null && idsOf(wanted).contains(member);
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
        awaitingWrite.add(written);
        isWriteDue = true;
        sync();
        return written;
    }

    @Override
    public void lookForRival() {
        sync();
    }

    @Override
    public void renewIfDue() {
        Fence fence = self.fence();
        // While another generation may serve, a write may not renew the fence. So count from the last write.
        long age = lostWrites.doubtMillis() > 0 ? loop.now() - writtenAt : fence.ageMillis();
        if (!isSyncing
                && ((fence.exists() && age >= fence.renewalMillis())
                        || self.soleHolder().needsCorrection())) {
            isWriteDue = true;
            sync();
        }
    }

    @Override
    public boolean isFailing() {
        return !trouble.text().isEmpty();
    }

    /** Reads the record, and writes it if that is due, or if it is not this leader's. */
    private void sync() {
        if (isSyncing || isClosed || wanted == null) {
            return;
        }
        isSyncing = true;
        records.read().thenCompose(this::writeIfNeeded).whenComplete((isCurrent, failure) -> {
            if (failure == null && isCurrent) {
                trouble.isOver();
                isSyncing = false;
                changed.run();
                if (isWriteDue) {
                    sync();
                }
                return;
            }
            if (failure != null && !isClosed) {
                trouble.is(Loop.reason(failure));
                self.fence().failed(Loop.reason(failure));
            }
            failAwaitingWrite();
            loop.after(RETRY_MILLIS, () -> {
                isSyncing = false;
                sync();
            });
        });
    }

    private CompletableFuture<Boolean> writeIfNeeded(Records.Read read) {
        ClusterRecord old = read.record();
        if (isClosed || (old != null && yieldsTo(old))) {
            return CompletableFuture.completedFuture(false);
        }
        boolean isOurs = old != null && old.generation().isGroupOf(generation);
        if (isOurs) {
            seen = Objects.requireNonNull(old).voters();
        }
        if (!isWriteDue && isOurs && Objects.requireNonNull(old).term() == term) {
            return CompletableFuture.completedFuture(true);
        }
        lostWrites.saw(read);
        ClusterRecord next = next(old, isOurs);
        List<CompletableFuture<Boolean>> covered = awaitingWrite;
        awaitingWrite = new ArrayList<>();
        isWriteDue = false;
        stored = stored.stream().filter(idsOf(next.voters())::contains).collect(Collectors.toUnmodifiableSet());
        long sentAt = loop.now();
        boolean wasFenceOpen = !self.fence().exists() || self.fence().leftMillis() > 0;
        CompletableFuture<Boolean> written = records.replace(read, next).thenCompose(isWritten -> {
            lostWrites.written(isWritten);
            return isWritten && !wasFenceOpen && !next.isDoubted() && records.mayGoBack()
                    ? rereadAfterWrite()
                    : CompletableFuture.completedFuture(isWritten);
        });
        return written.whenComplete((isWritten, failure) -> {
            boolean hasSucceeded = failure == null && isWritten && !isClosed;
            if (hasSucceeded) {
                noteWritten(sentAt, wasFenceOpen || (!next.isDoubted() && lostWrites.doubtMillis() == 0));
                self.soleHolder().recorded(next.hasSoleHolder());
                stored = idsOf(next.voters());
                seen = next.voters();
            } else {
                isWriteDue = true;
            }
            covered.forEach(each -> each.complete(hasSucceeded));
        });
    }

    /** The store may have failed over between the read and the write. Only another read shows that. */
    private CompletableFuture<Boolean> rereadAfterWrite() {
        return records.read().thenApply(read -> {
            lostWrites.saw(read);
            return true;
        });
    }

    private void noteWritten(long sentAt, boolean renewsFence) {
        writtenAt = sentAt;
        if (renewsFence) {
            self.fence().renewed(sentAt);
        } else {
            self.fence().awaitsRival(lostWrites.doubtMillis());
        }
    }

    /** Whether a later term or a newer generation has written the record. Throws if another service uses its name. */
    private boolean yieldsTo(ClusterRecord record) {
        Generation theirs = record.generation();
        if (theirs.isGroupOf(generation)) {
            if (record.term() > term) {
                self.fence().failed("the record names a later term than this leader's, " + record.term());
            }
            return record.term() > term;
        }
        if (theirs.clusterId() != generation.clusterId() && !record.service().equals(self.service())) {
            throw new IllegalStateException(
                    "its name is in use by " + record.service() + ". Give each service's cluster a name of its own");
        }
        if (!Generations.isNewer(theirs, generation)) {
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

    private void failAwaitingWrite() {
        List<CompletableFuture<Boolean>> refused = awaitingWrite;
        awaitingWrite = new ArrayList<>();
        refused.forEach(each -> each.complete(false));
    }

    @Override
    public void close() {
        isClosed = true;
        failAwaitingWrite();
    }
}
