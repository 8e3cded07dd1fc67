package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Leadership.Candidacy;
import io.whatnot.client.Leadership.Participant;
import io.whatnot.client.SubtreeCache.Contents;
import io.whatnot.client.SubtreeCache.Versioned;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What services use that extend each other's resources. */
@Timeout(120)
final class ControllerTest {
    private final SharedEngine engine = new SharedEngine();
    private final NamespaceManager whatnot = engine.client();
    private final Namespace ann = whatnot.namespace("plane");
    private final Namespace bob = engine.client().namespace("plane");

    @AfterEach
    void close() {
        engine.close();
    }

    private static void failsWith(ErrorCode code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        WhatnotException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void noWriteThatRequiresItsParentCreatesIt() throws Exception {
        Put how = Put.with().ifParentExists();

        failsWith(ErrorCode.NO_SUCH_ELEMENT, () -> ann.put("/app/status", Value.of("up"), how));
        failsWith(ErrorCode.NO_SUCH_ELEMENT, () -> ann.registerUnique("/app", Value.NONE, how));
        failsWith(
                ErrorCode.NO_SUCH_ELEMENT,
                () -> ann.transact()
                        .then(Op.put("/app/status", Value.NONE, how))
                        .commit());
        failsWith(ErrorCode.NO_SUCH_ELEMENT, () -> ann.keep("/app/status", Value.NONE, how));
        failsWith(
                ErrorCode.NO_SUCH_ELEMENT, () -> ann.counter("/app/starts", how).incrementAndGet());
        failsWith(ErrorCode.NO_SUCH_ELEMENT, () -> ann.pool("/app/slots").create(2, PoolOption.IF_PARENT_EXISTS));

        assertThat(ann.exists("/app")).isFalse();
        assertThatThrownBy(how::temporaryParents).hasMessageContaining("contradict");
        assertThatThrownBy(() -> ann.keep("/x", Value.NONE, Put.with().ifAbsent()))
                .hasMessageContaining("takes only");
    }

    @Test
    void aKeptElementComesBackUntilItsParentIsDeleted() throws Exception {
        bob.put("/app", Value.of("spec"));
        KeptElement status = ann.keep("/app/status", Value.of("up"), Put.with().ifParentExists());

        bob.delete("/app/status");
        await().until(() -> bob.exists("/app/status"));
        assertThat(status.ended()).isNotDone();

        bob.deleteTree("/app");
        status.ended().get();
        status.closeAsync().get();
        assertThat(bob.exists("/app")).isFalse();
        assertThat(whatnot.health().problem()).isEmpty();
    }

    @Test
    void theTemporaryParentOfKeptElementsEndsWithTheLast() throws Exception {
        KeptElement first = ann.keep("/instances/a", Value.NONE, Put.with().temporaryParents());
        KeptElement second = bob.keep("/instances/b", Value.NONE, Put.with().temporaryParents());

        first.closeAsync().get();
        assertThat(ann.exists("/instances")).isTrue();
        second.closeAsync().get();
        assertThat(ann.exists("/instances")).isFalse();
    }

    @Test
    void concurrentAdditionsEachGetAnotherSum() throws Exception {
        List<CompletableFuture<Long>> sums = IntStream.range(0, 500)
                .mapToObj(i -> (i % 2 == 0 ? ann : bob).counter("/n").addAndGetAsync(2))
                .toList();

        assertThat(sums.stream().map(CompletableFuture::join).sorted())
                .isEqualTo(
                        LongStream.rangeClosed(1, 500).map(i -> 2 * i).boxed().toList());
        assertThat(bob.counter("/n").addAndGet(-1_001)).isEqualTo(-1);
        assertThat(ann.get("/n").orElseThrow().value()).isEqualTo(Value.of("-1"));
        assertThat(ann.counter("/missing").get()).isZero();
    }

    @Test
    void aCounterRefusesOtherValuesAndOverflowAndObeysLocks() throws Exception {
        ann.put("/text", Value.of("seven"));
        ann.put("/large", Value.of(Long.MAX_VALUE + "\n"));

        failsWith(ErrorCode.INVALID_ARGUMENT, () -> ann.counter("/text").get());
        failsWith(ErrorCode.INVALID_ARGUMENT, () -> ann.counter("/text").incrementAndGet());
        failsWith(ErrorCode.INVALID_ARGUMENT, () -> ann.counter("/large").incrementAndGet());
        assertThat(ann.counter("/large").getAsync().get()).isEqualTo(Long.MAX_VALUE);
        try (var _ = bob.lease("/n").acquire()) {
            failsWith(ErrorCode.LOCKED, () -> ann.counter("/n").incrementAndGet());
            assertThat(bob.counter("/n").incrementAndGet()).isOne();
        }
    }

    @Test
    void anElectionShowsItsParticipantsAndTellsOfEachLeader() throws Exception {
        BlockingQueue<String> leaders = new LinkedBlockingQueue<>();
        Leadership election = bob.leadership("/jobs/scheduler");
        election.onLeader(leader -> leaders.add(leader.map(Participant::value).orElse("nobody")));
        assertThat(leaders.take()).isEqualTo("nobody");
        bob.lease("/jobs").prefix().acquire().close(); // no leader, although a watch reports it

        Candidacy first = ann.leadership("/jobs/scheduler").run("a:80", _ -> new CountDownLatch(1).await());
        assertThat(leaders.take()).isEqualTo("a:80");
        Candidacy second = election.run("b:80", _ -> new CountDownLatch(1).await());
        await().until(() -> election.participants().size() == 2);
        assertThat(election.participantsAsync().get())
                .extracting(it -> it.value() + " " + it.isLeader())
                .containsExactly("a:80 true", "b:80 false");

        CompletableFuture<Optional<Participant>> late = new CompletableFuture<>();
        election.onLeaderInBackground(late::complete);
        assertThat(late.get()).map(Participant::value).contains("a:80");

        first.close();
        assertThat(leaders.take()).isEqualTo("b:80");
        second.close();
        assertThat(leaders.take()).isEqualTo("nobody");
        assertThatThrownBy(() -> election.run("x".repeat(249), _ -> {})).hasMessageContaining("at most 248");
    }

    @Test
    void aCacheHasTheVersionsForACompareAndSet() throws Exception {
        bob.put("/apps/a", Value.of("1"));
        Result.Written second = bob.put("/apps/a", Value.of("2"));
        SubtreeCache<Integer> cache = ann.cache("/apps", value -> Integer.valueOf(value.text()));
        assertThat(cache.contents().versioned("/apps/a")).contains(new Versioned<>(2, 2, second.revision()));

        Result.Written third = ann.put("/apps/a", Value.of("3"), Put.with().ifModRevision(second.revision()));
        cache.await(bob.put("/apps/a", Value.of("unreadable")).revision(), Duration.ofMinutes(1));

        assertThat(cache.contents().versioned("/apps/a")).contains(new Versioned<>(3, 3, third.revision()));
        assertThat(cache.contents().versioned("/apps/b")).isEmpty();
    }

    @Test
    void aBranchIsWhatAScanWouldFindAndOldContentsStayAsTheyWere() throws Exception {
        Random random = new Random(1);
        List<String> names = List.of("a", "a-", "a.b", "ab", "b");
        Supplier<String> anyPath = () -> random.ints(1 + random.nextInt(3), 0, names.size())
                .mapToObj(names::get)
                .collect(Collectors.joining("/", "/", ""));
        SubtreeCache<String> cache = ann.cache("/", Value::text);
        IdentityHashMap<Contents<String>, Map<String, String>> seen = new IdentityHashMap<>();
        for (int round = 0; round < 300; round++) {
            Value value = random.nextInt(4) == 0 ? Value.NONE : Value.of("" + round);
            cache.await(bob.put(anyPath.get(), value).revision(), Duration.ofMinutes(1));
            Map<String, String> listed = new LinkedHashMap<>();
            bob.subtree("/").stream()
                    .filter(element -> !element.value().equals(Value.NONE))
                    .forEach(element -> listed.put(
                            element.path().toString(), element.value().text()));
            seen.put(cache.contents(), listed);
        }

        seen.forEach((contents, listed) -> {
            String branch = anyPath.get();
            assertThat(contents.below("/")).containsExactlyEntriesOf(listed).isEqualTo(contents.values());
            listed.keySet().removeIf(path -> !path.startsWith(branch + "/"));
            assertThat(contents.below(branch)).containsExactlyEntriesOf(listed).doesNotContainKey(branch);
        });
    }

    @Test
    void aNewSemaphoreWorksUnderAnotherClientsPrefixLock() throws Exception {
        ann.semaphore("/tenant/old", 2).acquire();
        try (var _ = ann.lease("/tenant").prefix().acquire()) {
            assertThat(bob.semaphore("/tenant/old", 5).tryAcquire()).isTrue();
            assertThat(bob.semaphore("/tenant/old", 5).tryAcquire())
                    .as("the pool keeps its size")
                    .isFalse();
            assertThat(bob.semaphore("/tenant/new", 1).tryAcquire()).isTrue();
        }
    }

    @Test
    void anIdleRateLimiterLeavesNothingAndThenCountsAnew() throws Exception {
        RateLimiter limiter = ann.rateLimiter("/limits/user", 1, Duration.ofMillis(100));
        limiter.acquire();

        await().until(() -> bob.subtree("/").isEmpty());

        assertThat(ann.rateLimiter("/limits/user", 1, Duration.ofHours(1)).tryAcquire())
                .isTrue();
        assertThat(bob.rateLimiter("/limits/user", 1, Duration.ofHours(1)).tryAcquire())
                .isFalse();
    }

    @Test
    void healthReportsAFullStateUntilThereIsRoom() throws Exception {
        whatnot.admin().changeSettings(Map.of("stateBytesMax", 1L << 20));
        failsWith(ErrorCode.RESOURCE_EXHAUSTED, () -> {
            for (int i = 0; i < 1_000; i++) {
                ann.put("/ballast/" + i, Value.of("x".repeat(10_000)));
            }
        });
        assertThat(whatnot.health().problem().orElseThrow()).contains("state is full");

        ann.deleteTree("/ballast");

        assertThat(whatnot.health().problem()).isEmpty();
    }
}
