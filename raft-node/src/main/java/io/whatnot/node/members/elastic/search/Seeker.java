package io.whatnot.node.members.elastic.search;

import io.whatnot.core.time.Scheduler;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.base.Trouble;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Seat;
import io.whatnot.node.raft.v1.ElasticMessages.Verdict;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps an instance in touch with the leader: checks in, obeys the answer, and starts a {@link Search} if there is none. */
public final class Seeker {
    private static final Logger LOG = LoggerFactory.getLogger(Seeker.class);

    private static final long PAUSE_MILLIS = 1_000;
    private static final long AGAIN_MILLIS_MIN = 20;

    /** A leader that was deposed notices within this time. One that still answers after it is the real one. */
    private static final long DEPOSED_MILLIS = 10_000;

    private final Loop loop;
    private final ThisInstance self;
    private final OtherInstances others;
    private final Trouble trouble;
    private final Supplier<Search> searches;
    private final Consumer<OtherInstances.Answer> onAnswer;
    private final Runnable afterStep;

    private Scheduler.Timer timer = () -> {};
    /** The only one whose answer counts. A slow leader gets no second one meanwhile. */
    private @Nullable CheckIn running;

    /** Whom a former leader has named as its successor. */
    private @Nullable MemberId hint;

    private @Nullable Search search;
    private @Nullable MemberId raftLeader;
    private @Nullable Long doubtedSince;
    private boolean isStopped;

    private static final class CheckIn {
        final MemberId leader;
        final Report sent;
        final long sentAt;
        final boolean followsHint;
        /** Whether something has changed since, which the leader should hear at once. */
        boolean isOutdated;

        CheckIn(MemberId leader, Report sent, long sentAt, boolean followsHint) {
            this.leader = leader;
            this.sent = sent;
            this.sentAt = sentAt;
            this.followsHint = followsHint;
        }
    }

    public Seeker(
            Loop loop,
            ThisInstance self,
            OtherInstances others,
            Trouble trouble,
            Supplier<Search> searches,
            Consumer<OtherInstances.Answer> onAnswer,
            Runnable afterStep) {
        this.loop = loop;
        this.self = self;
        this.others = others;
        this.trouble = trouble;
        this.searches = searches;
        this.onAnswer = onAnswer;
        this.afterStep = afterStep;
    }

    /** Takes the next step now. */
    public void wake() {
        stepAfter(0);
    }

    public void stop() {
        isStopped = true;
        timer.cancel();
        endSearch();
    }

    private void stepAfter(long millis) {
        timer.cancel();
        if (!isStopped) {
            timer = loop.after(millis, this::step);
        }
    }

    private void step() {
        stepAfter(OtherInstances.CHECK_IN_MILLIS
                + PAUSE_MILLIS); // unless something comes sooner, also if this step throws
        String problem = self.tryToOpen();
        if (!problem.isEmpty()) {
            trouble.is(problem);
        }
        Seat.Status status = self.status();
        MemberId known = self.replica() == Report.Replica.RUNNING ? status.leader() : null;
        boolean isNews = known != null && !known.equals(raftLeader);
        if (known == null
                && raftLeader != null
                && status.membership().allVoters().contains(self.id())) {
            running = null; // Raft notices a silent leader sooner than a check-in
            self.outOfTouch();
        }
        raftLeader = known;
        doubtedSince = isNews ? null : doubtedSince;
        MemberId leader = isNews ? known : running != null ? running.leader : hint != null ? hint : self.contact();
        if (self.id().equals(known)) {
            running = null;
            self.leads(status.membership());
            found();
        } else if (leader != null) {
            checkIn(leader);
        } else if (search == null) {
            search = searches.get();
            search.begin();
        }
        hint = null;
        afterStep.run();
    }

    private void found() {
        endSearch();
        if (self.hasSeat()) {
            trouble.isOver();
        }
    }

    private void endSearch() {
        if (search != null) {
            search.end();
            search = null;
        }
    }

    private void checkIn(MemberId leader) {
        // A full heap can lose an answer, so none is awaited for ever.
        if (running != null
                && running.leader.equals(leader)
                && loop.now() - running.sentAt <= self.roundTrips().patience(OtherInstances.CHECK_IN_MILLIS)) {
            running.isOutdated = true;
            return;
        }
        CheckIn checkIn = new CheckIn(leader, self.report(), loop.now(), leader.equals(hint));
        running = checkIn;
        others.checkIn(leader, checkIn.sent)
                .whenComplete((answer, failure) -> loop.execute(() -> {
                    if (checkIn.equals(running) && !isStopped) {
                        running = null;
                        answered(checkIn, answer);
                    }
                }));
    }

    private void answered(CheckIn checkIn, OtherInstances.@Nullable Answer answer) {
        if (answer == null || answer.verdict() == Verdict.VERDICT_NONE) {
            MemberId named = answer == null || checkIn.followsHint ? null : successorIn(answer.report());
            hint = checkIn.leader.equals(named) || self.id().equals(named) ? null : named;
            self.outOfTouch();
            doubtedSince = null;
            stepAfter(AGAIN_MILLIS_MIN);
        } else if (!isStillAs(checkIn.sent)) {
            stepAfter(AGAIN_MILLIS_MIN);
        } else {
            answer.renewalAgeMillis().ifPresent(age -> self.fence().inherit(checkIn.sentAt, age));
            obey(answer);
            if (checkIn.isOutdated) {
                wake();
            }
        }
    }

    private @Nullable MemberId successorIn(Report former) {
        return !self.knows(former)
                ? null
                : former.status().leader() != null ? former.status().leader() : former.contact();
    }

    private boolean isStillAs(Report sent) {
        return sent.id().equals(self.id())
                && sent.replica() == self.replica()
                && Objects.equals(sent.generation(), self.generation())
                && sent.ballot() == self.report().ballot();
    }

    private void obey(OtherInstances.Answer answer) {
        self.inTouchWith(answer.report());
        found();
        onAnswer.accept(answer);
        if (answer.isUnlisted() && !self.isLeaving()) {
            var _ = others.list(); // which enters this instance. If it fails, the next sweep brings a reminder
        }
        stepAfter(Math.clamp(answer.againMillis(), AGAIN_MILLIS_MIN, PAUSE_MILLIS));
        if (answer.verdict() != Verdict.VERDICT_DROP) {
            doubtedSince = null;
        } else if (self.replica() != Report.Replica.NONE && isBelieved(answer.report())) {
            self.drop("the leader " + answer.report().endpoint() + " has removed it");
            wake();
        }
        if (answer.verdict() == Verdict.VERDICT_JOIN && self.replica() == Report.Replica.NONE && self.isWilling()) {
            try {
                self.follow();
            } catch (RuntimeException e) {
                LOG.debug("the replica can't start", e);
                self.failed(Loop.reason(e));
            }
            wake();
        }
    }

    /** A leader of an earlier term may not know that its successor has made this instance a voter. */
    private boolean isBelieved(Report leader) {
        if (doubtedSince == null) {
            doubtedSince = loop.now();
        }
        return leader.status().term() >= self.status().term() || loop.now() - doubtedSince >= DEPOSED_MILLIS;
    }
}
