package io.whatnot.core.engine.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.Sinks;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.leader.Leadership;
import io.whatnot.core.engine.leader.Leaderships;
import io.whatnot.core.engine.waits.WaitHistory;
import io.whatnot.core.engine.watch.HubNode;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReaderTest {
    private static final Query X = new Query.Get(HubNode.NAMESPACE, AbsolutePath.parse("/x"));

    private final HubNode node = new HubNode();
    private final VirtualScheduler scheduler = node.scheduler;
    private final ScriptedLog log = node.log;
    private final Leadership leadership = Leaderships.of(node.machine, log, scheduler);
    private final Reader reader = new Reader(
            node.machine,
            log,
            leadership,
            node.heldStates,
            new WaitHistory("here", node.machine.state(), 0, InstantSource.system()),
            node.catchUp,
            new LastKnownState(
                    node.machine, node.log, () -> true, node.scheduler, Runnable::run, FeatureLevel.NEWEST, 500),
            new AccessGate(),
            Runnable::run);
    private final Sinks sinks = new Sinks();

    private void put(String text) {
        node.put("/x", text);
    }

    private static Optional<Value> value(Answer answer) {
        return ((Result.Found) answer.result()).element().map(ElementView::value);
    }

    @Test
    void aLinearizableReadIsAnsweredOnlyOnceTheNodeHasWhatWasCommittedWhenItCame() {
        put("old");
        reader.linearizable(reader.reading(X, ""), sinks.sink());
        put("new");
        assertThat(sinks.answers).isEmpty();
        log.caughtUp();
        assertThat(value(sinks.only())).contains(Value.of("new"));
    }

    @Test
    void linearizableReadsThatComeWhileAQuestionIsUnderWayShareTheNextAndNotThatOne() {
        reader.linearizable(reader.reading(X, ""), sinks.sink());
        reader.linearizable(reader.reading(X, ""), sinks.sink());
        reader.linearizable(reader.reading(X, ""), sinks.sink());
        assertThat(log.readers).hasSize(1);
        log.caughtUp();
        assertThat(sinks.answers).hasSize(1);
        assertThat(log.readers).hasSize(1);
        log.caughtUp();
        assertThat(sinks.answers).hasSize(3);
        assertThat(log.readers).isEmpty();
        reader.linearizable(reader.reading(X, ""), sinks.sink());
        assertThat(log.readers).hasSize(1);
    }

    @Test
    void gatheredReadsDoNotShareAReadIndexThatWasRequestedBeforeThem() {
        reader.linearizable(reader.reading(X, ""), sinks.sink());
        reader.gather(() -> reader.linearizable(reader.reading(X, ""), sinks.sink()));
        log.caughtUp();
        assertThat(sinks.answers).hasSize(1);
        log.caughtUp();
        assertThat(sinks.answers).hasSize(2);
    }

    @Test
    void gatheredReadsAreAnsweredAlthoughTheTaskThatMadeThemFails() {
        assertThatThrownBy(() -> reader.gather(() -> {
                    reader.linearizable(reader.reading(X, ""), sinks.sink());
                    throw new IllegalStateException("planned");
                }))
                .hasMessage("planned");
        log.caughtUp();
        assertThat(sinks.answers).hasSize(1);
    }

    @Test
    void aFrameWithoutReadsRequestsNoReadIndexAndDoesNotStopTheNextRead() {
        reader.gather(() -> {});
        assertThat(log.readers).isEmpty();
        reader.linearizable(reader.reading(X, ""), sinks.sink());
        assertThat(log.readers).hasSize(1);
    }

    @Test
    void aLinearizableReadThatCannotBeConfirmedIsRefusedAndTheNextIsAskedFor() {
        reader.linearizable(reader.reading(X, ""), sinks.sink());
        reader.linearizable(reader.reading(X, ""), sinks.sink());
        log.readers.remove().failed("no majority");
        assertThat(Sinks.code(sinks.only())).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(Sinks.refused(sinks.only()).message()).contains("no majority");
        log.caughtUp();
        assertThat(sinks.answers).hasSize(2);
    }

    @Test
    void aLinearizableReadOnTheLeaderProvesTheTimeAtWhichItCame() {
        lead(1);
        scheduler.pass(100);
        reader.linearizable(reader.reading(X, ""), sinks.sink());
        scheduler.pass(100);
        log.caughtUp();
        assertThat(sinks.only().timeMillis()).isEqualTo(5_100);
    }

    @Test
    void aLinearizableReadProvesNoTimeWhenTheLeaderIsAnotherByThen() {
        lead(1);
        reader.linearizable(reader.reading(X, ""), sinks.sink());
        leadership.following(null);
        lead(3);
        log.caughtUp();
        assertThat(sinks.only().timeMillis()).isZero();
    }

    @Test
    void aReadOfANodeIsAnsweredAtOnceAndProvesNoTime() {
        lead(1);
        put("old");
        reader.node(reader.reading(X, ""), sinks.sink());
        assertThat(value(sinks.only())).contains(Value.of("old"));
        assertThat(sinks.only().timeMillis()).isZero();
        assertThat(log.readers).isEmpty();
    }

    @Test
    void aReadOfASessionWaitsUntilTheNodeHasWhatTheSessionSaw() {
        lead(1);
        put("old");
        reader.session(node.revision() + 1, reader.reading(X, ""), sinks.sink());
        assertThat(sinks.answers).isEmpty();
        put("new");
        assertThat(value(sinks.only())).contains(Value.of("new"));
        assertThat(sinks.only().timeMillis()).isZero();
    }

    @Test
    void aReadOfASessionThatWaitsTooLongIsRefused() {
        reader.session(node.revision() + 1, reader.reading(X, ""), sinks.sink());
        scheduler.pass(CatchUp.WAIT_MILLIS_MAX - 1);
        assertThat(sinks.answers).isEmpty();
        scheduler.pass(1);
        assertThat(Sinks.code(sinks.only())).isEqualTo(ErrorCode.UNAVAILABLE);
        put("new");
        assertThat(sinks.answers).hasSize(1);
    }

    @Test
    void theStateOfAListingIsHeldForAMinuteAndNoLonger() {
        put("1");
        node.put("/y", "2");
        reader.node(reader.reading(page("/", 0), ""), sinks.sink());
        Result.Page first = (Result.Page) sinks.answers.get(0).result();
        assertThat(first.more()).isTrue();
        node.put("/z", "3");

        scheduler.pass(HeldStates.HELD_MILLIS - 1);
        reader.node(reader.reading(page("/x", first.view()), ""), sinks.sink());
        Result.Page second = (Result.Page) sinks.answers.get(1).result();
        assertThat(second.revision()).isEqualTo(first.revision());
        assertThat(second.more()).as("what came later is none of this").isFalse();

        reader.node(reader.reading(page("/", 0), ""), sinks.sink());
        long view = ((Result.Page) sinks.answers.get(2).result()).view();
        scheduler.pass(HeldStates.HELD_MILLIS);
        reader.node(reader.reading(page("/x", view), ""), sinks.sink());
        assertThat(Sinks.code(sinks.answers.get(3))).isEqualTo(ErrorCode.VIEW_EXPIRED);
    }

    private static Query page(String after, long view) {
        return new Query.List(HubNode.NAMESPACE, AbsolutePath.ROOT, true, true, AbsolutePath.parse(after), 1, view);
    }

    private void lead(long term) {
        node.machine.apply(new Entry(5_000, List.of(), 0));
        leadership.leading(term, null);
        assertThat(leadership.term()).isEqualTo(term);
    }
}
