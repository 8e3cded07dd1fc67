package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client needs one lease for each cache that it reads, and only while the application has that cache. */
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
    @Tag("slow")
    @Timeout(600)
    void tenThousandCachesThatComeAndGoLeaveNothingInTheSession() throws Exception {
        Namespace own = readerClient.namespace("shop");
        for (int number = 0; number < 10_000; number++) {
            CoherentCache<Long, String> cache = CoherentCache.in(own, "/tenants/" + number)
                    .readWait(Duration.ofMinutes(1))
                    .build(key -> "value");
            if (!cache.get(KEY).equals(cache.getIfPresent(KEY))) { // a full session has released all its idle leases
                passUntil(() -> cache.get(KEY).equals(cache.getIfPresent(KEY)));
            }
            cache.invalidate(KEY);
            assertThat(cache.getIfPresent(KEY)).isNull();
        }
        passUntil(() -> {
            System.gc();
            return FieldSupport.extraction()
                            .fieldValue("caches.caches", Map.class, own)
                            .size()
                    == 1; // that of the field
        });
        until(() -> shop.locks("/", Scope.PREFIX).held().isEmpty());
        assertThat(shop.children("/tenants/9999/coherent-cache/writers")).isEmpty();
    }

    @Test
    @Tag("slow")
    void aBatchMayHaveMoreStripesThanASessionHasRoomFor() {
        InvalidationBatch batch = new InvalidationBatch().key(writer, KEY);
        List<Long> keys = LongStream.range(0, 14).boxed().toList();
        IntStream.range(0, 1_100)
                .forEach(number ->
                        batch.keys(CoherentCache.in(shop, "/c" + number).build(), keys));
        reader.get(KEY);
        batch.invalidate();
        until(() -> reader.lookup(NEIGHBOUR).canStore());
        assertThat(reader.getIfPresent(KEY)).isNull();
    }

    @Test
    void aCacheThatLosesItsLeaseToAnotherMissesNoWriteAndKeepsItsOtherEntries() {
        NamespaceManager crowded = cluster.client("crowded", options -> options.cachedLeases(1, Duration.ofMinutes(1)));
        CoherentCache<Long, String> cache = builder(crowded).build(this::load);
        CoherentCache<Long, String> other =
                CoherentCache.in(crowded.namespace("shop"), "/other").build(this::load);
        List.of(KEY, NEIGHBOUR).forEach(cache::get);
        passUntil(() -> other.get(KEY).equals(other.getIfPresent(KEY)));

        writer.invalidate(KEY);
        passUntil(() -> cache.getIfPresent(NEIGHBOUR) != null);
        assertThat(cache.getIfPresent(KEY)).isNull();
    }

    @Test
    void aRunningWriteOfOneStripeLeavesItsReaderTheOthers() throws Exception {
        readAll(reader);
        writer.update(
                KEY,
                () -> assertThat(inThread(() -> reader.getIfPresent(999L)).get())
                        .isEqualTo("old"));
    }

    @Test
    void aClientThatKeepsNoLeasesSaysWhyItsCacheStoresNothing() {
        NamespaceManager client = cluster.client("bare", options -> options.cachedLeases(0, Duration.ofMinutes(1)));
        CoherentCache<Long, String> cache = builder(client).build(this::load);
        cache.get(KEY);

        assertThat(client.health().toString()).contains("/products", "stores nothing", "cachedLeases");
        assertThat(cache.getIfPresent(KEY)).isNull();
    }
}
