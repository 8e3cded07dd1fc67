package io.whatnot.client.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.internal.coherence.Announcement;
import io.whatnot.client.internal.coherence.CacheInsides;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.Entry;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.Update;
import io.whatnot.client.internal.coherence.WriteSet;
import io.whatnot.core.model.CacheKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the writes of coherent caches cost, counted, and writes that lock stripes. */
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
                .add(writer.cache, CacheInsides.keys(keys))
                .add(writer.cacheAt("/pages"), CacheInsides.keys(keys))
                .invalidate("", WAIT));
        assertThat(before).noneMatch(Entry::isCurrent);
        assertThat(readAll.get()).allMatch(Entry::isCurrent);
        assertThat(commands()).isOne();
    }

    @Test
    void aWriterRegistersForItsFirstChangeAndWithdrawsAfterItsLast() {
        writer.load(KEY);
        entries.clear();
        for (int change = 0; change < 5; change++) {
            Announcement announced = writer.cache.announce();
            await(announced.known());
            await(writer.invalidate(KEY));
            announced.end();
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
            writes.add(writer.cacheAt("/c" + number), CacheKeys.of(KEY.asKey()));
        }
        await(writes.invalidate("", WAIT));
        IntStream.range(0, 130).forEach(number -> stored(reader.cacheAt("/c" + number), OTHER));
        assertThat(loaded).allMatch(Entry::isOutdated);
    }

    @Test
    void duringAnUpdateNoReaderStoresItsStripeAndASnapshotOfThatTimeStaysUseless() {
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
        await(update.finish());
        assertThat(List.of(reader, late)).allMatch(each -> each.cache.beginLoad(KEY, null) != null);
        assertThat(reader.load(KEY).isUnwrittenSince(snapshot)).isFalse();
        assertThat(reader.load(OTHER).isUnwrittenSince(snapshot)).isTrue();
    }

    // ---- writers that lock stripes

    private LeaseContext stripeLease(Instance of, UnaryOperator<LeaseRequest> options) {
        CompletableFuture<LeaseContext> lease = options.apply(of.shop.lease("/products/coherent-cache/stripes/7"))
                .acquireAsync();
        await(lease);
        return lease.join();
    }

    @Test
    void aLockingWriterMakesASubscriberDropItsStripe() {
        Entry<String> entry = reader.load(KEY);
        Entry<String> other = reader.load(OTHER);
        LeaseContext lock = stripeLease(writer, lease -> lease.label("writer of a cache"));
        assertThat(entry.isCurrent()).isFalse();
        await(lock.releaseAsync());
        reader.load(NEIGHBOUR);
        assertThat(entry.isCurrent()).isFalse();
        assertThat(other.isCurrent()).isTrue();
    }

    @Test
    void aWriterLocksIfItsLeaderHasNotWaited() {
        Entry<String> neighbour = reader.load(NEIGHBOUR);
        writer.wire.needsLock = true;
        await(writer.invalidate(KEY));
        reader.load(OTHER);
        assertThat(neighbour.isCurrent()).isFalse();
    }

    @Test
    void anUpdateExcludesALockingWriter() {
        Update update = writer.update(KEY);
        await(update.ready());
        CompletableFuture<LeaseContext> old =
                reader.shop.lease("/products/coherent-cache/stripes/7").acquireAsync();
        pass(1_000);
        assertThat(old).isNotDone();
        await(update.finish());
        await(old);
    }
}
