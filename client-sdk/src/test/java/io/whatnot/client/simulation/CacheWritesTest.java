package io.whatnot.client.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.internal.coherence.CacheInsides;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.read.Entry;
import io.whatnot.client.internal.coherence.write.Mark;
import io.whatnot.client.internal.coherence.write.MarkedCommit;
import io.whatnot.client.internal.coherence.write.Update;
import io.whatnot.client.internal.coherence.write.WriteSet;
import io.whatnot.core.model.CacheKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the writes of coherent caches cost, counted, and how they reach the readers. */
final class CacheWritesTest extends CacheCluster {
    private List<Instance> readers(String name, int count) {
        List<Instance> readers = IntStream.range(0, count)
                .mapToObj(number -> new Instance(name + number))
                .toList();
        readers.forEach(each -> each.load(KEY));
        return readers;
    }

    @Test
    void twentyKeysOfTwoCachesWithTenReadersAreOneCommand() {
        List<KeyHash> keys = IntStream.range(0, 10)
                .mapToObj(stripe -> new KeyHash(stripe, 5))
                .toList();
        List<Coherence> caches = readers("r", 10).stream()
                .flatMap(each -> Stream.of(each.cache, each.cacheAt("/pages")))
                .toList();
        Supplier<List<Entry<String>>> readAll = () -> caches.stream()
                .flatMap(cache -> keys.stream().map(key -> stored(cache, key)))
                .toList();
        List<Entry<String>> before = readAll.get();
        writer.load(KEY);
        entries.clear();

        await(new WriteSet()
                .add(writer.cache.writer, CacheInsides.keys(keys))
                .add(writer.cacheAt("/pages").writer, CacheInsides.keys(keys))
                .invalidate(WAIT));
        assertThat(before).noneMatch(Entry::isCurrent);
        assertThat(readAll.get()).allMatch(Entry::isCurrent);
        assertThat(commands()).isOne();
    }

    @Test
    void aWriterRegistersForItsFirstChangeAndWithdrawsAfterItsLast() {
        writer.load(KEY);
        entries.clear();
        for (int change = 0; change < 5; change++) {
            CompletableFuture<Void> announced = writer.cache.writer.announceChange();
            await(announced);
            await(writer.invalidate(KEY));
            writer.cache.writer.endChange();
            pass(1_000);
        }
        assertThat(commands()).isEqualTo(1 + 5);
        pass(60_000);
        assertThat(commands()).isEqualTo(1 + 5 + 1);
    }

    @Test
    void invalidationsOfOneHotKeyShareTheirEntries() {
        List<Instance> three = readers("r", 3);
        entries.clear();
        await(CompletableFuture.allOf(IntStream.range(0, 48)
                .mapToObj(thread -> three.get(thread % 3).invalidate(KEY))
                .toArray(CompletableFuture<?>[]::new)));
        assertThat(entries).hasSizeLessThanOrEqualTo(4);
    }

    @Test
    void fiftyReadersNeedAtMostFiveTimesTheMessagesOfTen() {
        await(writer.invalidate(KEY));
        List<Instance> all = new ArrayList<>(readers("first", 10));
        long ten = framesOfAWrite();
        all.addAll(readers("more", 40));
        assertThat(framesOfAWrite()).isLessThanOrEqualTo(5 * ten);
        assertThat(all).allMatch(each -> each.cache.beginLoad(KEY, null) != null);
    }

    /** The median, because heartbeats come in between. */
    private long framesOfAWrite() {
        return LongStream.range(0, 9)
                .map(write -> {
                    long before = cluster.network().frames();
                    await(writer.invalidate(KEY));
                    return cluster.network().frames() - before;
                })
                .sorted()
                .toArray()[4];
    }

    @Test
    void moreCachesThanACommandHoldsAreInvalidatedToo() {
        List<Entry<String>> loaded = new ArrayList<>();
        WriteSet writes = new WriteSet();
        for (int number = 0; number < 130; number++) {
            loaded.add(stored(reader.cacheAt("/c" + number), KEY));
            writes.add(writer.cacheAt("/c" + number).writer, CacheKeys.of(KEY.asKey()));
        }
        await(writes.invalidate(WAIT));
        IntStream.range(0, 130).forEach(number -> stored(reader.cacheAt("/c" + number), OTHER));
        assertThat(loaded).allMatch(Entry::isOutdated);
    }

    @Test
    void duringAnUpdateNoReaderStoresItsKeyAndASnapshotOfThatTimeStaysUseless() {
        Entry<String> entry = reader.load(KEY);
        Entry<String> neighbour = reader.load(NEIGHBOUR);
        Update update = writer.update(KEY);
        await(update.ready());
        Instance late = new Instance("late");
        late.load(OTHER);
        long snapshot = reader.process.nanoTime();

        assertThat(entry.isCurrent()).isFalse();
        assertThat(neighbour.isCurrent()).isTrue();
        assertThat(List.of(reader, late)).allMatch(each -> each.cache.beginLoad(KEY, null) == null);
        await(update.finish(true));
        assertThat(List.of(reader, late)).allMatch(each -> each.cache.beginLoad(KEY, null) != null);
        assertThat(reader.load(KEY).isUnwrittenSince(snapshot)).isFalse();
        assertThat(reader.load(OTHER).isUnwrittenSince(snapshot)).isTrue();
    }

    @Test
    void aWriteWaitsForALeaseOnAPrefixOfItsCache() {
        Entry<String> entry = reader.load(KEY);
        CompletableFuture<LeaseContext> around =
                reader.shop.lease("/products").prefix().shared().acquireAsync();
        await(around);
        CompletableFuture<Void> write = writer.invalidate(KEY);
        pass(2_000);

        assertThat(write).isNotDone();
        await(around.join().releaseAsync());
        await(write);
        assertThat(entry.isCurrent()).isFalse();
    }

    // ---- notices

    @Test
    void aReaderDropsAKeyOnlyOnceAlthoughItHearsOfItBeforeItsCommit() {
        await(writer.invalidate(OTHER));
        Entry<String> old = reader.load(KEY);
        cluster.log().slowDown(300 * MILLI);
        CompletableFuture<Void> write = writer.invalidate(KEY);

        assertThat(until(() -> !old.isCurrent())).isLessThan(100);
        Entry<String> fresh = reader.load(KEY);
        assertThat(write).isNotDone();
        await(write);
        pass(3_000);
        assertThat(fresh.isCurrent()).isTrue();
    }

    @Test
    void aMarkThatIsRefusedAfterItsNoticeHidesNothing() {
        reader.load(KEY);
        await(reader.shop.lease("/products/coherent-cache/marks").prefix().acquireAsync());
        MarkedCommit commit = MarkedCommit.begin(writer.cache.writer, CacheKeys.of(KEY.asKey()), List.of());

        pass(Mark.WAIT.toMillis() + 1_000);

        assertThat(commit.ready()).isCompletedExceptionally();
        assertThat(reader.cache.beginLoad(KEY, null)).isNotNull();
    }

    @Test
    void norDoesOneThatIsLostWithItsLeader() {
        await(writer.invalidate(OTHER));
        reader.load(KEY);
        cluster.log().isolate(leader(), 5_000 * MILLI);
        MarkedCommit.begin(writer.cache.writer, CacheKeys.of(KEY.asKey()), List.of());
        until(() -> reader.cache.beginLoad(KEY, null) == null);
        writer.die();
        cluster.log().loseUncommitted();

        assertThat(until(() -> reader.cache.beginLoad(KEY, null) != null)).isLessThan(6_000);
    }

    @Test
    void aLongUpdateHidesItsKeyBeyondTheTtlOfItsMark() {
        reader.load(KEY);
        Update update = writer.update(KEY);
        await(update.ready());

        for (int second = 0; second < 200; second++) {
            pass(1_000);
            assertThat(reader.cache.beginLoad(KEY, null)).isNull();
        }
        await(update.finish(true));
        pass(5_000);
        reader.load(KEY);
    }
}
