package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that could not keep a lease for each stripe takes one for a whole cache. */
final class ManyCachesTest extends Processes {
    private final Namespace shop = writerClient.namespace("shop");

    private long revision() throws InterruptedException {
        return shop.put("/mark", Value.NONE).revision().value();
    }

    private static void readAll(CoherentCache<Long, String> cache) {
        LongStream.range(0, 1_000).forEach(cache::get);
    }

    @Test
    @Tag("slow")
    void aHundredCachesSendNoRequestForAHit() throws Exception {
        List<CoherentCache<Long, String>> caches = IntStream.range(0, 100)
                .mapToObj(number -> CoherentCache.in(readerClient.namespace("shop"), "/cache-" + number)
                        .readWait(Duration.ofMinutes(1))
                        .<Long, String>build(key -> "value"))
                .toList();
        caches.forEach(ManyCachesTest::readAll);

        long before = revision();
        caches.forEach(ManyCachesTest::readAll);
        assertThat(revision()).isEqualTo(before + 1);
        assertThat(caches).allSatisfy(cache -> assertThat(cache.stats().hits()).isEqualTo(1_000));
    }

    @Test
    void aWriteCostsAReaderOfTheWholeCacheOneLeaseAndOneEntry() throws Exception {
        NamespaceManager crowded = cluster.client("crowded", options -> options.cachedLeases(8, Duration.ofMinutes(1)));
        CoherentCache<Long, String> cache =
                builder(crowded).maximumSize(1_000_000).build(this::load);
        readAll(cache);
        writer.update(KEY, () -> change(KEY));
        until(() -> shop.locks("/products/coherent-cache/stripes/" + stripeOf(KEY), Scope.PREFIX)
                .held()
                .isEmpty());
        loads.clear();

        long before = revision();
        readAll(cache);
        assertThat(revision() - before).isLessThan(10);
        assertThat(loads).containsExactly(KEY);
        assertThat(cache.get(KEY)).isEqualTo("new");
    }

    @Test
    void aRunningWriteOfOneStripeLeavesItsReaderTheOthers() throws Exception {
        NamespaceManager crowded = cluster.client("crowded", options -> options.cachedLeases(8, Duration.ofMinutes(1)));
        CoherentCache<Long, String> cache = builder(crowded).build(this::load);
        readAll(cache);
        writer.update(
                KEY,
                () -> assertThat(inThread(() -> cache.getIfPresent(999L)).get()).isEqualTo("old"));
    }
}
