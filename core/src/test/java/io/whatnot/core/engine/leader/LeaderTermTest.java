package io.whatnot.core.engine.leader;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.Sinks;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.engine.base.ReplicatedLog.Memory;
import io.whatnot.core.engine.base.ReplicatedLog.NodeLevel;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.rules.TtlBounds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nothing of one term reaches the next. */
final class LeaderTermTest {
    private final NamespaceStateMachine machine = new NamespaceStateMachine();
    private final ScriptedLog log = new ScriptedLog();
    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final List<String> roles = new CopyOnWriteArrayList<>();
    private final Sinks sinks = new Sinks();
    private Runnable whileServing = () -> {};
    private final Leadership leadership = Leaderships.of(machine, log, scheduler, role -> {
        if (role.equals("serves")) {
            whileServing.run();
        }
        roles.add(role);
    });

    @BeforeEach
    void found() {
        machine.apply(new Entry(1_000, List.of(), FeatureLevel.NEWEST));
    }

    @Test
    void toldTwiceOfATermItBeginsOnce() {
        leadership.leading(1, null);
        scheduler.pass(100);
        int timers = scheduler.pending();
        leadership.leading(1, null);

        assertThat(roles).containsExactly("elected", "serves");
        assertThat(requireNonNull(leadership.serving()).timeMillis()).isEqualTo(1_100);
        assertThat(scheduler.pending()).isEqualTo(timers);
    }

    @Test
    void aSecondTermGoesOnAtTheTimeOfTheStateAndMeetsItsDeadlines() {
        apply(0, new SessionCommand.Open(new Secret(0, 1), 5_000, "ann"));
        leadership.leading(1, null);
        leadership.following(null);
        assertThat(leadership.serving()).isNull();
        scheduler.pass(60_000);
        assertThat(log.all).isEmpty();

        leadership.leading(7, null);
        assertThat(requireNonNull(leadership.serving()).timeMillis()).isEqualTo(1_000);
        scheduler.pass(5_010);
        assertThat(log.all)
                .isNotEmpty()
                .allSatisfy(tick -> assertThat(tick.term()).isEqualTo(7));
    }

    private void foundAndHoldQuestions() {
        machine.apply(new Entry(1, List.of(), FeatureLevel.NEWEST));
        log.memory = new Memory(1L << 40, 0, 0);
        log.holdsLevels = true;
    }

    @Test
    void aTermThatHasEndedAsksNobodyAndLeavesNoTimer() {
        foundAndHoldQuestions();
        leadership.leading(1, null);
        leadership.following(null);
        log.askers.remove().accept(List.of());
        scheduler.pass(60_000);

        assertThat(log.askers).isEmpty();
        assertThat(scheduler.pending()).isZero();
    }

    @Test
    void aLateAnswerOfAnEarlierTermLimitsNothing() {
        foundAndHoldQuestions();
        List<NodeLevel> full = List.of(NodeLevel.of("b", 1).withMemory(new Memory(1L << 40, 0, 99)));
        leadership.leading(1, null);
        leadership.leading(2, null);

        log.askers.remove().accept(full);
        assertThat(leadership.memory().allHaveRoomForElements(machine.state())).isTrue();
        log.askers.remove().accept(full);
        assertThat(leadership.memory().allHaveRoomForElements(machine.state())).isFalse();
    }

    @Test
    void entriesOfAnEarlierTermTakeNoRoomFromTheNext() {
        leadership.leading(1, null);
        for (int i = 0; i < Proposer.ENTRIES_MAX; i++) {
            propose(0, 0, new SessionCommand.Open(new Secret(0, i + 1), 5_000, "ann"));
            scheduler.stall(Proposer.SLOW_MILLIS);
        }
        leadership.leading(2, null);
        propose(0, 0, new SessionCommand.Open(new Secret(0, 9), 5_000, "ann"));

        assertThat(log.underWay).extracting(ScriptedLog.Appended::term).containsExactly(1L, 1L, 2L);
    }

    @Test
    void aNewLeaderBeginsWithFullBuckets() {
        long ann = ((Result.Opened) apply(0, new SessionCommand.Open(new Secret(0, 1), 5_000, "ann"))).session();
        apply(
                ann,
                new AdminCommand.ChangeSettings(List.of(
                        new AdminCommand.Setting("sessionRate", 1), new AdminCommand.Setting("sessionBurst", 1))));
        Command acquire = new LeaseCommand.Acquire("n", List.of(Target.element("/a")), 0, 60_000, "");
        leadership.leading(1, null);
        propose(ann, 10, acquire);
        propose(ann, 11, acquire);
        assertThat(Sinks.code(sinks.only())).isEqualTo(ErrorCode.RATE_LIMITED);

        leadership.leading(2, null);
        propose(ann, 12, acquire);
        assertThat(log.underWay).extracting(ScriptedLog.Appended::term).containsExactly(1L, 2L);
    }

    @Test
    void aSessionThatWaitsForTheMembersIsAnsweredWhenTheTermEnds() {
        leadership.leading(1, null);
        SessionCommand.Open open = new SessionCommand.Open(new Secret(0, 1), 600_000, "ann");
        propose(0, 0, open);
        ((Proposer.Batch) log.underWay.remove().context()).applied(List.of(apply(0, open)), 1_000);
        assertThat(sinks.answers).isEmpty();

        leadership.following(null);
        assertThat(sinks.only().result()).isInstanceOf(Result.Opened.class);
        assertThat(sinks.only().certainUntilMillis()).isEqualTo(1_000 + TtlBounds.USUAL_MILLIS);
    }

    @Test
    void theLossOfTheLeadWaitsForNoOtherThreadAndIsHeardAfterIt() throws Exception {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> mayGoOn = new CompletableFuture<>();
        whileServing = () -> {
            entered.complete(null);
            mayGoOn.join();
        };
        apply(0, new SessionCommand.Open(new Secret(0, 1), 5_000, "ann"));
        log.keepsNotes();
        leadership.leading(1, null);
        Thread disk = new Thread(log::written);
        disk.start();
        try {
            entered.get(30, TimeUnit.SECONDS);
            leadership.following("b");
            assertThat(leadership.serving()).isNull();
        } finally {
            mayGoOn.complete(null);
            disk.join();
        }
        assertThat(roles).containsExactly("elected", "serves", "follows");
    }

    private Result apply(long session, Command command) {
        Request request = new Request(session, session == 0 ? 0 : 1, 0, List.of(), "", command);
        return machine.apply(new Entry(1_000, List.of(request), 0)).results().get(0);
    }

    private void propose(long session, long sequence, Command command) {
        Request request = new Request(session, sequence, 0, List.of(), "", command);
        requireNonNull(leadership.serving()).propose(DecodedRequest.of(request), sinks.sink());
    }
}
