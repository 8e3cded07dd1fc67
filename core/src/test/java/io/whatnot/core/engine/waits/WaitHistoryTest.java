package io.whatnot.core.engine.waits;

import static io.whatnot.core.model.Target.element;
import static io.whatnot.core.model.Target.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result.Waits;
import io.whatnot.core.model.Result.Waits.Period;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.WaitOutcome;
import io.whatnot.core.model.WaitRecord;
import io.whatnot.core.state.Client;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.rules.Viewer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What a node says of past waits. Times are milliseconds after {@link #NOON}. */
class WaitHistoryTest {
    private static final long NOON = Instant.parse("2030-01-01T12:00:00Z").toEpochMilli();

    private final Machine machine = new Machine().found(FeatureLevel.NEWEST);
    private long wall;
    private boolean isReplaying;
    private boolean isCutOff;
    private final WaitHistory history =
            new WaitHistory("n1:1", machine.state(), 200_000, () -> Instant.ofEpochMilli(NOON + wall));

    WaitHistoryTest() {
        history.leaderIsKnown(true);
        machine.observe(applied -> {
            if (!isCutOff) {
                history.applied(applied, machine.state(), isReplaying);
            }
        });
        pass(1);
        wall = 0;
        pass(1_000);
    }

    @Test
    void aWaitBehindAPrefixIsFoundAtItsOwnPathAtTheHoldersAndAboveBoth() {
        Client indexer = machine.open("indexer");
        indexer.lock(prefix("/jobs/eu"));
        pass(5_000);
        machine.open("job").lock(element("/jobs/eu/invoice"));
        pass(20_000);
        indexer.release(indexer.last());
        pass(600_000);

        for (String path : List.of("/jobs/eu/invoice", "/jobs/eu", "/jobs", "/")) {
            assertThat(lines(ask(path)))
                    .containsExactly("job 6000+20000 GRANTED: indexer held /jobs/eu/** 6000+20000 REQUEST");
        }
        assertThat(ask("/jobs/eu/other").waits()).isEmpty();
        assertThat(ask("/", 26_000, 30_000).waits()).hasSize(1);
        assertThat(ask("/", 0, 6_000).waits()).hasSize(1);
        assertThat(ask("/", 26_001, 30_000).waits()).isEmpty();
        assertThat(ask("/", 0, 5_999).waits()).isEmpty();
    }

    @Test
    void theBlockersChangeDuringAWaitWhichIsShownWhileItGoesOn() {
        Client ann = machine.open("ann");
        ann.lockFor(3_000, element("/a"));
        Client bob = machine.open("bob");
        bob.lock(element("/a"));
        machine.open("cy").lock(element("/a"));
        pass(3_000);
        pass(4_000);

        assertThat(lines(ask("/a")))
                .containsExactly(
                        "cy 1000+7000 ONGOING: ann held /a 1000+3000 EXPIRED, bob held /a 4000+4000",
                        "bob 1000+3000 GRANTED: ann held /a 1000+3000 EXPIRED");
        bob.close();
        assertThat(lines(ask("/a")).get(0))
                .isEqualTo("cy 1000+7000 GRANTED: ann held /a 1000+3000 EXPIRED, bob held /a 4000+4000 SESSION_ENDED");
        assertThat(ask("/a").waits()).extracting(WaitRecord::position).containsExactly(2L, 1L);
    }

    @Test
    void aRequestAheadInTheQueueExplainsAWaitForAFreePath() {
        Client ann = machine.open("ann");
        ann.lock(element("/d/1"));
        Client bob = machine.open("bob");
        bob.lock(prefix("/d"));
        machine.open("cy").lock(element("/d/2"));
        pass(2_000);
        ann.release(ann.last());
        pass(500);
        bob.release(bob.last());

        assertThat(lines(ask("/d/2")))
                .containsExactly(
                        "cy 1000+2500 GRANTED: bob was ahead for /d/** 1000+2000, bob held /d/** 3000+500 REQUEST",
                        "bob 1000+2000 GRANTED: ann held /d/1 1000+2000 REQUEST");
    }

    @Test
    void aClaimWaitsForTheOtherClaimsOfItsPoolAndForALargerClaimAhead() {
        Client ann = machine.open("ann");
        ann.createPool("/p", 2, true, false);
        ann.claim("/p/a", 1);
        Client bob = machine.open("bob");
        bob.claim("/p/b", 2);
        machine.open("cy").claim("/p/c", 1);
        pass(700);
        bob.cancel(bob.last());

        assertThat(lines(ask("/p/a")))
                .containsExactly(
                        "cy 1000+700 GRANTED: ann held 1 slot at /p/a of pool /p 1000+700,"
                                + " bob was ahead for 2 slots at /p/b of pool /p 1000+700",
                        "bob 1000+700 CANCELLED: ann held 1 slot at /p/a of pool /p 1000+700");
    }

    @Test
    void everyEndOfAWaitIsNamedWithTheHolderThatOutlastedIt() {
        Client holder = machine.open("holder");
        holder.lock(element("/a"));
        machine.open("impatient").lockWithin(100, element("/a"));
        Client cancels = waiter("cancels");
        Client closes = waiter("closes");
        Client revoked = waiter("revoked");
        Client circular = machine.open("circular");
        circular.lock(element("/b"));
        circular.lock(element("/a"));
        pass(100);
        cancels.cancel(cancels.last());
        closes.close();
        holder.revoke(revoked.last());
        holder.lock(element("/b"));
        holder.dropByForce();

        assertThat(ask("/").waits())
                .extracting(wait -> wait.client().name(), WaitRecord::outcome, wait -> blockers(wait))
                .containsExactlyInAnyOrder(
                        tuple("impatient", WaitOutcome.TIMED_OUT, "holder"),
                        tuple("cancels", WaitOutcome.CANCELLED, "holder"),
                        tuple("closes", WaitOutcome.SESSION_ENDED, "holder"),
                        tuple("revoked", WaitOutcome.REVOKED, "holder"),
                        tuple("holder", WaitOutcome.DEADLOCK, "circular"),
                        tuple("circular", WaitOutcome.REMOVED, "holder"));
    }

    @Test
    void aLockThatNoRequestWaitsForCausesNoEventEvenWhileOthersWait() {
        machine.open("holder").lock(element("/a"));
        waiter("waiter");
        Client free = machine.open("free");

        free.tryLock(element("/a"));
        assertThat(machine.last().queueEvents()).isEmpty();
        free.lock(element("/b"));
        assertThat(machine.last().queueEvents()).isEmpty();
        free.release(free.last());
        assertThat(machine.last().queueEvents()).isEmpty();
    }

    @Test
    void aHandoverCausesTwoEventsHoweverLongTheQueueIs() {
        Client holder = machine.open("holder");
        holder.lock(element("/a"));
        Client many = machine.open("many");
        for (int i = 0; i < 100; i++) {
            many.as("owner" + i).lock(element("/a"));
        }
        holder.release(holder.last());

        assertThat(machine.last().queueEvents()).hasSize(2);
        Waits longest = history.answer(new Query.Waits("n", AbsolutePath.ROOT, 0, 0, 0, 3), Viewer.OF_EVERYTHING);
        assertThat(longest.waits()).hasSize(3);
        assertThat(longest.matched()).isEqualTo(100);
    }

    @Test
    void neitherShortWaitsNorACrowdedLockPushOutARareLongWait() {
        handOver("/rare", 1, 20_000);
        handOver("/rare", 300, 2);
        for (int i = 0; i < 200; i++) {
            handOver("/order/" + i, 1, 2);
        }
        handOver("/crowded", 100, 11_000);

        Waits answer = ask("/rare");
        assertThat(lines(answer).get(0)).isEqualTo("second 1000+20000 GRANTED: first held /rare 1000+20000 REQUEST");
        assertThat(answer.matched()).isLessThan(301);
        assertThat(answer.dropped()).extracting(Waits.Dropped::longestMillis).containsExactly(2L, 11_000L);
        assertThat(ask("/", wall - 1, wall).dropped()).isEmpty();
    }

    @Test
    void theShelvesStayWithinTheirBytes() {
        Shelves shelves = new Shelves(50_000);
        for (int i = 0; i < 1_000; i++) {
            String path = "/" + "x".repeat(1 + i % 200) + "/" + i % 7;
            shelves.add(
                    new Span(
                            new LeaseId(1, i),
                            "n",
                            List.of(element(path)),
                            Actor.CLUSTER,
                            "",
                            "",
                            0,
                            i,
                            new Span.Held(null)),
                    1L << (i % 16));
            assertThat(shelves.bytes()).isLessThanOrEqualTo(50_000);
        }
        long dropped = shelves.losses().stream().mapToLong(Shelves.Loss::count).sum();
        assertThat(shelves.spans()).isNotEmpty().hasSize(1_000 - (int) dropped);
    }

    @Test
    void aTimeWithoutALeaderIsPartOfAWaitAlthoughClusterTimeStopped() {
        Client holder = machine.open("holder");
        holder.lock(element("/a"));
        waiter("job");
        long before = machine.now();
        history.leaderIsKnown(false);
        wall += 20_000;
        history.leaderIsKnown(true);
        pass(100);
        holder.release(holder.last());

        Waits answer = ask("/a");
        assertThat(lines(answer)).containsExactly("job 1000+20100 GRANTED: holder held /a 1000+20100 REQUEST");
        assertThat(answer.periods()).containsExactly(new Period(Period.Kind.NO_LEADER, at(1_000), at(21_000)));
        assertThat(answer.timeOfDay(before)).contains(at(1_000));
        assertThat(answer.timeOfDay(machine.now())).contains(at(21_100));
    }

    @Test
    void aRecoveryIsReported() {
        machine.reform(2, 0);
        pass(Machine.SESSION_TTL);

        assertThat(ask("/").periods()).containsExactly(new Period(Period.Kind.RECOVERY, at(1_000), at(wall)));
    }

    @Test
    void aRecoveryThatHadEndedBeforeTheStartIsNotReported() {
        isReplaying = true;
        machine.reform(2, 0);
        pass(Machine.SESSION_TTL);
        isReplaying = false;
        pass(1_000);

        assertThat(ask("/").periods()).isEmpty();
    }

    @Test
    void aRecoveryThatGoesOnAfterTheStartIsReportedFromThen() {
        isReplaying = true;
        machine.reform(2, 60_000);
        pass(100);
        isReplaying = false;
        pass(Machine.SESSION_TTL);

        assertThat(ask("/").periods()).containsExactly(new Period(Period.Kind.RECOVERY, at(1_100), at(wall)));
    }

    @Test
    void entriesThatAreAppliedLateGetTheirOwnTimeOfDay() {
        wall += 60_000;
        applyLate(60_000);

        assertThat(lines(ask("/a"))).containsExactly("job 11000+20000 GRANTED: holder held /a 11000+20000 REQUEST");
        assertThat(ask("/a").periods()).isEmpty();
    }

    @Test
    void lateEntriesAreNotDatedIfClusterTimeStoppedMeanwhile() {
        wall += 60_000 + 30_000;
        applyLate(60_000);

        Waits answer = ask("/a");
        assertThat(answer.waits()).isEmpty();
        assertThat(answer.periods()).containsExactly(new Period(Period.Kind.NOT_RECORDED, at(11_000), at(91_000)));
    }

    @Test
    void aStartingNodeRecordsNoEntryThatItReplays() {
        wall += 86_400_000;
        isReplaying = true;
        applyLate(60_000);
        isReplaying = false;

        Waits answer = ask("/a");
        assertThat(answer.waits()).isEmpty();
        assertThat(answer.since()).isEqualTo(at(wall));
        assertThat(answer.timeOfDay(machine.now() - 1)).isEmpty();
    }

    @Test
    void aSnapshotLeavesAGapButShowsWhoStillWaits() {
        isCutOff = true;
        pass(1_000);
        machine.open("holder").lock(element("/a"));
        waiter("job");
        pass(9_000);
        history.skippedTo(machine.state(), false);

        Waits answer = ask("/a");
        assertThat(lines(answer)).containsExactly("job 2000+9000 ONGOING: holder held /a 2000+9000");
        assertThat(answer.periods()).containsExactly(new Period(Period.Kind.NOT_RECORDED, at(1_000), at(11_000)));
    }

    @Test
    void theNumberOfOffsetsIsBoundedAndLargeStepsSurvive() {
        TimeOfDay time = new TimeOfDay();
        time.applied(1, 1);
        for (int i = 2; i < 2 * TimeOfDay.STRETCHES_MAX; i++) {
            time.applied(i, 3_600_000 + 31L * i);
        }

        assertThat(time.offsets(0, Long.MAX_VALUE)).hasSizeLessThanOrEqualTo(TimeOfDay.STRETCHES_MAX);
        assertThat(time.of(1)).isEqualTo(1);
    }

    @Test
    void aUserSeesOnlyTheWaitsTargetsAndBlockersAtReadablePaths() {
        machine.controlAccess("root", "ann");
        Client root = machine.openAs("root");
        root.allow("team", "/a", Right.READ);
        root.grant("ann", "team");
        root.as("holder").lock(element("/secret"));
        root.as("hidden").lock(element("/secret"));
        root.as("both").lock(element("/a/1"), element("/secret"));
        pass(50);

        Waits answer = history.answer(
                new Query.Waits("n", AbsolutePath.ROOT, 0, 0, 0, 10),
                Viewer.of(machine.state().access(), "ann"));
        assertThat(answer.matched()).isEqualTo(1);
        assertThat(answer.waits()).singleElement().satisfies(wait -> {
            assertThat(wait.targets()).containsExactly(element("/a/1"));
            assertThat(wait.moreBlockers()).isZero();
        });
        assertThat(answer.toString()).doesNotContain("secret", "holder", "hidden");
    }

    /** Applies entries of this much cluster time at once. In them, a job waits from second 10 to second 30. */
    private void applyLate(long millis) {
        machine.pass(10_000);
        Client holder = machine.open("holder");
        holder.lock(element("/a"));
        waiter("job");
        machine.pass(20_000);
        holder.release(holder.last());
        machine.pass(millis - 30_000);
    }

    /** Two clients take turns at a lock. Each turn is one wait. */
    private void handOver(String path, int turns, long holdMillis) {
        List<Client> clients = new ArrayList<>(List.of(machine.open("first"), machine.open("second")));
        clients.get(0).lock(element(path));
        LeaseId held = clients.get(0).last();
        for (int turn = 0; turn < turns; turn++) {
            Client next = clients.get((turn + 1) % 2);
            next.lock(element(path));
            LeaseId asked = next.last();
            pass(holdMillis);
            clients.get(turn % 2).release(held);
            held = asked;
        }
        clients.forEach(Client::close);
    }

    private Client waiter(String name) {
        Client client = machine.open(name);
        client.lock(element("/a"));
        return client;
    }

    private void pass(long millis) {
        wall += millis;
        machine.pass(millis);
    }

    private Waits ask(String path) {
        return ask(path, -NOON, -NOON);
    }

    private Waits ask(String path, long from, long to) {
        return history.answer(
                new Query.Waits("n", AbsolutePath.parse(path), NOON + from, NOON + to, 0, 1_000), Viewer.OF_EVERYTHING);
    }

    private static Instant at(long millis) {
        return Instant.ofEpochMilli(NOON + millis);
    }

    private static String blockers(WaitRecord wait) {
        return wait.blockers().stream().map(each -> each.holder().name()).collect(Collectors.joining(", "));
    }

    private static List<String> lines(Waits answer) {
        return answer.waits().stream()
                .map(wait -> wait.client().name() + " " + (wait.since().toEpochMilli() - NOON) + "+"
                        + wait.waitedMillis() + " " + wait.outcome() + ": "
                        + wait.blockers().stream().map(WaitHistoryTest::words).collect(Collectors.joining(", ")))
                .toList();
    }

    private static String words(WaitRecord.Blocking blocker) {
        return blocker.holder().name() + (blocker.waiting() ? " was ahead for " : " held ") + blocker.target() + " "
                + (blocker.from().toEpochMilli() - NOON) + "+" + blocker.blockedMillis()
                + blocker.ended().map(cause -> " " + cause).orElse("");
    }
}
