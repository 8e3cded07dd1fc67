package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Wherever a writer fails, no value stays stale beyond its session (C5). */
final class FailingWriterTest extends Processes {
    private static final String WRITERS = "/products/coherent-cache/writers";

    private CoherentCache.Change announced() throws Exception {
        CoherentCache.Change change = writer.announceChange();
        change.known().get();
        return change;
    }

    private List<?> writers() throws InterruptedException {
        return readerClient.namespace("shop").children(WRITERS);
    }

    /** Changes are ordered, so the reader has then heard of all that the writers did before. */
    private void awaitEventsOfReader() {
        CoherentCache<Long, String> mark =
                CoherentCache.in(readerClient.namespace("shop"), "/mark").build(key -> "");
        until(() -> mark.get(KEY).equals(mark.getIfPresent(KEY)));
    }

    private void cutOffUntilItKnows() {
        cluster.partition(writerClient);
        passUntil(() -> {
            try (CoherentCache.Change change = writer.announceChange()) {
                return change.known().isCompletedExceptionally();
            }
        });
    }

    @Test
    void aWriterThatVanishesBetweenItsChangeAndItsInvalidationClearsTheCache() throws Exception {
        reader.get(KEY);
        announced();
        change(KEY);
        cluster.pause(writerClient);
        assertThat(reader.get(KEY)).isEqualTo("old");
        passUntil(() -> reader.get(KEY).equals("new"));
    }

    @Test
    void aLoadThatBeganBeforeAWriterVanishedIsNotServed() throws Exception {
        reader.get(NEIGHBOUR);
        CoherentCache.Lookup<String> miss = reader.lookup(KEY);
        announced();
        cluster.pause(writerClient);
        passUntil(() -> reader.getIfPresent(NEIGHBOUR) == null);
        miss.store("old");
        assertThat(reader.getIfPresent(KEY)).isNull();
    }

    @Test
    void aWriterThatClosesInOrderLeavesTheEntries() throws Exception {
        writer.update(NEIGHBOUR, () -> change(NEIGHBOUR));
        reader.get(KEY);
        writerClient.close();
        assertThat(writers()).isEmpty();
        awaitEventsOfReader();
        assertThat(reader.getIfPresent(KEY)).isEqualTo("old");
    }

    @Test
    void aWriterThatClosesDuringAChangeClearsTheCache() throws Exception {
        reader.get(KEY);
        announced();
        change(KEY);
        writerClient.close();
        until(() -> reader.get(KEY).equals("new"));
    }

    @Test
    void aReaderThatVanishesLeavesTheEntriesOfOthers() throws Exception {
        NamespaceManager other = cluster.client("other");
        builder(other).build(this::load).get(KEY);
        reader.get(KEY);
        cluster.expire(other);
        awaitEventsOfReader();
        assertThat(reader.getIfPresent(KEY)).isEqualTo("old");
    }

    @Test
    void aWriterRegistersAgainInItsNextSessionAndAfterALossOfMemory() throws Exception {
        announced();
        Object first = writers();
        cluster.expire(writerClient);
        passUntil(() -> writers().size() == 1 && !writers().equals(first));

        cluster.loseMemory();
        passUntil(() ->
                readerClient.namespace("shop").exists(WRITERS) && writers().size() == 1);
    }

    @Test
    void aWriterRegistersAgainIfSomebodyDeletesItsElementDuringAChange() throws Exception {
        announced();
        readerClient.namespace("shop").deleteTree("/products");
        passUntil(() -> readerClient.namespace("shop").exists(WRITERS));
        assertThat(writers()).hasSize(1);
    }

    @Test
    void whatACutOffWriterFailsToInvalidateIsInvalidatedWhenItIsBack() throws Exception {
        announced().close();
        cutOffUntilItKnows();
        passUntil(() -> writers().isEmpty());
        awaitEventsOfReader();
        until(() -> reader.get(KEY).equals(reader.getIfPresent(KEY)));

        change(KEY);
        assertThatThrownBy(writer.invalidateAllAsync(List.of(KEY))::join)
                .cause()
                .isInstanceOf(WhatnotException.class)
                .hasMessageContainingAll("can't reach its cluster", "/products");
        cluster.heal(writerClient);
        passUntil(() -> reader.get(KEY).equals("new"));
    }

    @Test
    void aProcessDoesNotServeWhatItOwesAndItsHealthTellsOfTheDebt() throws Exception {
        NamespaceManager paused = cluster.client("paused", options -> options.sessionTtl(Duration.ofMinutes(1)));
        builder(paused).build(this::load).get(KEY);
        CoherentCache<Long, String> hasty =
                builder(writerClient).writeWait(Duration.ofMillis(1)).build(this::load);
        CoherentCache.Lookup<String> overtaken = hasty.lookup(KEY);
        cluster.pause(paused);

        change(KEY);
        Future<Boolean> failed = inThread(() -> {
            assertThatThrownBy(() -> hasty.invalidate(KEY)).isInstanceOf(WhatnotException.class);
            return true;
        });
        passUntil(failed::isDone);
        failed.get();
        overtaken.store("old");
        assertThat(hasty.lookupNow(KEY).isHit()).isFalse();
        passUntil(() -> writerClient.health().toString().contains("may serve old values"));

        cluster.resume(paused);
        passUntil(() -> writerClient.health().isHealthy());
    }

    @Test
    void aDebtOfTooManyKeysClearsTheCache() throws Exception {
        announced().close();
        cutOffUntilItKnows();
        passUntil(() -> writers().isEmpty());
        awaitEventsOfReader();
        until(() -> reader.get(KEY).equals(reader.getIfPresent(KEY)));

        LongStream.range(0, 3_000)
                .mapToObj(number -> -number)
                .forEach(key ->
                        assertThat(writer.invalidateAllAsync(List.of(key))).isCompletedExceptionally());
        cluster.heal(writerClient);
        passUntil(() -> reader.stats().droppedStripes() > 0);
        assertThat(reader.getIfPresent(KEY)).isNull();
    }

    @Test
    void aProxyOfANamespaceWorks() throws Exception {
        Namespace shop = writerClient.namespace("shop");
        Namespace proxy = (Namespace) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Namespace.class},
                (self, method, arguments) -> method.invoke(shop, arguments));
        reader.get(KEY);
        CoherentCache.in(proxy, "/products").build().update(KEY, () -> change(KEY));
        assertThat(reader.get(KEY)).isEqualTo("new");
    }

    /** The reader's cache has the old value, and the writer has been idle for longer than an ordinary one stays registered. */
    private void idle() {
        for (int i = 0; i < 10; i++) {
            cluster.pass(Duration.ofMillis(500));
        }
        until(() -> reader.get(KEY).equals(reader.getIfPresent(KEY)));
    }

    @Test
    void aWriterThatHasInvalidatedWithoutAnnouncingStaysRegisteredAlsoInLaterSessions() throws Exception {
        try (CoherentCache.Change ofThisThread = announced()) {
            inThread(() -> {
                        writer.invalidate(NEIGHBOUR);
                        return ofThisThread;
                    })
                    .get();
        }
        idle();
        Object first = writers();
        cluster.expire(writerClient);
        passUntil(() -> writers().size() == 1 && !writers().equals(first));
        idle();

        change(KEY);
        cluster.pause(writerClient);

        passUntil(() -> reader.get(KEY).equals("new"));
    }

    @Test
    void buildWaitsASecondForTheClusterButOnlyOnceInAnOutage() throws Exception {
        NamespaceManager starting = cluster.client("starting");
        cluster.partition(starting);
        Future<CoherentCache<Long, String>> first = inThread(
                () -> CoherentCache.in(starting.namespace("shop"), "/products").build());

        assertThatThrownBy(() -> first.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        passUntil(first::isDone);

        assertThat(first.get().get(KEY, this::load)).isEqualTo("old");
        assertThat(inThread(() ->
                        CoherentCache.in(starting.namespace("shop"), "/pages").build()))
                .succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void aProcessThatDiesBeforeItsFirstInvalidationClearsTheCache() throws Exception {
        CoherentCache<Long, String> bare =
                CoherentCache.in(writerClient.namespace("shop"), "/products").build();
        reader.get(KEY);

        change(KEY);
        cluster.pause(writerClient);

        assertThat(reader.get(KEY)).isEqualTo("old");
        passUntil(() -> reader.get(KEY).equals("new"));
        assertThat(bare.getIfPresent(KEY)).isNull(); // a cache that is garbage would be no writer
    }

    @Test
    void anUpdateThatTimesOutKeepsItsKeyHiddenUntilItCanHaveCommitted() throws Exception {
        List.of(KEY, NEIGHBOUR).forEach(reader::get);

        assertThatThrownBy(() -> writer.update(KEY, () -> {
                    throw new SQLException("An I/O error occurred while sending to the backend.", "08006");
                }))
                .isInstanceOf(SQLException.class);
        for (int second = 0; second < 25; second++) {
            assertThat(reader.get(KEY)).isEqualTo("old");
            cluster.pass(Duration.ofSeconds(1));
        }
        change(KEY);

        assertThat(reader.get(KEY)).isEqualTo("new");
        passUntil(() -> reader.get(KEY).equals(reader.getIfPresent(KEY)));
        assertThat(reader.getIfPresent(NEIGHBOUR)).isEqualTo("old");
    }

    private void timeOut(List<Long> keys) {
        assertThatThrownBy(() -> writer.updateAll(keys, () -> {
                    throw new SQLTimeoutException();
                }))
                .isInstanceOf(SQLTimeoutException.class);
    }

    @Test
    void aSecondTimeOutDoesNotTrustTheMarkOfTheFirst() throws Exception {
        timeOut(List.of(KEY));
        writerClient.namespace("shop").deleteRecursive("/products/coherent-cache/marks", Put.with());

        timeOut(List.of(KEY));
        assertThat(reader.get(KEY)).isEqualTo("old");
        change(KEY);

        assertThat(reader.get(KEY)).isEqualTo("new");
    }

    @Test
    void theKeysOfOldTimeOutsDoNotCountTowardsTheLimit() {
        timeOut(LongStream.range(1_000, 2_000).boxed().toList());
        passUntil(() -> reader.get(1_000L).equals(reader.getIfPresent(1_000L)));

        timeOut(List.of(KEY));

        assertThat(reader.get(NEIGHBOUR)).isEqualTo(reader.getIfPresent(NEIGHBOUR));
    }

    @Test
    void anOrderlyCloseLeavesNoMarkOfAnUpdateThatWaits() throws Exception {
        reader.update(NEIGHBOUR, () -> {
            Future<?> waiting = inThread(() -> {
                writer.update(KEY, () -> change(KEY));
                return null;
            });
            until(() -> marks() == 2);
            writerClient.close();
            assertThatThrownBy(waiting::get).hasCauseInstanceOf(WhatnotException.class);
        });

        assertThat(reader.get(KEY)).isEqualTo("old").isEqualTo(reader.getIfPresent(KEY));
    }

    @Test
    void anUpdateThatIsRefusedHidesNothingAfterwards() {
        assertThatThrownBy(() -> writer.update(KEY, () -> {
                    throw new SQLException("duplicate key", "23505");
                }))
                .isInstanceOf(SQLException.class);

        assertThat(reader.get(KEY)).isEqualTo(reader.getIfPresent(KEY));
    }

    @Test
    void suchAWriterStillClosesInOrder() throws Exception {
        writer.invalidate(NEIGHBOUR);
        idle();

        writerClient.close();

        awaitEventsOfReader();
        assertThat(reader.getIfPresent(KEY)).isEqualTo("old");
    }

    @Test
    void otherWritersDoNotStayRegistered() throws Exception {
        writer.update(NEIGHBOUR, () -> change(NEIGHBOUR));
        CoherentCache.Change change = announced();
        writer.invalidate(NEIGHBOUR);
        change.close();

        passUntil(() -> writers().isEmpty());
    }
}
