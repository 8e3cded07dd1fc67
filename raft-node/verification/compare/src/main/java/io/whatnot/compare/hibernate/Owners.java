package io.whatnot.compare.hibernate;

import static io.whatnot.compare.hibernate.Owner.COLLECTIONS;

import io.whatnot.compare.hibernate.Owner.Element;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.hibernate.Session;

/**
 * A transaction reads an {@link Owner} with its three collections, which count as three reads. Half of the writes insert an element, and
 * half edit one. A collection begins each turn with two elements, and a full one gets an edit instead of an insert.
 */
final class Owners implements Workload {
    private static final int ROWS = 1_000;
    private static final int ELEMENTS_MIN = 2;
    private static final int ELEMENTS_MAX = 6;

    private final Service service;

    /** For each element's id, how many commits have returned. Each collection has its own range of ids, and fills it from the start. */
    private final AtomicIntegerArray committed = new AtomicIntegerArray(firstId(ROWS, 0));

    Owners(Service service) {
        this.service = service;
        service.fill("owner", ROWS, "id, remark", "id, 'an owner with a remark of a usual length'");
        for (int collection = 0; collection < COLLECTIONS; collection++) {
            String owner = "id / " + ELEMENTS_MIN;
            String elementId =
                    "%s * %d + %d + mod(id, %d)".formatted(owner, firstId(1, 0), firstId(0, collection), ELEMENTS_MIN);
            service.fill(
                    Owner.ELEMENT_TABLES.get(collection),
                    ROWS * ELEMENTS_MIN,
                    "id, owner_id, writes, text",
                    "%s, %s, 1, '%s'".formatted(elementId, owner, Element.TEXT));
        }
        IntStream.range(0, committed.length())
                .filter(id -> id % ELEMENTS_MAX < ELEMENTS_MIN)
                .forEach(id -> committed.set(id, 1));
    }

    @Override
    public void trim() {
        service.inTransaction(0, session -> {
            for (int id = 0; id < ROWS; id++) {
                for (int collection = 0; collection < COLLECTIONS; collection++) {
                    if (size(id, collection) > ELEMENTS_MIN) {
                        trim(session, session.find(Owner.class, id).collection(collection));
                    }
                }
            }
        });
    }

    private void trim(Session session, Set<? extends Element> elements) {
        for (Element element : List.copyOf(elements)) {
            if (element.id % ELEMENTS_MAX >= ELEMENTS_MIN) {
                elements.remove(element);
                session.remove(element);
                committed.set(element.id, 0);
            }
        }
    }

    @Override
    public void readAll(int instance) {
        Reads ignored = new Reads();
        IntStream.range(0, ROWS).forEach(id -> service.inTransaction(instance, session -> read(session, id, ignored)));
    }

    @Override
    public void transaction(int thread, int threads, boolean writes, Reads reads) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        if (writes) {
            write(thread, random.nextInt(ROWS / threads) * threads + thread, reads);
        } else {
            service.inTransaction(thread, session -> read(session, random.nextInt(ROWS), reads));
        }
    }

    private void write(int thread, int id, Reads reads) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int collection = random.nextInt(COLLECTIONS);
        int size = size(id, collection);
        boolean inserts = size < ELEMENTS_MAX && random.nextBoolean();
        int elementId = firstId(id, collection) + (inserts ? size : random.nextInt(ELEMENTS_MIN));
        service.inTransaction(thread, session -> {
            Owner owner = read(session, id, reads);
            if (inserts) {
                owner.insert(session, collection, elementId);
            } else {
                owner.collection(collection).stream()
                        .filter(element -> element.id == elementId)
                        .forEach(element -> element.writes = committed.get(elementId) + 1);
            }
        });
        committed.incrementAndGet(elementId);
    }

    private Owner read(Session session, int id, Reads reads) {
        Owner owner = session.find(Owner.class, id);
        int[] lacking = new int[ELEMENTS_MAX];
        for (int collection = 0; collection < COLLECTIONS; collection++) {
            for (int i = 0; i < ELEMENTS_MAX; i++) {
                lacking[i] = committed.get(firstId(id, collection) + i);
            }
            for (Element element : owner.collection(collection)) {
                lacking[element.id % ELEMENTS_MAX] -= element.writes;
            }
            boolean isStale = false;
            for (int commits : lacking) {
                isStale |= commits > 0;
            }
            reads.count(isStale);
        }
        return owner;
    }

    private int size(int id, int collection) {
        int size = ELEMENTS_MIN;
        while (size < ELEMENTS_MAX && committed.get(firstId(id, collection) + size) > 0) {
            size++;
        }
        return size;
    }

    private static int firstId(int owner, int collection) {
        return (owner * COLLECTIONS + collection) * ELEMENTS_MAX;
    }
}
