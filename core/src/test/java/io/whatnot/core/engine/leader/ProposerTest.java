package io.whatnot.core.engine.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.Sinks;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.base.ReplicatedLog.MemberChange;
import io.whatnot.core.engine.base.ReplicatedLog.MemberOutcome;
import io.whatnot.core.engine.base.ReplicatedLog.NodeLevel;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.state.queries.WorkEstimate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ProposerTest {
    private static final long SENDER = 7;

    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final ClusterClock clock = new ClusterClock(scheduler, 500, () -> false);
    private final ScriptedLog log = new ScriptedLog();
    private Proposer proposer = new Proposer(1, log, clock, scheduler, request -> 0);
    private final Sinks sinks = new Sinks();

    private void lead(long term) {
        clock.start(1_000);
        proposer = new Proposer(term, log, clock, scheduler, request -> 0);
    }

    /** A request of a session; its bytes are a text, by which it is recognized in the log. */
    private static DecodedRequest request(long session, String text) {
        return new DecodedRequest(
                ByteString.copyFromUtf8(text),
                new Request(session, 1, 1, List.of(), "", new NamespaceCommand.Create("shop")));
    }

    private void submit(String text) {
        proposer.submit(request(SENDER, text), false, sinks.sink());
    }

    private void makeRoom(String text) {
        proposer.submit(request(SENDER, text), true, sinks.sink());
    }

    /** The oldest entry under way is applied after a while; each of its requests is answered with the entry's time as revision. */
    private void apply() {
        applyAfter(Proposer.SLOW_MILLIS);
    }

    private void applyAfter(long millis) {
        scheduler.stall(millis);
        ScriptedLog.Appended next = log.underWay.remove();
        List<Result> results = next.texts().stream()
                .<Result>map(text -> new Result.Done(new Revision(next.timeMillis())))
                .toList();
        ((Proposer.Batch) next.context()).applied(results, next.timeMillis());
    }

    /** So many entries are under way, so that what comes next has to wait. */
    private void occupy() {
        for (int i = 0; i < Proposer.ENTRIES_MAX; i++) {
            submit("busy");
            scheduler.stall(Proposer.SLOW_MILLIS);
        }
        assertThat(log.underWay).hasSize(Proposer.ENTRIES_MAX);
    }

    @Test
    void whenNothingIsUnderWayARequestGoesAtOnceAndAlone() {
        lead(3);
        submit("a");
        assertThat(log.underWay).singleElement().satisfies(entry -> {
            assertThat(entry.term()).isEqualTo(3);
            assertThat(entry.texts()).containsExactly("a");
        });
    }

    @Test
    void anEntryTakesFewRequestsThatAreMuchWork() {
        clock.start(1_000);
        proposer = new Proposer(1, log, clock, scheduler, request -> WorkEstimate.ENTRY_MAX / 2);
        occupy();
        List.of("a", "b", "c").forEach(this::submit);

        apply();

        assertThat(List.copyOf(log.underWay).get(1).texts()).containsExactly("a", "b");
    }

    @Test
    void aLongCloseDoesNotGoBeforeAHeartbeat() {
        clock.start(1_000);
        proposer =
                new Proposer(1, log, clock, scheduler, request -> request.session() == 1 ? WorkEstimate.ENTRY_MAX : 0);
        occupy();
        Request close = new Request(1, 1, 1, List.of(), "", new SessionCommand.Close());
        proposer.submit(new DecodedRequest(ByteString.copyFromUtf8("close"), close), true, sinks.sink());
        makeRoom("heartbeat");

        apply();

        assertThat(List.copyOf(log.underWay).get(1).texts()).containsExactly("heartbeat", "close");
    }

    /** A node that is the only voter leads a moment before its log takes entries. */
    @Test
    void theNextEntryCarriesAFoundingThatHasFailed() {
        lead(1);
        proposer.found(7);
        log.failAll();
        assertThat(log.underWay).isEmpty();

        submit("a");

        assertThat(((Proposer.Batch) log.underWay.remove().context()).entry().foundingLevel())
                .isEqualTo(7);
    }

    @Test
    void whatArrivesWhileEntriesAreUnderWayGoesTogether() {
        lead(1);
        occupy();
        submit("a");
        submit("b");
        submit("c");
        assertThat(log.underWay).hasSize(Proposer.ENTRIES_MAX);
        assertThat(proposer.waiting()).isEqualTo(3);

        apply();

        assertThat(log.underWay).hasSize(Proposer.ENTRIES_MAX);
        assertThat(log.underWay.getLast().texts()).containsExactly("a", "b", "c");
        assertThat(proposer.waiting()).isZero();
    }

    @Test
    void requestsWaitForAFastEntryAndShareTheNextOne() {
        lead(1);
        submit("a");
        submit("b");
        submit("c");
        assertThat(log.all).hasSize(1);

        ((Proposer.Batch) log.underWay.remove().context()).applied(List.of(new Result.Done(new Revision(1))), 1_000);

        assertThat(log.underWay.element().texts()).containsExactly("b", "c");
    }

    /** Request "b" waits for the client of "a", which has just got its answer. */
    private void linger() {
        log.network = true;
        lead(1);
        submit("a");
        submit("b");
        applyAfter(Linger.WAIT_MILLIS_MIN);
        assertThat(log.underWay).isEmpty();
    }

    @Test
    void clientsThatWouldTakeTurnsShareAnEntry() {
        linger();
        submit("a again");
        assertThat(log.underWay.element().texts()).containsExactly("b", "a again");
    }

    @Test
    void aPriorityRequestGoesFirstInAnEntryThatWaited() {
        linger();
        makeRoom("release");
        assertThat(log.underWay.element().texts()).containsExactly("release", "b");
    }

    @Test
    void theTimeOfAnEntryThatWaitedIsReadAfterItsLastRequestCame() {
        linger();
        scheduler.pass(1);
        long arrival = clock.now();
        submit("a again");
        assertThat(log.underWay.element().timeMillis()).isEqualTo(arrival);
    }

    @Test
    void aRequestWaitsOnlyAMomentForAClientThatSendsNoMore() {
        linger();
        scheduler.pass(Linger.WAIT_MILLIS_MIN);
        assertThat(log.underWay.element().texts()).containsExactly("b");
    }

    @Test
    void aRequestThatWaitsForOtherClientsIsRefusedWhenLeadershipEnds() {
        linger();
        proposer.stop();
        assertThat(Sinks.code(sinks.answers.get(1))).isEqualTo(ErrorCode.UNAVAILABLE);
        scheduler.pass(Linger.WAIT_MILLIS_MAX);
        assertThat(log.underWay).isEmpty();
    }

    @Test
    void aRequestDoesNotWaitForAnEntryThatIsAlreadySlow() {
        lead(1);
        submit("a");
        scheduler.stall(Proposer.SLOW_MILLIS);
        submit("b");
        assertThat(log.underWay).hasSize(2);
    }

    @Test
    void aFullEntryDoesNotWaitForTheEntryBeforeIt() {
        lead(1);
        for (int i = 0; i <= Proposer.REQUESTS_MAX; i++) {
            submit("r" + i);
        }
        assertThat(log.underWay).extracting(entry -> entry.texts().size()).containsExactly(1, Proposer.REQUESTS_MAX);
    }

    @Test
    void requestsThatComeTogetherShareAnEntry() {
        lead(1);
        proposer.gather(() -> {
            submit("a");
            submit("b");
            assertThat(log.underWay).as("nothing goes before the last has come").isEmpty();
            submit("c");
        });
        assertThat(log.underWay)
                .singleElement()
                .satisfies(entry -> assertThat(entry.texts()).containsExactly("a", "b", "c"));
    }

    @Test
    void requestsThatCameBeforeAFailureAreAppendedAllTheSame() {
        lead(1);
        assertThatThrownBy(() -> proposer.gather(() -> {
                    submit("a");
                    throw new IllegalStateException("the next request can't be handled");
                }))
                .isInstanceOf(IllegalStateException.class);
        assertThat(log.underWay)
                .singleElement()
                .satisfies(entry -> assertThat(entry.texts()).containsExactly("a"));
        submit("b");
        apply();
        assertThat(log.all).hasSize(2);
    }

    @Test
    void theLeaderAppliesTheRequestsThatItHasDecodedAlready() {
        lead(1);
        scheduler.stall(7);
        submit("a");
        Entry entry = ((Proposer.Batch) log.underWay.element().context()).entry();
        assertThat(entry)
                .isEqualTo(new Entry(1_007, List.of(request(SENDER, "a").request())));
    }

    @Test
    void anEntryHasSoManyRequestsAtMost() {
        lead(1);
        occupy();
        for (int i = 0; i < Proposer.REQUESTS_MAX + 10; i++) {
            submit("r" + i);
        }
        apply();
        apply();
        assertThat(log.all.get(Proposer.ENTRIES_MAX).texts()).hasSize(Proposer.REQUESTS_MAX);
        assertThat(log.all.get(Proposer.ENTRIES_MAX + 1).texts()).hasSize(10);
    }

    @Test
    void anEntryEndsWithTheRequestThatMakesItLargeEnough() {
        lead(1);
        occupy();
        String half = "x".repeat(Proposer.BYTES_MAX / 2);
        for (int i = 0; i < 3; i++) {
            submit(half);
        }
        apply();
        assertThat(log.underWay.getLast().texts()).containsExactly(half, half);
    }

    @Test
    void whatMakesRoomGoesFirst() {
        lead(1);
        occupy();
        submit("put 1");
        makeRoom("release");
        submit("put 2");
        makeRoom("heartbeat");
        apply();
        assertThat(log.underWay.getLast().texts()).containsExactly("release", "heartbeat", "put 1", "put 2");
    }

    @Test
    void whoSendsMuchDoesNotHoldUpOthersAndWhatEachSendsStaysInOrder() {
        lead(1);
        occupy();
        for (int i = 0; i < 1_000; i++) {
            submit("storm " + i);
        }
        for (String text : List.of("calm 0", "calm 1")) {
            proposer.submit(request(SENDER + 1, text), false, sinks.sink());
        }
        apply();
        assertThat(log.underWay.getLast().texts()).startsWith("storm 0", "calm 0", "storm 1", "calm 1", "storm 2");
    }

    @Test
    void theTimeOfAnEntryIsReadAfterItsRequestsCame() {
        lead(1);
        occupy();
        scheduler.stall(20);
        submit("a");
        scheduler.stall(30);
        apply();
        assertThat(log.underWay.getLast().timeMillis()).isEqualTo(1_050 + 3 * Proposer.SLOW_MILLIS);
    }

    @Test
    void anAnswerBearsTheTimeOfItsEntry() {
        lead(1);
        scheduler.stall(7);
        submit("a");
        apply();
        assertThat(sinks.only()).isEqualTo(new Answer(new Result.Done(new Revision(1_007)), 1_007, false));
    }

    @Test
    void tooManyThatWaitAreToldToTryLater() {
        lead(1);
        occupy();
        for (int i = 0; i < Proposer.WAITING_MAX; i++) {
            submit("r");
        }
        assertThat(sinks.answers).isEmpty();
        submit("one too many");

        Answer refusal = sinks.only();
        assertThat(Sinks.code(refusal)).isEqualTo(ErrorCode.RATE_LIMITED);
        assertThat(Sinks.refused(refusal).detail())
                .isInstanceOfSatisfying(
                        Result.Detail.RetryAfter.class,
                        later -> assertThat(later.millis()).isPositive());
        assertThat(refusal.notProposed()).isTrue();

        makeRoom("release");
        assertThat(sinks.answers).as("what makes room is never refused").hasSize(1);
        assertThat(proposer.waiting()).isEqualTo(Proposer.WAITING_MAX + 1);
    }

    @Test
    void tooManyBytesThatWaitAreToldToTryLater() {
        lead(1);
        occupy();
        String mebibyte = "x".repeat(1 << 20);
        int fit = (int) ((Proposer.WAITING_BYTES_MAX + mebibyte.length() - 1) / mebibyte.length());
        for (int i = 0; i < fit; i++) {
            submit(mebibyte);
        }
        assertThat(sinks.answers).isEmpty();
        submit("one too many");
        assertThat(Sinks.code(sinks.only())).isEqualTo(ErrorCode.RATE_LIMITED);

        apply();
        assertThat(proposer.waiting()).isEqualTo(fit - 1);
        submit("fits again");
        assertThat(sinks.answers)
                .as("refused one, and answered one that was under way")
                .hasSize(2);
    }

    @Test
    void aFullLogTakesNothingButWhatMakesRoom() {
        lead(1);
        log.hasRoom = false;
        submit("put");
        assertThat(Sinks.code(sinks.only())).isEqualTo(ErrorCode.RATE_LIMITED);
        apply();
        makeRoom("close");
        assertThat(log.underWay)
                .singleElement()
                .satisfies(entry -> assertThat(entry.texts()).containsExactly("close"));
    }

    @Test
    void aFullLogGetsAnEmptyEntryAfterWhichItCanBeShortened() {
        lead(1);
        log.hasRoom = false;
        submit("put");
        submit("another");
        assertThat(log.underWay)
                .singleElement()
                .satisfies(entry -> assertThat(entry.texts()).isEmpty());
        apply();
        submit("again");
        assertThat(log.underWay).hasSize(1);
    }

    @Test
    void whenLeadershipEndsAllThatWaitsIsAnsweredAsNeverProposed() {
        lead(1);
        occupy();
        submit("a");
        makeRoom("b");
        proposer.stop();
        assertThat(sinks.answers).hasSize(2).allSatisfy(answer -> {
            assertThat(Sinks.code(answer)).isEqualTo(ErrorCode.UNAVAILABLE);
            assertThat(answer.notProposed()).isTrue();
        });
        assertThat(proposer.waiting()).isZero();
    }

    @Test
    void whatComesWhereNobodyLeadsIsAnsweredAsNeverProposed() {
        proposer.stop();
        submit("a");
        assertThat(Sinks.code(sinks.only())).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(sinks.only().notProposed()).isTrue();
        assertThat(log.all).isEmpty();
    }

    @Test
    void ofAnEntryThatFailedNobodyKnowsWhatBecame() {
        lead(1);
        submit("a");
        log.failAll();
        assertThat(Sinks.code(sinks.only())).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(sinks.only().notProposed()).isFalse();
        assertThat(sinks.only().timeMillis()).isZero();
    }

    @Test
    void entriesThatFailedLeaveRoomForOthers() {
        lead(1);
        occupy();
        submit("a");
        assertThat(log.all).hasSize(Proposer.ENTRIES_MAX);
        log.failAll();
        assertThat(log.underWay)
                .singleElement()
                .satisfies(entry -> assertThat(entry.texts()).containsExactly("a"));
    }

    @Test
    void aTickIsAnEmptyEntryAndGoesWithOthersWhenThereAreAny() {
        lead(1);
        proposer.tick();
        assertThat(log.underWay)
                .singleElement()
                .satisfies(entry -> assertThat(entry.texts()).isEmpty());
        apply();
        occupy();
        proposer.tick();
        submit("a");
        apply();
        assertThat(log.underWay.getLast().texts()).containsExactly("a");
        apply();
        assertThat(log.underWay).as("the tick went with the request").hasSize(Proposer.ENTRIES_MAX - 1);
    }

    @Test
    void aTickWhereNobodyLeadsIsForgotten() {
        proposer.stop();
        proposer.tick();
        lead(1);
        submit("a");
        apply();
        assertThat(log.all).hasSize(1);
    }

    @Test
    void ofManyThreadsEachRequestIsAnsweredOnce() throws Exception {
        int threads = 4;
        int each = 5_000;
        clock.start(1_000);
        AtomicInteger applied = new AtomicInteger();
        List<String> order = Collections.synchronizedList(new ArrayList<>());
        // A log that applies on another thread, with some delay.
        List<ScriptedLog.Appended> queue = new ArrayList<>();
        ReplicatedLog slow = new ReplicatedLogAdapter() {
            @Override
            public void append(long term, byte[] entry, Context context) {
                synchronized (queue) {
                    queue.add(new ScriptedLog.Appended(term, ByteString.copyFrom(entry), context));
                    queue.notifyAll();
                }
            }
        };
        Proposer concurrent = new Proposer(1, slow, clock, scheduler, request -> 0);
        Thread applier = new Thread(() -> {
            while (applied.get() < threads * each) {
                ScriptedLog.Appended next;
                synchronized (queue) {
                    while (queue.isEmpty()) {
                        try {
                            queue.wait();
                        } catch (InterruptedException e) {
                            return;
                        }
                    }
                    next = queue.remove(0);
                }
                order.addAll(next.texts());
                applied.addAndGet(next.texts().size());
                List<Result> results = next.texts().stream()
                        .<Result>map(text -> new Result.Done(Revision.NONE))
                        .toList();
                ((Proposer.Batch) next.context()).applied(results, 1);
            }
        });
        applier.setDaemon(true);
        applier.start();
        CountDownLatch answered = new CountDownLatch(threads * each);
        for (int t = 0; t < threads; t++) {
            int thread = t;
            new Thread(() -> {
                        for (int i = 0; i < each; i++) {
                            concurrent.submit(request(SENDER, thread + "." + i), false, answer -> answered.countDown());
                        }
                    })
                    .start();
        }
        assertThat(answered.await(30, TimeUnit.SECONDS)).isTrue();
        applier.join(5_000);
        assertThat(order).hasSize(threads * each).doesNotHaveDuplicates();
        for (int t = 0; t < threads; t++) {
            String prefix = t + ".";
            List<String> own =
                    order.stream().filter(text -> text.startsWith(prefix)).toList();
            for (int i = 0; i < each; i++) {
                assertThat(own.get(i))
                        .as("a thread's requests keep their order")
                        .isEqualTo(prefix + i);
            }
        }
    }

    /** A log of which only one method matters. */
    private abstract static class ReplicatedLogAdapter implements ReplicatedLog {
        @Override
        public void start(Listener listener) {}

        @Override
        public void readIndex(ReadIndexCallback callback) {
            callback.failed("not here");
        }

        @Override
        public long storedTtlMillis() {
            return 0;
        }

        @Override
        public void lowerStoredTtl(long millis, Runnable then) {
            then.run();
        }

        @Override
        public void raiseStoredTtl(long millis, Runnable then) {
            then.run();
        }

        @Override
        public boolean hasRoom() {
            return true;
        }

        @Override
        public void changeMembers(MemberChange change, Consumer<MemberOutcome> told) {
            told.accept(new MemberOutcome(MemberOutcome.Kind.WRONG, "the members are always the same here"));
        }

        @Override
        public void askLevels(Consumer<List<NodeLevel>> told) {
            told.accept(List.of());
        }

        @Override
        public void close() {}
    }
}
