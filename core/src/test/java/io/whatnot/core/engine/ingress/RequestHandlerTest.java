package io.whatnot.core.engine.ingress;

import static io.whatnot.core.wire.Peer.ofUser;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.FakeStream;
import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.leader.MemoryLimit;
import io.whatnot.core.engine.observe.AuditTrail;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.CommonCodec;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.protocol.QueryCodec;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.Machine;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node does with the calls of its clients, and what it tells them unasked. */
final class RequestHandlerTest {
    private final ScriptedLog log = new ScriptedLog();
    private final Peer leader = new Peer();
    private final Engine engine = new Engine(
            new Engine.Options("test", "here:1", 500),
            log,
            new VirtualScheduler(),
            Runnable::run,
            Runnable::run,
            leader);

    private final Caller ann = new Caller(1);
    private final Caller bob = new Caller(2);

    @BeforeEach
    void lead() {
        engine.start();
        log.listener().leading(1, null);
    }

    // ---- memory

    /** Of a node whose heap is too small for any state. */
    private static final ReplicatedLog.Memory FULL = new ReplicatedLog.Memory(1, 0, 10);

    @Test
    void withoutMemoryForMoreElementsTheyAreRefusedAndAllElseGoesOn() {
        ann.open();
        ann.ask(register());
        log.memory = FULL;

        assertThat(ResultCodec.decode(ann.ask(register()).getResult()))
                .as("it is registered already")
                .isInstanceOf(Result.Done.class);
        Command more = new ElementCommand.Register("n", AbsolutePath.parse("/b"), 0);
        Result refused = ResultCodec.decode(ann.ask(more).getResult());
        assertThat(refused).isInstanceOfSatisfying(Result.Refused.class, why -> {
            assertThat(why.code()).isEqualTo(ErrorCode.RESOURCE_EXHAUSTED);
            assertThat(why.message()).contains("the cluster has no memory left", "the heap of here:1");
        });
        assertThat(ResultCodec.decode(ann.ask(acquire()).getResult())).isInstanceOf(Result.Granted.class);
        assertThat(ResultCodec.decode(ann.ask(new SessionCommand.Heartbeat()).getResult()))
                .isNotInstanceOf(Result.Refused.class);
        Command delete =
                new ElementCommand.Delete("n", AbsolutePath.parse("/a"), false, ElementCommand.Condition.NONE, 0);
        assertThat(ResultCodec.decode(ann.ask(delete).getResult())).isInstanceOf(Result.Deleted.class);
    }

    @Test
    void aNodeThatIsNearlyFullTakesNothingThatAddsAndStillTakesWhatFrees() {
        ann.open();
        ann.ask(acquire());
        log.memory = new ReplicatedLog.Memory(1L << 40, 0, MemoryLimit.ALL_PERCENT);

        assertThat(refusal(ann.ask(acquire()))).isEqualTo(ErrorCode.RESOURCE_EXHAUSTED);
        assertThat(ResultCodec.decode(ann.ask(new LeaseCommand.Release(1)).getResult()))
                .isInstanceOf(Result.Done.class);
    }

    @Test
    void theSmallestHeapOfTheClusterDecides() {
        ReplicatedLog.NodeLevel small = ReplicatedLog.NodeLevel.of("n2", 1).withMemory(FULL);
        log.listener().following(null);
        log.memory = new ReplicatedLog.Memory(1L << 40, 0, 10);
        log.holdsLevels = true;
        log.listener().leading(2, null);
        while (!log.askers.isEmpty()) {
            log.askers.remove().accept(List.of(small));
        }
        ann.open();

        assertThat(ResultCodec.decode(ann.ask(register()).getResult()))
                .isInstanceOfSatisfying(
                        Result.Refused.class, why -> assertThat(why.message()).contains("the heap of n2"));
        assertThat(engine.status().getStateBytesMax()).isZero();
    }

    @Test
    void aRequestThatIsOnItsWayThroughTheLogIsNotRefusedWhenItComesOnceMore() {
        ann.open();
        ann.send(register());
        log.memory = FULL;
        ann.sequence--;
        assertThat(ResultCodec.decode(ann.ask(register()).getResult())).isInstanceOf(Result.Done.class);
    }

    // ---- access control

    /** Makes ann an administrator, and bob a user without roles. Returns the audit records from then on. */
    private List<AuditRecord> controlAccess() {
        log.listener()
                .restored(
                        0,
                        new Machine()
                                .found(FeatureLevel.NEWEST)
                                .controlAccess("ann", "bob")
                                .state());
        ann.user = "ann";
        bob.user = "bob";
        ann.open();
        bob.open();
        List<AuditRecord> records = new ArrayList<>();
        engine.audit(new AuditTrail(Runnable::run, records::addAll));
        return records;
    }

    @Test
    void aDeniedSessionDoesNotMakeTheNextRecoveryLonger() {
        controlAccess();
        long before = log.storedTtlMillis;
        bob.user = "stranger";
        bob.connect();
        Request open = new Request(0, 0, 0, List.of(), "", new SessionCommand.Open(new Secret(0, 99), 3_600_000, ""));

        assertThat(refusal(bob.call(V1.Call.newBuilder().setRequest(RequestCodec.encode(open)), true)))
                .isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(log.storedTtlMillis).isEqualTo(before).isLessThan(3_600_000);
    }

    @Test
    void changesOfMembersAreAuditedThoughTheyAreNoLogEntries() {
        List<AuditRecord> records = controlAccess();
        Command remove = new AdminCommand.ChangeMembers(AdminCommand.MemberAction.REMOVE, "n3", "");

        bob.ask(remove);
        ann.ask(remove);

        assertThat(records)
                .extracting(record -> record.actor().user() + " " + record.action() + " " + record.outcome())
                .containsExactly("bob ChangeMembers PERMISSION_DENIED", "ann ChangeMembers DONE");
    }

    @Test
    void changesThatShareALogEntryAreAuditedWithTheirOwnRevisions() {
        List<AuditRecord> records = controlAccess();
        for (int i = 0; i < 5; i++) {
            ann.send(new ElementCommand.Register("n", AbsolutePath.parse("/" + i), 0));
        }
        log.commitAll();

        assertThat(records)
                .extracting(AuditRecord::revision)
                .hasSize(5)
                .doesNotHaveDuplicates()
                .endsWith(engine.state().revision());
    }

    @Test
    void onlyAnAdministratorMakesTheLeaderAskOtherNodesForTheirLevels() {
        controlAccess();
        assertThat(refusal(bob.ask(new AdminCommand.RaiseLevel(99)))).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    // ---- sessions and connections

    @Test
    void onlyWhoShowsTheSecretOfASessionMaySendInIt() {
        ann.open();
        Caller stranger = new Caller(1);
        stranger.session = ann.session;
        stranger.connect();
        assertThat(refusal(stranger.ask(register()))).isEqualTo(ErrorCode.UNAUTHENTICATED);

        assertThat(refusal(stranger.attach(new Secret(0, 77)))).isEqualTo(ErrorCode.UNAUTHENTICATED);
        assertThat(refusal(stranger.ask(register()))).isEqualTo(ErrorCode.UNAUTHENTICATED);

        assertThat(stranger.attach(ann.secret).getResult().hasAttached()).isTrue();
        assertThat(ResultCodec.decode(stranger.ask(register()).getResult())).isInstanceOf(Result.Done.class);
    }

    @Test
    void theFirstAnswersOfANewClusterProveATimeToo() {
        ann.open();
        assertThat(ann.ask(register()).getTime()).isPositive();
    }

    @Test
    void aGrantIsPushedToEveryStreamOfTheSession() {
        LeaseId waits = annHoldsAndBobWaits();
        Caller second = secondStreamOfBob();

        ann.ask(new LeaseCommand.Release(1));

        assertThat(List.of(bob, second))
                .allSatisfy(stream -> assertThat(stream.pushes())
                        .singleElement()
                        .isInstanceOfSatisfying(
                                Result.Granted.class,
                                granted -> assertThat(granted.id()).isEqualTo(waits)));
    }

    /** A client opens a second stream when its node is silent, and closes it if the first stream answers again. */
    @Test
    void aStreamStillGetsGrantsAfterANewerStreamOfItsSessionHasClosed() {
        annHoldsAndBobWaits();
        Caller second = secondStreamOfBob();
        second.disconnect();

        ann.ask(new LeaseCommand.Release(1));

        assertThat(bob.pushes()).singleElement().isInstanceOf(Result.Granted.class);
        assertThat(second.pushes()).isEmpty();
    }

    private Caller secondStreamOfBob() {
        Caller second = new Caller(2);
        second.session = bob.session;
        second.connect();
        second.attach(bob.secret);
        second.attach(bob.secret); // must not double the pushes
        second.replies.frames.clear();
        bob.replies.frames.clear();
        return second;
    }

    @Test
    void whoWaitsHereIsToldByASnapshotWhatBecameOfIt() {
        LeaseId waits = annHoldsAndBobWaits();
        bob.replies.frames.clear();
        State elsewhere = after(new Request(ann.session, 2, 2, List.of(), "main", new LeaseCommand.Release(1)));

        log.listener().restored(9, elsewhere);

        assertThat(bob.pushes())
                .singleElement()
                .isInstanceOfSatisfying(
                        Result.Granted.class,
                        granted -> assertThat(granted.id()).isEqualTo(waits));
    }

    @Test
    void whoWaitsHereAndStillWaitsInASnapshotIsToldSo() {
        annHoldsAndBobWaits();
        bob.replies.frames.clear();
        State elsewhere = after(new Request(ann.session, 2, 2, List.of(), "main", register()));

        log.listener().restored(9, elsewhere);

        assertThat(bob.pushes()).singleElement().isInstanceOf(Result.Queued.class);
    }

    /** A follower attaches a session when the leader has answered, which can be long before it has the entry. */
    @Test
    void aSnapshotFromBeforeASessionOpenedDoesNotEndTheSession() {
        ann.open();
        State before = engine.image();
        bob.open();

        log.listener().restored(9, before);

        assertThat(bob.pushes()).isEmpty();
    }

    @Test
    void aSnapshotOfANewEpochDoesNotEndASessionThatCanBeReclaimed() {
        bob.open();
        NamespaceStateMachine other = new NamespaceStateMachine();
        other.apply(new Entry(0, List.of(new Request(0, 0, 0, List.of(), "", new ClusterCommand.Epoch(5, 60_000)))));
        assertThat(other.state().mayBeReclaimed(bob.session)).isTrue();

        log.listener().restored(9, other.state());

        assertThat(bob.pushes()).isEmpty();
    }

    @Test
    void theEndOfASessionInASnapshotIsPushedOnce() {
        bob.open();
        State closed = after(new Request(bob.session, 1, 1, List.of(), "", new SessionCommand.Close()));

        log.listener().restored(9, closed);
        log.listener().restored(10, closed);

        assertThat(bob.pushes()).singleElement().isInstanceOf(Result.Refused.class);
    }

    private LeaseId annHoldsAndBobWaits() {
        ann.open();
        bob.open();
        ann.ask(acquire());
        return ((Result.Queued) ResultCodec.decode(bob.ask(acquire()).getResult())).id();
    }

    /** The state once that was carried out elsewhere. */
    private State after(Request request) {
        NamespaceStateMachine other = new NamespaceStateMachine();
        other.restore(engine.image());
        other.apply(new Entry(engine.image().timeMillis(), List.of(request)));
        return other.state();
    }

    // ---- what is under way

    @Test
    void aConnectionHasOnlySoManyCallsWithoutAnAnswer() {
        ann.open();
        for (int i = 0; i < ControlHub.IN_FLIGHT_MAX; i++) {
            ann.send(register());
        }
        assertThat(ann.answers()).isEmpty();

        assertThat(refusal(ann.ask(register(), false))).isEqualTo(ErrorCode.RATE_LIMITED);
    }

    @Test
    void whatMakesRoomIsTakenThoughAConnectionHasTooManyCallsWithoutAnAnswer() {
        ann.open();
        for (int i = 0; i <= ControlHub.IN_FLIGHT_MAX; i++) {
            ann.send(register());
        }
        ann.replies.frames.clear();

        ann.send(new SessionCommand.Heartbeat());
        ann.send(new LeaseCommand.Release(1));
        ann.send(new LeaseCommand.Cancel(1));
        ann.send(new SessionCommand.Close());

        assertThat(ann.answers()).isEmpty();
        while (!log.underWay.isEmpty()) {
            log.commitAll();
        }
        assertThat(ann.answers())
                .noneMatch(answer -> answer.getResult().hasRefused()
                        && answer.getResult().getRefused().getCode() == V1.ErrorCode.RATE_LIMITED);
        assertThat(engine.state().sessions().get(ann.session))
                .as("it was closed")
                .isNull();
    }

    @Test
    void readsThatShareAReadIndexShareAFrameOnEachConnection() {
        readTogether(10, Value.of("small"));
        assertThat(ann.answersByFrame()).containsExactly(10);
        assertThat(bob.answersByFrame()).containsExactly(10);
    }

    @Test
    void theReadsOfOneFrameShareOneReadIndex() {
        ann.open();
        while (!log.readers.isEmpty()) { // the node asks for one when it starts
            log.caughtUp();
        }
        V1.Read.Builder read = V1.Read.newBuilder().setConsistency(V1.Consistency.CONSISTENCY_LINEARIZABLE);
        QueryCodec.put(read, new Query.Get("reads", AbsolutePath.ROOT));
        V1.ControlFrame.Builder frame = V1.ControlFrame.newBuilder();
        for (int id = 101; id <= 103; id++) {
            frame.addCalls(V1.Call.newBuilder().setId(id).setRead(read));
        }

        Objects.requireNonNull(ann.node).frame(frame.build());
        log.caughtUp();

        assertThat(ann.answersByFrame()).containsExactly(3);
    }

    @Test
    void theFirstOfManyReadsDoesNotWaitForTheLast() {
        readTogether(300, Value.of("small"));
        assertThat(ann.answersByFrame()).containsExactly(128, 128, 44);
    }

    @Test
    void largeAnswersToReadsAreNotHeldBack() {
        readTogether(3, Value.of("x".repeat(40_000)));
        assertThat(ann.answersByFrame()).containsExactly(1, 1, 1);
    }

    /** Ann and Bob each read the value this many times, in turns. All these reads wait for the same read index. */
    private void readTogether(int times, Value value) {
        ann.open();
        bob.open();
        AbsolutePath path = AbsolutePath.parse("/x");
        ann.ask(new NamespaceCommand.Create("reads"));
        ann.ask(new ElementCommand.Put("reads", path, value, 0, false, Condition.NONE, 0));
        V1.Read.Builder read = V1.Read.newBuilder().setConsistency(V1.Consistency.CONSISTENCY_LINEARIZABLE);
        QueryCodec.put(read, new Query.Get("reads", path));
        ann.frame(V1.Call.newBuilder().setRead(read)); // the others gather behind this one
        for (int i = 0; i < times; i++) {
            ann.frame(V1.Call.newBuilder().setRead(read));
            bob.frame(V1.Call.newBuilder().setRead(read));
        }
        while (ann.answers().size() < 3) { // for the namespace, the value and the first read
            log.caughtUp();
        }
        ann.replies.frames.clear();
        log.caughtUp();
    }

    // ---- a follower

    @Test
    void aFollowerPassesOnTheAnswerOfTheLeaderWithItsTimeUnchanged() {
        ann.open();
        log.listener().following("leader:1");
        ann.send(register());

        leader.answer(new Result.Done(new Revision(9)), 123_456);

        assertThat(ann.answers()).singleElement().satisfies(answer -> {
            assertThat(answer.getTime()).isEqualTo(123_456);
            assertThat(answer.getNotProposed()).isFalse();
            assertThat(ResultCodec.decode(answer.getResult())).isInstanceOf(Result.Done.class);
        });
    }

    @Test
    void anAnswerOfTheLeaderThatCannotBeReadLeavesTheOutcomeUnknown() {
        ann.open();
        log.listener().following("leader:1");
        ann.send(register());

        leader.answer(V1.Result.getDefaultInstance(), 123_456);

        assertThat(ann.answers()).singleElement().satisfies(answer -> {
            assertThat(refusal(answer)).isEqualTo(ErrorCode.UNAVAILABLE);
            assertThat(answer.getNotProposed()).isFalse();
            assertThat(answer.getTime()).isZero();
        });
    }

    @Test
    void aSessionThatWasOpenedThroughAFollowerIsUsableAtOnce() {
        log.listener().following("leader:1");
        ann.connect();
        ann.frame(V1.Call.newBuilder()
                .setRequest(RequestCodec.encode(
                        new Request(0, 0, 0, List.of(), "", new SessionCommand.Open(ann.secret, 10_000, "")))));
        ann.session = machineRevision() + 1;
        leader.answer(new Result.Opened(ann.session, 20_000), 10_000);
        ann.replies.frames.clear();

        ann.send(register());
        assertThat(ann.answers())
                .as("the follower waits until it knows the session")
                .isEmpty();

        log.apply(EntryCodec.encode(
                10_000,
                List.of(RequestCodec.encode(
                        new Request(0, 0, 0, List.of(), "", new SessionCommand.Open(ann.secret, 10_000, ""))))));
        leader.answer(new Result.Done(new Revision(9)), 123_456);
        assertThat(ann.answers())
                .singleElement()
                .satisfies(answer ->
                        assertThat(ResultCodec.decode(answer.getResult())).isInstanceOf(Result.Done.class));
    }

    private long machineRevision() {
        return engine.state().revision();
    }

    // ---- what clients leave out by mistake

    @Test
    void aSessionWithoutASecretIsRefusedForAllWhoForgetItWouldShareIt() {
        ann.connect();
        V1.Answer answer = ann.call(
                V1.Call.newBuilder()
                        .setRequest(V1.Request.newBuilder()
                                .setOpenSession(V1.OpenSession.newBuilder().setTtl(10_000))
                                .build()
                                .toByteString()),
                true);
        assertThat(refusal(answer)).isEqualTo(ErrorCode.INVALID_ARGUMENT);
        assertThat(answer.getNotProposed()).isTrue();
    }

    @Test
    void aConditionOfZerosIsRefusedAndNothingIsOverwritten() {
        ann.open();
        // Java leaves a 0 out, but other libraries, such as that of Node.js, write it.
        V1.Condition ifVersionZero = V1.Condition.newBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                V1.Condition.IF_VERSION_FIELD_NUMBER,
                                UnknownFieldSet.Field.newBuilder().addVarint(0).build())
                        .build())
                .build();
        List<V1.Request> requests = new ArrayList<>(changesWith(ifVersionZero));
        requests.addAll(changesWith(V1.Condition.getDefaultInstance()));
        for (V1.Request request : requests) {
            V1.Answer answer = ann.call(V1.Call.newBuilder().setRequest(request.toByteString()), true);
            assertThat(refusal(answer)).isEqualTo(ErrorCode.INVALID_ARGUMENT);
            assertThat(answer.getResult().getRefused().getMessage()).contains("if_version 0 checks nothing");
            assertThat(answer.getNotProposed()).isTrue();
        }
    }

    /** A put and a delete with this condition: alone, and in each branch of a transaction. */
    private List<V1.Request> changesWith(V1.Condition condition) {
        V1.Put put = V1.Put.newBuilder().setPath("/a").setCondition(condition).build();
        V1.Delete delete =
                V1.Delete.newBuilder().setPath("/a").setCondition(condition).build();
        V1.Transact transact = V1.Transact.newBuilder().setNamespace("n").build();
        V1.Request.Builder request = V1.Request.newBuilder().setSession(ann.session);
        return List.of(
                request.setSequence(100)
                        .setPut(put.toBuilder().setNamespace("n"))
                        .build(),
                request.setSequence(101)
                        .setDelete(delete.toBuilder().setNamespace("n"))
                        .build(),
                request.setSequence(102)
                        .setTransact(transact.toBuilder()
                                .addThen(V1.Operation.newBuilder().setPut(put)))
                        .build(),
                request.setSequence(103)
                        .setTransact(transact.toBuilder()
                                .addOtherwise(V1.Operation.newBuilder().setDelete(delete)))
                        .build());
    }

    // ---- who takes part

    private static ErrorCode refusal(V1.Answer answer) {
        return ((Result.Refused) ResultCodec.decode(answer.getResult())).code();
    }

    private static Command register() {
        return new ElementCommand.Register("n", AbsolutePath.parse("/a"), 0);
    }

    private static Command acquire() {
        return new LeaseCommand.Acquire("n", List.of(Target.element("/l")), 0, 60_000, "");
    }

    /** A client. */
    private final class Caller {
        final Secret secret;
        FakeStream<V1.ControlReply> replies = new FakeStream<>();
        private @Nullable FrameListener<V1.ControlFrame> node;
        long session;
        String user = "";
        private long sequence;
        private long lastCall;

        Caller(long secret) {
            this.secret = new Secret(0, secret);
        }

        void connect() {
            node = user.isEmpty() ? engine.control(replies) : engine.control(replies, ofUser(user));
            Objects.requireNonNull(node)
                    .frame(V1.ControlFrame.newBuilder()
                            .setHello(V1.Hello.getDefaultInstance())
                            .build());
        }

        void disconnect() {
            Objects.requireNonNull(node).closed(StreamFailure.CLOSED);
        }

        void open() {
            connect();
            V1.Answer opened = call(
                    V1.Call.newBuilder()
                            .setRequest(RequestCodec.encode(
                                    new Request(0, 0, 0, List.of(), "", new SessionCommand.Open(secret, 10_000, "")))),
                    true);
            session = opened.getResult().getOpened().getSession();
            replies.frames.clear();
        }

        V1.Answer attach(Secret shown) {
            return call(
                    V1.Call.newBuilder()
                            .setAttach(
                                    V1.Attach.newBuilder().setSession(session).setSecret(CommonCodec.encode(shown))),
                    true);
        }

        /** Sends a command and has it carried out. */
        V1.Answer ask(Command command) {
            return ask(command, true);
        }

        V1.Answer ask(Command command, boolean commit) {
            return call(V1.Call.newBuilder().setRequest(encoded(command)), commit);
        }

        /** Sends a command. */
        void send(Command command) {
            frame(V1.Call.newBuilder().setRequest(encoded(command)));
        }

        private ByteString encoded(Command command) {
            long number = command instanceof SessionCommand.Heartbeat ? 0 : ++sequence;
            return RequestCodec.encode(new Request(session, number, 1, List.of(), "main", command));
        }

        private V1.Answer call(V1.Call.Builder call, boolean commit) {
            long id = frame(call);
            if (commit) {
                log.commitAll();
            }
            return answers().stream()
                    .filter(answer -> answer.getId() == id)
                    .findFirst()
                    .orElseThrow();
        }

        private long frame(V1.Call.Builder call) {
            Objects.requireNonNull(node)
                    .frame(V1.ControlFrame.newBuilder()
                            .addCalls(call.setId(++lastCall))
                            .build());
            return lastCall;
        }

        List<V1.Answer> answers() {
            return replies.frames.stream()
                    .flatMap(frame -> frame.getAnswersList().stream())
                    .toList();
        }

        List<Integer> answersByFrame() {
            return replies.frames.stream().map(V1.ControlReply::getAnswersCount).toList();
        }

        List<Result> pushes() {
            return replies.frames.stream()
                    .flatMap(frame -> frame.getPushesList().stream())
                    .map(push -> ResultCodec.decode(push.getResult()))
                    .toList();
        }
    }

    /** The leader, if it is another node. */
    private static final class Peer implements Wire {
        private final List<V1.Call> calls = new ArrayList<>();
        private @Nullable FrameListener<V1.ControlReply> listener;

        void answer(Result result, long timeMillis) {
            answer(ResultCodec.encode(result), timeMillis);
        }

        /** Answers the request that came last. */
        void answer(V1.Result result, long timeMillis) {
            Objects.requireNonNull(listener)
                    .frame(V1.ControlReply.newBuilder()
                            .addAnswers(V1.Answer.newBuilder()
                                    .setId(calls.get(calls.size() - 1).getId())
                                    .setResult(result)
                                    .setTime(timeMillis))
                            .build());
        }

        @Override
        public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> told) {
            listener = told;
            FakeStream<V1.ControlFrame> stream = new FakeStream<>();
            stream.onSend = frame -> calls.addAll(frame.getCallsList());
            return stream;
        }

        @Override
        public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> told) {
            throw new AssertionError("nodes watch nothing");
        }

        @Override
        public CompletableFuture<V1.StatusReply> status(String endpoint) {
            throw new AssertionError("nobody is asked");
        }

        @Override
        public void close() {
            FrameListener<V1.ControlReply> told = listener;
            if (told != null) {
                told.closed(StreamFailure.CLOSED);
            }
        }
    }
}
