package io.whatnot.compare.hibernate;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** Entities without associations. A transaction loads ten by their ids, and one that writes changes one of them. */
final class Items implements Workload {
    static final List<Class<?>> ENTITIES = List.of(Item.class);

    private static final int ROWS = 10_000;
    private static final int LOADS = 10;

    @Entity(name = "Item")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "items")
    static class Item {
        @Id
        int id;

        int changes;
        String name = "";
    }

    private final Service service;

    /** For each row, how many commits have returned. */
    private final AtomicIntegerArray committed = new AtomicIntegerArray(ROWS);

    Items(Service service) {
        this.service = service;
        service.fill("item", ROWS, "id, changes, name", "id, 0, 'an item with a name of a usual length'");
    }

    @Override
    public void readAll(int instance) {
        IntStream.range(0, ROWS / LOADS)
                .forEach(batch -> service.inTransaction(
                        instance,
                        session ->
                                IntStream.range(0, LOADS).forEach(i -> session.find(Item.class, batch * LOADS + i))));
    }

    @Override
    public void transaction(int thread, int threads, boolean writes, Reads reads) {
        load(LOADS, thread, threads, writes, reads);
    }

    void changeOne(Reads reads) {
        load(1, 0, 1, true, reads);
    }

    private void load(int loads, int thread, int threads, boolean writes, Reads reads) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int own = random.nextInt(ROWS / threads) * threads + thread;
        int first = writes ? own : random.nextInt(ROWS);
        int step = 1 + random.nextInt(ROWS / loads - 1);
        service.inTransaction(thread, session -> {
            for (int i = 0; i < loads; i++) {
                int id = (first + i * step) % ROWS; // no row twice, because the session would answer
                int atLeast = committed.get(id);
                Item item = session.find(Item.class, id);
                reads.count(item.changes < atLeast);
                if (writes && i == 0) {
                    item.changes = atLeast + 1;
                }
            }
        });
        if (writes) {
            committed.incrementAndGet(own);
        }
    }

    void changeAll() {
        service.inTransaction(
                0,
                session -> session.createSelectionQuery("from Item", Item.class)
                        .list()
                        .forEach(item -> item.changes = committed.get(item.id) + 1));
        IntStream.range(0, ROWS).forEach(committed::incrementAndGet);
    }
}
