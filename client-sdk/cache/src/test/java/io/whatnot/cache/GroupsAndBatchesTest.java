package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.NamespaceManager;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Many keys in one step: those of a group, and those of several caches. */
final class GroupsAndBatchesTest extends Processes {
    private record Order(String tenant, int number) {}

    private static final List<Order> ORDERS =
            List.of(new Order("ann", 1), new Order("ann", 2), new Order("bob", 1), new Order("bob", 2));

    private static CoherentCache.Builder<Object> at(NamespaceManager client, String path) {
        return CoherentCache.in(client.namespace("shop"), path)
                .readWait(Duration.ofMinutes(1))
                .readerTimeout(Duration.ofMinutes(1));
    }

    private static CoherentCache<Order, String> orders(NamespaceManager client) {
        return at(client, "/orders")
                .groupBy("tenant", Order::tenant)
                .groupBy("first", (Order order) -> order.number == 1 ? "first" : null)
                .build(Order::toString);
    }

    private static List<Order> storedIn(CoherentCache<Order, String> cache) {
        return ORDERS.stream()
                .filter(order -> cache.getIfPresent(order) != null)
                .toList();
    }

    @Test
    void aGroupDropsItsKeysAndItsRunningLoadsAndNoOthers() {
        CoherentCache<Order, String> cache = orders(readerClient);
        ORDERS.forEach(cache::get);
        CoherentCache.Lookup<String> running = cache.lookup(new Order("ann", 3));

        orders(writerClient).invalidateGroup("ann");
        assertThat(storedIn(cache)).isEqualTo(ORDERS.subList(2, 4));
        assertThat(running.canStore()).isFalse();

        orders(writerClient).invalidateGroup("first");
        assertThat(storedIn(cache)).containsExactly(new Order("bob", 2));
    }

    @Test
    void aProcessThatKnowsNoGroupsDropsEverythingForOne() {
        CoherentCache<Order, String> cache = at(readerClient, "/orders").build(Order::toString);
        ORDERS.forEach(cache::get);
        orders(writerClient).invalidateGroup("ann");
        assertThat(storedIn(cache)).isEmpty();
    }

    @Test
    void aProcessWithOtherGroupingsDropsEverythingForAGroupButNotForAKey() {
        CoherentCache<Order, String> older =
                at(readerClient, "/orders").groupBy("tenant", Order::tenant).build(Order::toString);
        CoherentCache<Order, String> newer = orders(readerClient);
        ORDERS.forEach(older::get);
        ORDERS.forEach(newer::get);

        orders(writerClient).invalidate(ORDERS.get(0));
        assertThat(storedIn(older)).hasSize(3);

        orders(writerClient).invalidateGroup("first");
        older.invalidateGroup("nobody"); // must not hide the write before it
        assertThat(storedIn(older)).isEmpty();
        assertThat(storedIn(newer)).isEmpty();

        ORDERS.forEach(older::get);
        older.invalidateGroup("ann");
        assertThat(storedIn(older)).isEqualTo(ORDERS.subList(2, 4));
    }

    @Test
    void twoGroupingsNeedTwoNames() {
        assertThatThrownBy(() ->
                        at(readerClient, "/orders").groupBy("a", Order::tenant).groupBy("a", Order::number))
                .hasMessageContaining("\"a\" twice");
    }

    @Test
    void aGroupNeedsAText() {
        assertThatThrownBy(() -> writer.invalidateGroup(new Object()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("java.lang.Object", "group", "Use a string");
    }

    @Test
    void aBatchMayHaveCachesOfSeveralNamespaces() {
        CoherentCache<Long, String> elsewhere = CoherentCache.in(readerClient.namespace("other"), "/products")
                .readWait(Duration.ofMinutes(1))
                .build(this::load);
        List.of(reader, elsewhere).forEach(cache -> cache.get(KEY));
        change(KEY);
        new InvalidationBatch()
                .key(writer, KEY)
                .all(CoherentCache.in(writerClient.namespace("other"), "/products")
                        .build())
                .invalidateAsync()
                .join();
        assertThat(List.of(reader.get(KEY), elsewhere.get(KEY))).containsOnly("new");
    }

    @Test
    void cachesThatLoadFromEachOtherKeepNothingOldWhileTheyAreReadAllTheTime() throws Exception {
        CoherentCache<Long, String> pages = at(readerClient, "/pages").build(reader::get);
        CoherentCache<Long, String> books = at(readerClient, "/books").build(pages::get);
        // Each cache gets many keys, so that a reader needs some time between them.
        List<Long> keys = LongStream.range(0, 1_000).boxed().toList();
        InvalidationBatch batch = new InvalidationBatch()
                .keys(at(writerClient, "/books").build(), keys)
                .keys(at(writerClient, "/pages").build(), keys)
                .keys(writer, keys);
        AtomicBoolean isOver = new AtomicBoolean();
        Future<Boolean> reading = inThread(() -> {
            while (!isOver.get()) {
                books.get(KEY);
            }
            return true;
        });
        try {
            for (int version = 0; version < 300; version++) {
                database.put(KEY, "version " + version);
                batch.invalidate();
                assertThat(books.get(KEY)).isEqualTo("version " + version);
            }
        } finally {
            isOver.set(true);
        }
        reading.get();
        assertThat(books.stats().hits()).isPositive();
    }
}
