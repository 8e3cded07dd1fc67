package io.whatnot.core.engine.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.Sinks;
import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.leader.Leaderships;
import io.whatnot.core.engine.waits.WaitHistory;
import io.whatnot.core.engine.watch.HubNode;
import io.whatnot.core.engine.watch.WatchClient;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that has just started does not show its empty or old state to anybody. */
final class CatchUpTest {
    private static final Query X = new Query.Get(HubNode.NAMESPACE, AbsolutePath.parse("/x"));

    private final HubNode node = HubNode.justStarted();
    private final WatchClient client = node.connect();
    private final Sinks sinks = new Sinks();
    private final Reader reader = new Reader(
            node.machine,
            node.log,
            Leaderships.of(node.machine, node.log, node.scheduler),
            node.heldStates,
            new WaitHistory("here", node.machine.state(), 0, InstantSource.system()),
            node.catchUp,
            new LastKnownState(
                    node.machine, node.log, () -> true, node.scheduler, Runnable::run, FeatureLevel.NEWEST, 500),
            new AccessGate(),
            Runnable::run);

    @Test
    void aReadOfANodeThatHasJustStartedWaitsUntilItHasCaughtUp() {
        node.catchUp.start();
        reader.node(reader.reading(X, ""), sinks.sink());
        reader.session(0, reader.reading(X, ""), sinks.sink());
        node.put("/x", "new");
        assertThat(sinks.answers).isEmpty();

        node.log.caughtUp();

        assertThat(sinks.answers)
                .hasSize(2)
                .allSatisfy(answer ->
                        assertThat(((Result.Found) answer.result()).element()).isPresent());
    }

    @Test
    void aNewMemberShowsItsStateOnlyWhenItCanReportTheClusterId() {
        Request identify = new Request(0, 0, 0, List.of(), "", new ClusterCommand.Identify(7));
        node.machine.apply(new Entry(1, List.of(identify), FeatureLevel.NEWEST));
        node.catchUp.start();
        reader.node(reader.reading(X, ""), sinks.sink());
        node.log.caughtUp();
        assertThat(sinks.answers).isEmpty();

        node.log.clusterId = 7;
        node.scheduler.pass(1_000);
        node.log.caughtUp();

        assertThat(sinks.only().result()).isInstanceOf(Result.Found.class);
    }

    @Test
    void aNodeThatCanReachNoLeaderAfterItsStartRefusesToShowItsState() {
        node.catchUp.start();
        reader.node(reader.reading(X, ""), sinks.sink());
        client.start(1, WatchClient.watching("/").setInitialState(true));
        node.settle();

        node.scheduler.pass(CatchUp.WAIT_MILLIS_MAX);
        node.settle();

        assertThat(Sinks.code(sinks.only())).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(client.endCode(1)).isEqualTo(ErrorCode.UNAVAILABLE);
    }

    @Test
    void aQuestionThatFailsTwiceIsAskedAgainOnce() {
        node.catchUp.start();
        ReplicatedLog.ReadIndexCallback asked = node.log.readers.remove();
        asked.failed("the node is stopping");
        asked.failed("its reads are shut down");

        node.scheduler.pass(100);

        assertThat(node.log.readers).hasSize(1);
    }

    @Test
    void aNodeAsksAgainUntilALeaderAnswers() {
        node.catchUp.start();
        node.log.readers.remove().failed("no leader");
        assertThat(node.log.readers).isEmpty();
        node.scheduler.pass(100);
        node.put("/x", "new");
        node.log.caughtUp();
        reader.node(reader.reading(X, ""), sinks.sink());
        assertThat(sinks.only().result()).isInstanceOf(Result.Found.class);
    }

    @Test
    void anInitialStateIsNotOlderThanWhatTheNodeCaughtUpWith() {
        node.catchUp.start();
        client.start(1, WatchClient.watching("/").setInitialState(true));
        node.settle();
        node.put("/x", "new");
        node.log.caughtUp();
        node.settle();
        assertThat(client.state(1)).containsExactly("/=", "/x=new");
    }

    @Test
    void aWatchOfALaterEpochThanThatOfANodeThatIsBehindIsNotCompacted() {
        client.start(1, WatchClient.watching("/").setAfter((7L << 44) + 1));
        node.settle();
        assertThat(client.isEnded(1)).isFalse();
    }

    @Test
    void aWatchBeginsOnlyWhenTheNodeHasWhatItsClientHasSeen() {
        node.catchUp.done();
        client.start(1, WatchClient.watching("/").setInitialState(true).setMinRevision(node.revision() + 2));
        node.settle();
        assertThat(client.isStateWhole(1)).isFalse();
        node.put("/a", "mine");
        node.put("/b", "mine, too");
        node.settle();
        assertThat(client.state(1)).contains("/a=mine", "/b=mine, too");
    }
}
