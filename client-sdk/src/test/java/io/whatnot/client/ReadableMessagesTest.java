package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Whatever goes wrong, users read one line in their own words. */
public final class ReadableMessagesTest {
    /** Text of protobuf messages and of records, gRPC's words, and times that nobody can read. */
    private static final String FOREIGN =
            "(?i)[{}]|\\w\\[\\w+=|io exception|grpc|http/?2|goaway|deadline_exceeded|calloptions"
                    + "|method not found|whatnot\\.v1|exception:|null|\\d{5,} ?ms";

    private final FakeCluster cluster = new FakeCluster("a:1", "b:2");

    /** Fails unless a message is one line without words of the libraries that this one uses. */
    public static void assertReadable(String message) {
        assertThat(message).isNotBlank().hasLineCount(1).doesNotContainPattern(FOREIGN);
    }

    private static Map<String, Function<Namespace, CompletableFuture<?>>> requests() {
        Map<String, Function<Namespace, CompletableFuture<?>>> requests = new LinkedHashMap<>();
        requests.put("get /a in shop", ns -> ns.getAsync("/a", Consistency.LINEARIZABLE));
        requests.put("put /a in shop", ns -> ns.putAsync("/a", Value.of("1"), Put.with()));
        requests.put("delete /a in shop", ns -> ns.deleteAsync("/a", Put.with()));
        requests.put("register /a in shop", ns -> ns.registerAsync("/a", Put.with()));
        requests.put("touch /a in shop", ns -> ns.touchAsync("/a"));
        requests.put(
                "lock /a/** in shop",
                ns -> ns.lease("/a").prefix().waitTimeout(Duration.ZERO).acquireAsync());
        requests.put(
                "claim 2 slots at /a in shop",
                ns -> ns.pool("/a").claim(2).waitTimeout(Duration.ZERO).acquireAsync());
        return requests;
    }

    private static Map<String, Consumer<FakeNode>> waysToFail() {
        Map<String, Consumer<FakeNode>> ways = new LinkedHashMap<>();
        ways.put("a node that refuses connections", FakeNode::cannotBeReached);
        ways.put("a node that is not there", FakeNode::isNowhere);
        ways.put("a node that goes silent", FakeNode::goSilent);
        ways.put("a node of another cluster", FakeNode::refusesClients);
        ways.put("a name that is no endpoint", FakeNode::isNoEndpoint);
        ways.put("no leader", node -> node.every(FakeCall.anything(), FakeNode.noLeader()));
        ways.put("answers that get lost", node -> node.every(FakeCall.anything(), FakeCall.answerLost()));
        ways.put(
                "answers of the wrong kind",
                node -> node.every(FakeCall.anything(), call -> call.answer(new Result.Deleted(new Revision(1), 1))));
        return ways;
    }

    @Test
    void everyFailureIsToldInOneLineThatNamesNoLibrary() {
        waysToFail().forEach((way, fail) -> {
            FakeCluster failing = new FakeCluster("a:1", "b:2");
            Namespace ns = failing.client().namespace("shop");
            failing.nodes().forEach(fail);
            requests().forEach((words, request) -> {
                CompletableFuture<?> asked = request.apply(ns);
                failing.clock.passMillis(11_000);
                assertThat(asked).as("%s, with %s", words, way).isCompletedExceptionally();
                assertReadable(String.valueOf(UnknownOutcomeTest.failure(asked).getMessage()));
            });
        });
    }

    @Test
    void aRequestWithoutAnAnswerIsNamedInTheWordsOfItsUser() {
        Namespace ns = cluster.client().namespace("shop");
        cluster.nodes().forEach(FakeNode::cannotBeReached);
        requests().forEach((words, request) -> {
            CompletableFuture<?> asked = request.apply(ns);
            cluster.clock.passMillis(5_100);
            assertThat(UnknownOutcomeTest.failure(asked)).hasMessageContaining("could not " + words);
        });
    }

    @Test
    void aLockThatWasNotGrantedInTimeSaysHowLongTheRequestWaited() {
        cluster.client().namespace("shop").lease("/a").acquireAsync().join();
        CompletableFuture<?> second = cluster.client()
                .namespace("shop")
                .lease("/a")
                .waitTimeout(Duration.ofMinutes(90))
                .acquireAsync();
        cluster.clock.pass(Duration.ofMinutes(91));
        WhatnotException failure = UnknownOutcomeTest.failure(second);
        assertThat(failure.code()).isEqualTo(ErrorCode.LOCK_TIMEOUT);
        assertThat(failure.explanation()).isEqualTo("could not lock /a in shop within 1 h 30 min: ann (1) holds /a");
    }

    @Test
    void whoWaitsForALockWhileTheClientIsClosedIsToldThatAndNotThatTheSessionExpired() {
        cluster.client().namespace("shop").lease("/a").acquireAsync().join();
        NamespaceManager client = cluster.client();
        CompletableFuture<?> waits = client.namespace("shop").lease("/a").acquireAsync();
        client.close();
        WhatnotException failure = UnknownOutcomeTest.failure(waits);
        assertThat(failure.code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(failure.explanation()).isEqualTo("this client is closed");
    }

    @Test
    void anOldFailureIsNotToldAsTheReasonForANewOne() {
        Namespace ns = cluster.client().namespace("shop");
        cluster.node("a:1").cannotBeReached();
        cluster.await(ns.putAsync("/a", Value.of("1"), Put.with()));
        cluster.node("a:1").comesBack();
        cluster.nodes().forEach(node -> node.every(FakeCall.aRead(), FakeCall.requestLost()));
        CompletableFuture<?> get = ns.getAsync("/a", Consistency.LINEARIZABLE);
        cluster.clock.passMillis(5_100);
        assertThat(UnknownOutcomeTest.failure(get))
                .hasMessageContaining("does not answer")
                .hasMessageNotContaining("nobody is there");
    }
}
