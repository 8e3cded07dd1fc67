package io.whatnot.node.members.elastic.changes;

import io.whatnot.node.members.elastic.base.LeaveTime;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.RoundTrips;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Seat;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a leader knows of the instances from their check-ins, one for each endpoint. An instance with slow round trips gets more time for everything. */
public final class CheckIns {
    /** A member that has not followed for this time is replaced. A wrong suspicion costs only a copy of the data. */
    static final long SILENT_MILLIS = 3_000;

    /** A voter that acknowledges entries keeps its place for so long without a check-in. */
    private static final long ACKNOWLEDGING_MILLIS = 20_000;

    /** A member that gets nowhere for this time counts as silent. */
    public static final long STUCK_MILLIS = 60_000;

    /** A member is up to date if it has applied what the leader had applied this long ago. */
    private static final long LAG_MILLIS = 2_500;

    /** How long an instance that was called has to start its replica. */
    private static final long CALL_MILLIS = 5_000;

    /** The platform may list an instance for a while after it has left. */
    private static final long REMEMBER_MILLIS = 120_000;

    /** For a leaving instance that does not name its times. */
    private static final Report.LeaveTimes USUAL_LEAVE_TIMES = new Report.LeaveTimes(10_000, LeaveTime.USUAL_MILLIS);

    static final int INSTANCES_MAX = 4 * OtherInstances.LISTED_MAX;

    private final Loop loop;
    private final Generation generation;
    private final MemberId leader;
    private final RoundTrips own;
    private final Map<String, Entry> entries = new HashMap<>();
    /** Nobody is suspected for the time before this. */
    private long attentiveSince;

    private Set<MemberId> acknowledging = Set.of();

    CheckIns(Loop loop, Generation generation, MemberId leader, RoundTrips own) {
        this.loop = loop;
        this.generation = generation;
        this.leader = leader;
        this.own = own;
        this.attentiveSince = loop.now();
    }

    /** One id. */
    final class Entry {
        private Report report;
        private long heardAt;
        private long followedAt = loop.now();
        private long progressAt = loop.now();
        private long patientUntil;
        private long endsAt;
        /** What the leader had applied, and when; the member is to reach it next. */
        private long mark;

        private long markedAt;
        private long reachedMarkOf = loop.longAgo();
        private long upToDateSince;
        private long calledAt = loop.longAgo();
        /** When an id at this endpoint was last called. */
        private long endpointCalledAt = loop.longAgo();

        private boolean awaitsAdmission;
        private boolean isDismissed;

        private Entry(Report first, long leadersIndex) {
            this.report = first;
            this.mark = leadersIndex;
            this.markedAt = loop.now();
            leavesIn(USUAL_LEAVE_TIMES);
        }

        private void leavesIn(Report.LeaveTimes times) {
            patientUntil = loop.now() + times.patienceMillis();
            endsAt = loop.now() + times.leftMillis();
        }

        private void note(Report next, long leadersIndex) {
            long now = loop.now();
            boolean wasUpToDate = isUpToDate();
            long applied = next.status().appliedIndex();
            if (next.leaveTimes() != null || !report.isLeaving()) {
                leavesIn(Objects.requireNonNullElse(next.leaveTimes(), USUAL_LEAVE_TIMES));
            }
            if (next.has(Report.Replica.RUNNING, generation)
                    && leader.equals(next.status().leader())) {
                followedAt = now;
                if (applied >= mark || applied > report.status().appliedIndex()) {
                    progressAt = now;
                }
                if (applied >= mark) {
                    reachedMarkOf = applied >= leadersIndex ? now : markedAt;
                    mark = leadersIndex;
                    markedAt = now;
                }
            }
            if (awaitsAdmission && next.replica() == Report.Replica.RUNNING) {
                calledAt = now; // it has obeyed, however long that took
            }
            report = next;
            heardAt = now;
            if (!wasUpToDate) {
                upToDateSince = now;
            }
        }

        Report report() {
            return report;
        }

        MemberId id() {
            return report.id();
        }

        /** Each check-in, and the reaction to its answer, is late by a round trip. */
        private long slackMillis() {
            return 2 * report.roundTripMillis();
        }

        boolean isUpToDate() {
            return loop.now() - reachedMarkOf < LAG_MILLIS + slackMillis();
        }

        boolean isUpToDateFor(long millis) {
            return isUpToDate() && loop.now() - upToDateSince >= millis;
        }

        /** Whether it is leaving, and can't wait for a successor any longer. */
        boolean mustGo() {
            return report.isLeaving() && loop.now() - patientUntil >= 0;
        }

        /** How much longer it runs at most. */
        long leftMillis() {
            return report.isLeaving() ? endsAt - loop.now() : Long.MAX_VALUE;
        }

        boolean isStrained() {
            return report.isStrained();
        }

        /** Whether it has a replica that works, and was not told to drop it. */
        boolean keepsData() {
            return report.replica() == Report.Replica.RUNNING && !isDismissed && loop.now() - progressAt < STUCK_MILLIS;
        }

        /** Whether it is to become a learner, or is becoming a member. */
        boolean isCalled() {
            return loop.now() - calledAt < CALL_MILLIS + slackMillis() && !isDismissed && !report.isLeaving();
        }

        boolean wasCalledLately() {
            return loop.now() - endpointCalledAt < REMEMBER_MILLIS;
        }

        void call() {
            calledAt = loop.now();
            endpointCalledAt = calledAt;
            awaitsAdmission = true;
        }

        /** It is being added, and can't have followed until now. */
        void admit() {
            calledAt = loop.longAgo();
            awaitsAdmission = false;
            followedAt = loop.now();
            progressAt = followedAt;
        }

        /** It was told to drop its data, and may do so at any later time. So it is never added again. */
        void dismiss() {
            isDismissed = true;
        }

        boolean isFit(int level) {
            return report.isWilling() && report.levelMax() >= level && !isDismissed;
        }

        boolean isPresent() {
            return wasHeardWithin(SILENT_MILLIS);
        }

        boolean wasHeardWithin(long millis) {
            return loop.now() - heardAt < millis + slackMillis();
        }
    }

    /** Returns null if there are too many instances. */
    @Nullable
    Entry checkIn(Report report, long leadersIndex) {
        Entry entry = entries.get(report.endpoint());
        if (entry == null && entries.size() >= INSTANCES_MAX) {
            return null;
        }
        if (entry == null || !entry.id().equals(report.id())) {
            Entry earlier = entry;
            entry = new Entry(report, leadersIndex);
            if (earlier != null) {
                entry.endpointCalledAt = earlier.endpointCalledAt;
            }
            entries.put(report.endpoint(), entry);
        }
        entry.note(report, leadersIndex);
        return entry;
    }

    /** The leader was busy or paused, so silence until now says nothing. */
    void wasInattentive() {
        attentiveSince = loop.now();
    }

    /** See {@link Seat#acknowledgingVoters}. */
    void acknowledged(Set<MemberId> voters) {
        acknowledging = voters;
    }

    void forgetOld() {
        entries.values().removeIf(entry -> loop.now() - entry.heardAt > REMEMBER_MILLIS);
    }

    Optional<Entry> of(MemberId id) {
        return at(id.endpoint()).filter(entry -> entry.id().equals(id));
    }

    Optional<Entry> at(String endpoint) {
        return Optional.ofNullable(entries.get(endpoint));
    }

    Stream<Entry> all() {
        return entries.values().stream();
    }

    Stream<Entry> present() {
        return all().filter(Entry::isPresent);
    }

    /** Whether a member has sealed, or another id answers at its endpoint. */
    boolean isGone(MemberId member) {
        return !member.equals(leader)
                && at(member.endpoint())
                        .filter(entry -> !entry.id().equals(member) || entry.report.replica() == Report.Replica.SEALED)
                        .isPresent();
    }

    boolean isSilent(MemberId member) {
        return isSilentFor(SILENT_MILLIS, member);
    }

    boolean isSilentFor(long usualMillis, MemberId member) {
        if (member.equals(leader)) {
            return false;
        }
        long now = loop.now();
        long millis = Math.max(usualMillis, acknowledging.contains(member) ? ACKNOWLEDGING_MILLIS : 0)
                + of(member).map(Entry::slackMillis).orElse(2 * own.slowestMillis());
        return isGone(member)
                || (now - attentiveSince >= millis
                        && of(member)
                                .map(entry ->
                                        now - entry.followedAt >= millis || now - entry.progressAt >= STUCK_MILLIS)
                                .orElse(true));
    }

    /** Whether a member has answered so lately that a change can rely on it. */
    boolean isAlive(MemberId member) {
        return member.equals(leader)
                || (!isGone(member)
                        && of(member)
                                .filter(entry -> loop.now() - entry.followedAt
                                        < Controller.CHECK_IN_MILLIS * 3 / 2 + entry.slackMillis())
                                .isPresent());
    }
}
