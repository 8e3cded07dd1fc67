package io.whatnot.core.engine.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.FakeStream;
import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.engine.base.RecordKeeper;
import io.whatnot.core.engine.base.ReplicatedLog.Reforming;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Epochs;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.core.wire.FrameListener;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader of a log that has a record instead of disks. */
class ElasticLeaderTest {
    private static final long FIRST = Revision.startOf(8_700) + (1_234L << 32);
    private static final long USUAL = TtlBounds.USUAL_MILLIS;

    private final ScriptedLog log = new ScriptedLog();
    private final ScriptedRecord record = new ScriptedRecord();
    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final Engine engine = new Engine(
            new Engine.Options("test", "here", 500),
            log,
            scheduler,
            Runnable::run,
            Runnable::run,
            new LeaderActivationTest.NoPeers());
    private final FakeStream<V1.ControlReply> replies = new FakeStream<>();
    private final FrameListener<V1.ControlFrame> client = engine.control(replies);
    private long calls;

    @BeforeEach
    void start() {
        log.keeper = record;
        engine.start();
        client.frame(V1.ControlFrame.newBuilder()
                .setHello(V1.Hello.getDefaultInstance())
                .build());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void aFoundingBeginsAtTheNamedRevisionWithTheNewestLevelAndNoRecovery() {
        engine.leading(1, new Reforming(0, FIRST));
        assertThat(engine.isServing()).isFalse();
        log.commit();
        assertThat(engine.problem()).isEmpty();
        assertThat(engine.status().getTerm()).isEqualTo(1);
        assertThat(engine.state().epoch()).isEqualTo(8_700);
        assertThat(engine.state().level()).isEqualTo(FeatureLevel.NEWEST);
        assertThat(sessionOf(open(10_000))).isEqualTo(FIRST + 1);
    }

    @Test
    void aLaterLeaderOfTheGenerationBeginsNoEpoch() {
        lead(1, 0, FIRST);
        engine.following(null);
        engine.leading(9_000, new Reforming(0, FIRST));
        assertThat(engine.isServing()).isTrue();
        assertThat(log.all).hasSize(1);
    }

    @Test
    void aStateKeepsItsLevelWhenANewerNodeTakesOver() {
        ScriptedLog older = new ScriptedLog();
        Engine.Options options = new Engine.Options("test", "there", 500).withLevelMax(FeatureLevel.NEWEST - 1);
        try (Engine founder = new Engine(
                options, older, scheduler, Runnable::run, Runnable::run, new LeaderActivationTest.NoPeers())) {
            founder.start();
            founder.leading(1, new Reforming(0, FIRST));
            older.commit();
            engine.restored(1, founder.state());
        }
        lead(2, USUAL, Epochs.nextAfter(FIRST));
        pass(5_000);
        assertThat(engine.state().epoch()).isEqualTo(8_701);
        assertThat(engine.state().level()).isEqualTo(FeatureLevel.NEWEST - 1);
    }

    @Test
    void withoutARecordALongSessionIsNeverCertainAndMakesNoRecoveryLonger() {
        lead(1, 0, FIRST);
        long call = open(SessionCommand.TTL_MILLIS_MAX);
        record.answer(false);
        V1.Answer answer = answerTo(call).orElseThrow();
        assertThat(answer.getCertainUntil()).isEqualTo(answer.getTime() + USUAL);
        assertThat(engine.status().getRecoveryBoundMillis()).isEqualTo(USUAL);

        engine.following(null);
        lead(1, USUAL, Epochs.nextAfter(FIRST));
        assertThat(engine.state().recoveringUntilMillis() - engine.state().timeMillis())
                .isEqualTo(USUAL);
        pass(USUAL + 2_000);
        assertThat(engine.state().isRecovering()).isFalse();
        assertThat(engine.state().sessions().count()).isZero();
    }

    @Test
    void aLongSessionIsCertainOnceTheRecordHasItsTtlWhichFallsAfterItsEnd() {
        lead(1, 0, FIRST);
        long call = open(60_000);
        assertThat(answerTo(call)).isEmpty();
        record.answer(true);
        log.commitAll();
        assertThat(answerTo(call).orElseThrow().getCertainUntil()).isZero();
        pass(5_000);
        assertThat(record.ttls).containsExactly(65_536L);

        send(sessionOf(call), new SessionCommand.Close());
        scheduler.pass(3_000);
        assertThat(record.ttls).as("the state still promises more").containsExactly(65_536L);
        pass(2_000);
        assertThat(TtlBounds.certainMillis(engine.state())).isEqualTo(USUAL);
        assertThat(record.ttls).containsExactly(65_536L, USUAL);
    }

    @Test
    void aTtlIsOfferedAgainUntilTheRecordHasIt() {
        lead(1, 0, FIRST);
        open(60_000);
        record.answer(false);
        pass(1_000);
        assertThat(TtlBounds.certainMillis(engine.state())).isEqualTo(USUAL);
        record.answer(true);
        log.commitAll();
        assertThat(TtlBounds.certainMillis(engine.state())).isEqualTo(65_536);
    }

    @Test
    void aWriteOfAnEarlierTermSharesNothing() {
        lead(1, 0, FIRST);
        open(60_000);
        engine.following(null);
        lead(3, 0, FIRST);
        record.answer(true);
        log.commitAll();
        assertThat(TtlBounds.certainMillis(engine.state())).isEqualTo(USUAL);
    }

    @Test
    void theRecordKeepsItsTtlDuringARecovery() {
        lead(1, 65_536, FIRST);
        for (int second = 0; second < 60; second++) {
            pass(1_000);
            record.answer(true);
        }
        assertThat(record.ttls).containsExactly(65_536L);
    }

    @Test
    void anEpochIsRaisedOnlyOnceTheRecordHasIt() {
        lead(1, 0, FIRST);
        long session = sessionOf(open(10_000));
        long refused = send(session, new AdminCommand.RaiseEpoch(9_000));
        record.answer(false);
        log.commitAll();
        assertThat(answerTo(refused).orElseThrow().getResult().getRefused().getMessage())
                .contains("epoch 9000 must first be in the cluster's record");
        assertThat(engine.state().epoch()).isEqualTo(8_700);

        send(session, new AdminCommand.RaiseEpoch(9_000));
        record.answer(true);
        log.commitAll();
        assertThat(record.revisions).containsOnly(Revision.startOf(9_000));
        assertThat(engine.state().epoch()).isEqualTo(9_000);
    }

    @Test
    void noSessionIsCertainBeyondTheFence() {
        record.fenceLeftMillis = 19_000;
        lead(1, 0, FIRST);
        long call = open(10_000);
        assertThat(answerTo(call).orElseThrow().getCertainUntil()).isZero();

        pass(8_000);
        record.fenceLeftMillis = 9_000;
        V1.Answer answer =
                answerTo(send(sessionOf(call), new SessionCommand.Heartbeat())).orElseThrow();

        assertThat(answer.getCertainUntil()).isEqualTo(8_001 + 9_000);
    }

    @Test
    void afterAnElectionNoAnswerExtendsAnOldPromiseBeyondTheFence() {
        record.fenceLeftMillis = 19_000;
        lead(1, 0, FIRST);
        V1.Answer opened = answerTo(open(10_000)).orElseThrow();
        long deadline = opened.getResult().getOpened().getDeadline();
        engine.following(null);

        record.fenceLeftMillis = 3_000;
        lead(2, 0, FIRST);
        long call = send(opened.getResult().getOpened().getSession(), new LeaseCommand.Release(1));

        assertThat(answerTo(call).orElseThrow().getTime()).isGreaterThanOrEqualTo(deadline - 3_000);
    }

    private void lead(long term, long recoveryMillis, long firstRevision) {
        engine.leading(term, new Reforming(recoveryMillis, firstRevision));
        log.commitAll();
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 100) {
            scheduler.pass(100);
            log.commitAll();
        }
    }

    private long open(long ttlMillis) {
        return send(0, new SessionCommand.Open(new Secret(0, calls + 1), ttlMillis, "somebody"));
    }

    private long send(long session, Command command) {
        calls++;
        Request request = new Request(
                session,
                session == 0 || command instanceof SessionCommand.Heartbeat ? 0 : calls,
                0,
                List.of(),
                "",
                command);
        client.frame(V1.ControlFrame.newBuilder()
                .addCalls(V1.Call.newBuilder().setId(calls).setRequest(RequestCodec.encode(request)))
                .build());
        log.commitAll();
        return calls;
    }

    private long sessionOf(long call) {
        return answerTo(call).orElseThrow().getResult().getOpened().getSession();
    }

    private Optional<V1.Answer> answerTo(long call) {
        return replies.frames.stream()
                .flatMap(frame -> frame.getAnswersList().stream())
                .filter(answer -> answer.getId() == call)
                .findFirst();
    }

    /** Notes what it is to keep, and answers when told. */
    private static final class ScriptedRecord implements RecordKeeper {
        final List<Long> ttls = new ArrayList<>();
        /** 0 for no fence. */
        long fenceLeftMillis;

        final List<Long> revisions = new ArrayList<>();
        private final Deque<CompletableFuture<Boolean>> writes = new ArrayDeque<>();

        @Override
        public CompletableFuture<Boolean> keepTtl(long term, long millis) {
            ttls.add(millis);
            return write();
        }

        @Override
        public CompletableFuture<Boolean> keepRevision(long revision) {
            revisions.add(revision);
            return write();
        }

        @Override
        public long fenceMillis() {
            return fenceLeftMillis == 0 ? 0 : 20_000;
        }

        @Override
        public long fenceLeftMillis() {
            return fenceLeftMillis;
        }

        private CompletableFuture<Boolean> write() {
            writes.add(new CompletableFuture<>());
            return writes.getLast();
        }

        void answer(boolean isKept) {
            while (!writes.isEmpty()) {
                writes.remove().complete(isKept);
            }
        }
    }
}
