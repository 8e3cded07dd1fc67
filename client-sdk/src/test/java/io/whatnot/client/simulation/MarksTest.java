package io.whatnot.client.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.client.internal.coherence.CacheInsides;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.read.Entry;
import io.whatnot.client.internal.coherence.write.Mark;
import io.whatnot.client.internal.coherence.write.MarkedCommit;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.tree.Elements;
import io.whatnot.core.testing.simulation.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What marks hide, for how long, and what they cost. The stripe of a key names its group. */
final class MarksTest extends CacheCluster {
    private static final AbsolutePath MARKS = AbsolutePath.parse("/products/coherent-cache/marks");

    private final AtomicBoolean isOpen = new AtomicBoolean(true);
    private final BooleanSupplier goesOn = isOpen::get;

    @BeforeEach
    void subscribe() {
        reader.load(OTHER);
        writer.load(OTHER);
    }

    private static List<Long> groupOf(KeyHash key) {
        return List.of(new KeyHash(key.stripe(), 0).asGroup());
    }

    private static @Nullable Entry<String> tryLoad(Instance by, KeyHash key) {
        by.cache.subscribe();
        return by.cache.beginLoad(key, new long[] {groupOf(key).get(0)});
    }

    private Entry<String> load(Instance by, KeyHash key) {
        until(() -> tryLoad(by, key) != null);
        return Objects.requireNonNull(tryLoad(by, key));
    }

    private MarkedCommit mark(Instance by, CacheKeys keys) {
        MarkedCommit commit = MarkedCommit.begin(by.cache.writer, keys, groupOf(KEY));
        await(commit.ready());
        return commit;
    }

    private MarkedCommit markKey() {
        return mark(writer, CacheKeys.of(KEY.asKey()));
    }

    /** They are in the group of the key. */
    private static CacheKeys thousandKeys(int number) {
        return CacheInsides.keys(IntStream.range(0, 1_000)
                .mapToObj(bits -> new KeyHash(KEY.stripe(), 1_000 * (number + 1) + bits))
                .toList());
    }

    private List<CacheKeys> marks() {
        Elements elements = cluster.witness().state().elements();
        List<CacheKeys> marks = new ArrayList<>();
        elements.below("shop", MARKS, false, MARKS)
                .forEachRemaining(mark ->
                        marks.add(CacheKeys.decode(mark.element().value().buffer())));
        return marks;
    }

    // ---- commits that fail

    /** As a writer without limits does. */
    private void leaveMarks(int from, int to, CacheKeys keys) {
        for (int number = from; number < to; number++) {
            await(writer.shop.putAsync(MARKS + "/" + number, Value.of(keys.encode(), ""), Put.with()));
        }
        await(writer.invalidate(NEIGHBOUR));
    }

    @Test
    void theLeaderCountsAKeyOnceHoweverOftenItIsMarkedButReadsOnlySoMany() {
        leaveMarks(0, 100, thousandKeys(0));
        assertThat(tryLoad(reader, new KeyHash(KEY.stripe(), 1_000))).isNull();
        assertThat(tryLoad(reader, OTHER)).isNotNull();

        leaveMarks(100, 101, thousandKeys(0));
        assertThat(tryLoad(reader, OTHER)).isNull();
    }

    @Test
    void tooManyDifferentKeysStandForAll() {
        IntStream.range(0, 11).forEach(number -> leaveMarks(number, number + 1, thousandKeys(number)));
        assertThat(tryLoad(reader, OTHER)).isNull();
    }

    @Test
    void largeCommitsThatFailLeaveFewItemsAndHideOnlyTheirGroup() {
        IntStream.range(0, 300).forEach(number -> mark(writer, thousandKeys(number)));

        assertThat(marks()).hasSize(201);
        assertThat(marks().stream().mapToInt(CacheKeys::size).sum()).isLessThan(3_000);
        assertThat(tryLoad(reader, KEY)).isNull();
        assertThat(tryLoad(reader, OTHER)).isNotNull();
        assertThat(simulation.lines())
                .filteredOn(line -> line.contains("200 marks of this process"))
                .hasSize(1);

        pass(61_000);
        markKey();
        assertThat(marks()).containsExactly(CacheKeys.of(KEY.asKey()));
    }

    @Test
    void largeCommitsThatRunTogetherLeaveNothing() {
        IntStream.range(0, 20)
                .mapToObj(number -> mark(writer, thousandKeys(number)))
                .toList()
                .forEach(commit -> assertThat(commit.release()).isCompleted());
        pass(100);

        assertThat(marks()).isEmpty();
        assertThat(tryLoad(reader, KEY)).isNotNull();
    }

    @Test
    void aCommitWhoseMarkSomebodyHasDeletedInvalidatesItsKeys() {
        MarkedCommit commit = markKey();
        await(reader.shop.transact().then(Op.deleteRecursive(MARKS.toString())).commitAsync());
        Entry<String> old = load(reader, KEY);
        commit.release();
        pass(100);
        assertThat(old.isOutdated()).isTrue();
    }

    @Test
    void aMarkInAnotherClusterProvesNothing() {
        MarkedCommit commit = markKey();
        cluster.destroy();
        cluster = cluster.another(SimulatedCluster.NAME, cluster.endpoints());
        pass(15_000);
        load(writer, OTHER);
        Entry<String> old = load(reader, KEY);

        assertThat(commit.release()).isNotDone();
        until(old::isOutdated);
    }

    // ---- writers whose commits nobody reports

    private void assertHiddenFor(int seconds) {
        for (int step = 0; step < 10 * seconds; step++) {
            assertThat(tryLoad(reader, KEY)).isNull();
            assertThat(tryLoad(reader, OTHER)).isNotNull();
            pass(100);
        }
    }

    @Test
    void aGroupIsHiddenWhileItsWriterGoesOnAndForHalfATtlAfterwards() {
        entries.clear();
        await(writer.cache.writer.hideWhile(groupOf(KEY), goesOn));
        assertThat(writer.cache.writer.hideWhile(groupOf(KEY), goesOn)).isCompleted();
        assertHiddenFor(135);
        isOpen.set(false);
        assertHiddenFor(30);

        pass(32_000);
        assertThat(marks()).isEmpty();
        assertThat(commands()).isLessThan(10);
        assertThat(tryLoad(reader, KEY)).isNotNull();
    }

    @Test
    void aWriterThatEndsWhileItsMarkHasLapsedIsMadeUpFor() {
        await(writer.cache.writer.hideWhile(groupOf(KEY), goesOn));
        cluster.names().forEach(node -> cluster.network().cut("writer", node, 100_000 * MILLI));
        pass(70_000);
        Entry<String> old = load(reader, KEY);
        isOpen.set(false);
        pass(29_000);
        assertThat(old.isCurrent()).isTrue();
        assertThat(simulation.lines()).anyMatch(line -> line.contains("the renewal of marks in the cache /products"));

        until(old::isOutdated);
        pass(62_000);
        assertThat(marks()).isEmpty();
        assertThat(writer.client.health().isHealthy()).isTrue();
    }

    @Test
    void aGroupIsMarkedAgainAfterALossOfMemory() {
        await(writer.cache.writer.hideWhile(groupOf(KEY), goesOn));
        cluster = cluster.afterLossOfMemory();
        pass(5_000);
        load(reader, OTHER);
        pass(3_000);
        assertHiddenFor(5);
    }

    @Test
    void writersThatHaveEndedDoNotCountTowardsTheLimitAndFurtherOnesAreHiddenForGood() {
        for (int writers = 0; writers < 25_000; writers++) {
            AtomicBoolean open = new AtomicBoolean(true);
            writer.cache.writer.hideWhile(groupOf(OTHER), open::get);
            open.set(false);
        }
        IntStream.range(0, 10_000).forEach(writers -> writer.cache.writer.hideWhile(groupOf(OTHER), isOpen::get));
        writer.cache.writer.hideWhile(groupOf(KEY), goesOn);
        isOpen.set(false);
        pass(62_000);

        assertHiddenFor(60);
        assertThat(simulation.lines()).anyMatch(line -> line.contains("10000 open writers"));
    }

    @Test
    void aStoredMarkOfAnUnknownKindHidesAllKeysUntilItExpires() {
        Entry<String> old = load(reader, OTHER);
        Value stripe = Value.of(new byte[] {4, 7, 0, 0, 0, 1}, "");
        await(writer.shop.putAsync(
                "/products/coherent-cache/marks/standing", stripe, Put.with().ttl(Mark.TTL)));
        pass(Mark.TTL.toMillis() - 2_000);
        long snapshot = reader.process.nanoTime();

        assertThat(old.isCurrent()).isFalse();
        assertThat(reader.cache.beginLoad(OTHER, null)).isNull();
        pass(4_000);
        assertThat(load(reader, OTHER).isUnwrittenSince(snapshot)).isFalse();
    }

    @Test
    void aWriterThatIsCutOffReliesOnNoSharedMark() {
        markKey().release();
        await(writer.cache.writer.hideWhile(groupOf(KEY), () -> false));
        cluster.names().forEach(node -> cluster.network().cut("writer", node, 20_000 * MILLI));
        pass(12_000);

        assertThatThrownBy(() -> await(writer.cache.writer.hideWhile(groupOf(KEY), () -> false)))
                .hasMessageContaining("can't reach");
        assertThatThrownBy(() -> markKey()).hasMessageContaining("can't reach");
    }
}
