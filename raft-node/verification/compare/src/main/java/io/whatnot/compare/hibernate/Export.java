package io.whatnot.compare.hibernate;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import org.hibernate.ScrollMode;
import org.hibernate.ScrollableResults;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** One transaction streams a table of cached entities with a fetch size, and detaches each row. */
final class Export {
    static final List<Class<?>> ENTITIES = List.of(Line.class);

    private static final int FETCH_SIZE = 1_000;
    private static final int SAMPLES = 4;

    @Entity(name = "Line")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "lines")
    static class Line {
        @Id
        int id;

        String text = "";
    }

    /** The live heap beyond that before the export. What stays after the commit includes the region. */
    record Heap(long duringBytes, long afterBytes) {}

    private Export() {}

    static Heap run(Service service, int rows) {
        export(service, 0); // loads the classes, and prepares the query
        service.fill("line", rows, "id, text", "id, 'a line with a text of a usual length'");
        long before = liveBytes();
        return new Heap(export(service, rows) - before, liveBytes() - before);
    }

    /** Returns the largest sample of the live heap. The last sample is at the last row. */
    private static long export(Service service, int rows) {
        LongAccumulator largest = new LongAccumulator(Math::max, 0);
        service.inTransaction(0, session -> {
            try (ScrollableResults<Line> lines = session.createSelectionQuery("from Line", Line.class)
                    .setFetchSize(FETCH_SIZE)
                    .scroll(ScrollMode.FORWARD_ONLY)) {
                for (int row = 1; lines.next(); row++) {
                    session.detach(lines.get());
                    if (row % (rows / SAMPLES) == 0) {
                        largest.accumulate(liveBytes());
                    }
                }
            }
        });
        return largest.get();
    }

    /** Takes what the collector has left, because other threads allocate again at once. */
    private static long liveBytes() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.isCollectionUsageThresholdSupported())
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }
}
