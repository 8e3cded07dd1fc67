package io.whatnot.core.engine.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.FakeStream;
import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The way of a call for keys through one node, whose log and leader do what the test says. */
final class KeyServiceTest {
    private static final KeyCaller PATIENT = new KeyCaller(Peer.HERE, 1, false);
    private static final KeyCaller HASTY = new KeyCaller(Peer.HERE, 2, true);
    private static final KeyQuery ALL = new KeyQuery.Read(KeyOperation.Get.of(KeyRange.ALL));

    private final ScriptedLog log = new ScriptedLog();
    private final VirtualScheduler clock = new VirtualScheduler();
    private final Leader leader = new Leader();
    private final Engine engine =
            new Engine(new Engine.Options("test", "here:1", 500), log, clock, Runnable::run, Runnable::run, leader);
    private final List<Result> answers = new ArrayList<>();
    private KeyService keys;

    @BeforeEach
    void lead() {
        engine.start();
        log.apply(EntryCodec.encode(1, List.of(), FeatureLevel.NEWEST));
        log.listener().leading(1, null);
        keys = engine.keys("etcd");
        pass(200);
    }

    @Test
    void aNewClusterHasTheNamespaceAtRevisionOne() {
        keys.read(PATIENT, ALL, false, answers::add);

        assertThat(answers).containsExactly(new Result.Keyed(1, new KeyResult.Found(1, List.of(), 0, false)));
    }

    @Test
    void longReadsTakeTurnsByConnectionAndDoNotDelayShortOnes() {
        makeAllLong();
        List<String> order = new ArrayList<>();
        KeyQuery page = new KeyQuery.Read(new KeyOperation.Get(
                KeyRange.ALL, 0, 500, KeyOperation.Order.BY_KEY, KeyOperation.Content.ALL, KeyOperation.Bounds.NONE));
        for (int i = 0; i < 4; i++) {
            keys.read(PATIENT, ALL, true, answer -> order.add("flood"));
        }
        keys.read(HASTY, ALL, true, answer -> order.add("other"));
        keys.read(PATIENT, page, true, answer -> order.add("page"));

        while (!log.readers.isEmpty()) {
            log.caughtUp();
            clock.pass(0);
        }

        assertThat(order).containsExactly("flood", "page", "flood", "other", "flood", "flood");
    }

    @Test
    void aLongReadThatTimesOutPassesItsTurnOn() {
        makeAllLong();
        keys.read(PATIENT, ALL, true, answer -> {});
        keys.read(PATIENT, ALL, true, answer -> {});
        clock.pass(1_000);
        keys.read(PATIENT, ALL, false, answers::add);
        assertThat(answers).isEmpty();

        clock.pass(KeyService.CALL_MILLIS_MAX - 500);

        assertThat(answers).singleElement().isInstanceOf(Result.Keyed.class);
    }

    @Test
    void aWriteThatMeetsACachedLeaseSucceedsWhenItsHolderHasReleasedIt() {
        long session = cache("/a");
        keys.write(PATIENT, put("/a"), answers::add);
        pass(100);
        assertThat(answers).isEmpty();

        send(session, 2, new LeaseCommand.Release(1));
        pass(100);

        assertThat(answers).singleElement().isInstanceOf(Result.Keyed.class);
    }

    @Test
    void aWriteThatMeetsACachedLeaseFailsWhenItsHolderIsUsingIt() {
        long session = cache("/a");
        keys.write(PATIENT, put("/a"), answers::add);
        pass(100);

        send(session, 2, new LeaseCommand.Adopt(1));
        pass(100);

        assertThat(refusal().code()).isEqualTo(ErrorCode.LOCKED);
    }

    @Test
    void aWriteThatMeetsACachedLeaseOfASilentHolderFailsBeforeItsCallTimesOut() {
        cache("/a");
        keys.write(PATIENT, put("/a"), answers::add);

        pass(RecallPauses.MILLIS_MAX + 500);

        assertThat(refusal().code()).isEqualTo(ErrorCode.LOCKED);
        assertThat(refusal().message()).contains("reader", "recalled");
        assertThat(engine.requests().recalls()).isEqualTo(1);
    }

    /** Returns the session whose first request has got the cached lease. */
    private long cache(String path) {
        long session =
                ((Result.Opened) send(0, 0, new SessionCommand.Open(new Secret(1, 2), 10_000, "reader"))).session();
        send(session, 1, new LeaseCommand.Acquire("etcd", List.of(Target.element(path)), 0, 0, "", true, 0));
        return session;
    }

    private Result send(long session, long sequence, Command command) {
        List<Result> results = new ArrayList<>();
        Request request = new Request(session, sequence, sequence, List.of(), "", command);
        engine.submit(request, Peer.HERE, answer -> results.add(answer.result()));
        pass(100);
        return results.get(0);
    }

    private void makeAllLong() {
        for (int key = 0; key <= LongReads.SHORT_KEYS_MAX; key++) {
            keys.write(PATIENT, put("k" + key), answer -> {});
        }
        pass(100);
    }

    @Test
    void aNewLeaderCreatesALostNamespaceBeforeAnyClientCanWriteThere() {
        log.listener().following(null);
        log.listener().restored(1, new NamespaceStateMachine().state());
        log.apply(EntryCodec.encode(1, List.of(), FeatureLevel.NEWEST));

        log.listener().leading(2, null);
        log.commitAll();

        assertThat(engine.state().keys().space("etcd")).isNotNull();
    }

    @Test
    void aCallWaitsUntilANewClusterHasItsLevel() {
        ScriptedLog fresh = new ScriptedLog();
        serve(fresh).write(PATIENT, put("a"), answers::add);
        clock.pass(300);
        assertThat(answers).isEmpty();

        fresh.apply(EntryCodec.encode(1, List.of(), FeatureLevel.NEWEST));
        pass(fresh, 500);

        assertThat(answers).containsExactly(new Result.Keyed(2, new KeyResult.Stored(2, null)));
    }

    @Test
    void aNameThatElementsHaveTakenIsReportedAndCostsNoFurtherEntries() {
        ScriptedLog taken = new ScriptedLog();
        KeyService service = serve(taken);
        Request open = new Request(0, 0, 0, List.of(), "", new SessionCommand.Open(new Secret(0, 1), 60_000, ""));
        Request register =
                new Request(1, 1, 1, List.of(), "", new ElementCommand.Register("etcd", AbsolutePath.parse("/a"), 0));
        taken.apply(EntryCodec.encode(
                1, List.of(RequestCodec.encode(open), RequestCodec.encode(register)), FeatureLevel.NEWEST));
        pass(taken, 1_000);
        int entries = taken.all.size();
        pass(taken, 3_000);
        assertThat(taken.all).hasSize(entries);

        service.read(PATIENT, ALL, false, answers::add);

        assertThat(refusal().message()).contains("has elements", "etcd.namespace");
    }

    @Test
    void aWriteWaitsForAnElection() {
        log.listener().following(null);
        keys.write(PATIENT, put("a"), answers::add);
        pass(3_000);
        assertThat(answers).isEmpty();

        log.listener().leading(2, null);
        pass(500);

        assertThat(answers).containsExactly(new Result.Keyed(2, new KeyResult.Stored(2, null)));
    }

    @Test
    void withoutALeaderAHastyCallFailsAtOnceAndAPatientOneInTheEnd() {
        log.listener().following(null);
        Result noLeader = KeyService.NO_LEADER;

        keys.write(PATIENT, put("a"), answers::add);
        keys.write(HASTY, put("b"), answers::add);
        assertThat(answers).containsExactly(noLeader);
        pass(KeyService.CALL_MILLIS_MAX + 10);
        assertThat(answers).containsExactly(noLeader, noLeader);

        log.listener().leading(2, null);
        pass(1_000);
        assertThat(engine.state().revision()).as("nothing is sent late").isEqualTo(1);
    }

    @Test
    void aWriteWithAnUnknownOutcomeIsNotSentAgain() {
        keys.write(PATIENT, put("a"), answers::add);
        log.failAll();
        pass(1_000);

        assertThat(refusal().code()).isEqualTo(ErrorCode.TIMEOUT);
        assertThat(engine.state().revision()).isEqualTo(1);
    }

    @Test
    void aWriteThatIsCommittedTooLateIsAnsweredOnce() {
        keys.write(PATIENT, put("a"), answers::add);
        clock.pass(KeyService.CALL_MILLIS_MAX + 10);
        log.commitAll();

        assertThat(refusal().code()).isEqualTo(ErrorCode.TIMEOUT);
    }

    @Test
    void aWriteThatNeverLeftForADeadLeaderGoesToTheNextOne() {
        leader.sent.ready = false;
        log.listener().following("dead:1");
        keys.write(PATIENT, put("a"), answers::add);
        leader.listener().closed(StreamFailure.CLOSED);

        log.listener().leading(2, null);
        pass(500);

        assertThat(answers).containsExactly(new Result.Keyed(2, new KeyResult.Stored(2, null)));
    }

    @Test
    void aWriteThatLeftForALeaderWhichThenDiesIsNotSentAgain() {
        log.listener().following("there:1");
        keys.write(PATIENT, put("a"), answers::add);
        leader.listener().closed(StreamFailure.CLOSED);

        log.listener().leading(2, null);
        pass(500);

        assertThat(refusal().code()).isEqualTo(ErrorCode.TIMEOUT);
        assertThat(engine.state().revision()).isEqualTo(1);
    }

    @Test
    void aFollowerReadsNothingOlderThanItHasAnswered() {
        log.listener().following("there:1");
        keys.write(PATIENT, put("a"), answers::add);
        leader.answer(new Result.Keyed(2, new KeyResult.Stored(2, null)));
        answers.clear();

        keys.read(HASTY, ALL, false, answers::add);
        assertThat(answers).isEmpty();
        log.apply(EntryCodec.encode(500, List.of(RequestCodec.encode(KeyService.request(put("a"))))));

        assertThat(result(KeyResult.Found.class).count()).isEqualTo(1);
    }

    @Test
    void aLeaseIsGrantedOnlyOnceTheDiskHasItsTtl() {
        log.keepsNotes();
        keys.write(PATIENT, new KeyCommand.Grant("etcd", "", 7, 30), answers::add);
        log.commitAll();
        assertThat(answers).isEmpty();

        log.written();

        assertThat(log.notes()).contains(32_768L);
        assertThat(result(KeyResult.Alive.class).ttlSeconds()).isEqualTo(30);
    }

    @Test
    void aKeepAliveDoesNotOvertakeAGrantThatWaitsForTheDisk() {
        log.keepsNotes();
        keys.write(PATIENT, new KeyCommand.Grant("etcd", "", 7, 30), lost -> {});
        keys.write(PATIENT, new KeyCommand.KeepAlive("etcd", "", 7), answers::add);
        log.commitAll();
        assertThat(answers).isEmpty();

        log.written();

        assertThat(result(KeyResult.Alive.class).ttlSeconds()).isEqualTo(30);
    }

    @Test
    void theTimeLeftOfALeaseFallsWhileTheLogIsQuiet() {
        keys.write(PATIENT, new KeyCommand.Grant("etcd", "", 7, 60), granted -> {});
        log.commitAll();
        log.listener().following("there:1");
        clock.pass(20_000);

        keys.read(PATIENT, new KeyQuery.Lease(7, false), false, answers::add);

        assertThat(result(KeyResult.Lease.class).leftMillis()).isEqualTo(40_000);
    }

    @Test
    void connectionsTakeTurns() throws InvalidProtocolBufferException {
        keys.write(PATIENT, put("under way"), answers::add);
        for (String key : List.of("a1", "a2", "a3")) {
            keys.write(PATIENT, put(key), answers::add);
        }
        keys.write(HASTY, put("b1"), answers::add);
        log.commit();

        assertThat(EntryCodec.decode(log.underWay.element().bytes()).requests())
                .map(request -> request.command())
                .containsExactly(put("a1"), put("b1"), put("a2"), put("a3"));
    }

    @Test
    void aFullHeapRefusesPutsAndStillDeletes() {
        log.memory = new ReplicatedLog.Memory(1, 0, 95);

        keys.write(PATIENT, put("a"), answers::add);
        keys.write(PATIENT, write("", new KeyOperation.Delete(KeyRange.ALL, false)), answers::add);
        log.commitAll();

        assertThat(answers)
                .containsExactly(
                        new Result.Keyed(1, KeyResult.Problem.NO_SPACE),
                        new Result.Keyed(1, new KeyResult.Deleted(1, 0, List.of())));
        assertThat(keys.status().isFull()).isTrue();
    }

    @Test
    void aCommandCannotNameAnotherUser() {
        keys.write(PATIENT, write("root", new KeyOperation.Delete(KeyRange.ALL, false)), answers::add);

        assertThat(refusal().code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void aNativeClientCannotSendAKeyCommand() {
        FakeStream<V1.ControlReply> replies = new FakeStream<>();
        engine.control(replies)
                .frame(V1.ControlFrame.newBuilder()
                        .setHello(V1.Hello.getDefaultInstance())
                        .addCalls(V1.Call.newBuilder().setRequest(RequestCodec.encode(KeyService.request(put("a")))))
                        .build());

        assertThat(replies.frames)
                .flatMap(V1.ControlReply::getAnswersList)
                .map(answer -> answer.getResult().getRefused().getCode())
                .containsExactly(V1.ErrorCode.PERMISSION_DENIED);
    }

    /** Another node, which leads a cluster without a feature level. */
    private KeyService serve(ScriptedLog other) {
        Engine node = new Engine(
                new Engine.Options("test", "here:1", 500), other, clock, Runnable::run, Runnable::run, leader);
        node.start();
        other.listener().leading(1, null);
        return node.keys("etcd");
    }

    private static KeyCommand put(String key) {
        return write("", KeyOperation.Put.of(Key.of(key), Value.NONE, 0));
    }

    private static KeyCommand write(String user, KeyOperation operation) {
        return new KeyCommand.Write("etcd", user, operation);
    }

    /** Lets time pass, and commits all that is appended meanwhile. */
    private void pass(long millis) {
        pass(log, millis);
    }

    private void pass(ScriptedLog committing, long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            clock.pass(10);
            committing.commitAll();
        }
    }

    private Result.Refused refusal() {
        assertThat(answers).hasSize(1);
        return (Result.Refused) answers.get(0);
    }

    private <T extends KeyResult> T result(Class<T> kind) {
        assertThat(answers).hasSize(1);
        return kind.cast(((Result.Keyed) answers.get(0)).result());
    }

    private static final class Leader implements Wire {
        private final FakeStream<V1.ControlFrame> sent = new FakeStream<>();
        private @Nullable FrameListener<V1.ControlReply> listener;

        @Override
        public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> to) {
            listener = to;
            return sent;
        }

        FrameListener<V1.ControlReply> listener() {
            return Objects.requireNonNull(listener);
        }

        void answer(Result result) {
            long call = sent.frames.get(sent.frames.size() - 1).getCalls(0).getId();
            listener()
                    .frame(V1.ControlReply.newBuilder()
                            .addAnswers(V1.Answer.newBuilder().setId(call).setResult(ResultCodec.encode(result)))
                            .build());
        }

        @Override
        public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> to) {
            throw new AssertionError("a follower watches nothing");
        }

        @Override
        public CompletableFuture<V1.StatusReply> status(String endpoint) {
            throw new AssertionError("a follower asks for no status");
        }

        @Override
        public void close() {}
    }
}
