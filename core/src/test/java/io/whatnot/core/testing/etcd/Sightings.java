package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.Revision;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** When clients first saw which revision, from any node and from each. */
final class Sightings {
    private record Sighting(long nanos, String node, long revision) {}

    private final NavigableMap<Long, Long> highestByTime = new TreeMap<>();
    private final NavigableMap<Long, Long> timeByHighest = new TreeMap<>();
    private final Map<String, NavigableMap<Long, Long>> highestOfNodes = new HashMap<>();
    private final Map<Long, Long> epochsCurrentAt = new HashMap<>();

    Sightings(Journal journal) {
        List<Sighting> all = new ArrayList<>();
        for (Call call : journal.calls) {
            all.add(new Sighting(call.endedNanos(), call.node(), call.revision()));
            if (call.kind() == Call.Kind.LINEARIZABLE && call.hasRun()) {
                epochsCurrentAt.merge(Revision.epochOf(call.revision()), call.begunNanos(), Math::max);
            }
        }
        for (Journal.Watch watch : journal.watches) {
            for (Journal.Told told : watch.told()) {
                if (told.news() instanceof WatchNews.Created created) {
                    all.add(new Sighting(told.nanos(), watch.node(), created.revision()));
                } else if (told.news() instanceof WatchNews.Reached reached) {
                    all.add(new Sighting(told.nanos(), watch.node(), reached.revision()));
                }
            }
        }
        all.sort(Comparator.comparingLong(Sighting::nanos));
        for (Sighting sighting : all) {
            raise(highestOfNodes.computeIfAbsent(sighting.node, node -> new TreeMap<>()), sighting);
            if (raise(highestByTime, sighting)) {
                timeByHighest.put(sighting.revision, sighting.nanos);
            }
        }
    }

    private static boolean raise(NavigableMap<Long, Long> highest, Sighting sighting) {
        boolean isHigher = sighting.revision > before(highest, Long.MAX_VALUE);
        if (isHigher) {
            highest.put(sighting.nanos, sighting.revision);
        }
        return isHigher;
    }

    private static long before(NavigableMap<Long, Long> highest, long nanos) {
        Map.Entry<Long, Long> last = highest.lowerEntry(nanos);
        return last == null ? 0 : last.getValue();
    }

    /** The highest revision that any node had told before this time. */
    long highestBefore(long nanos) {
        return before(highestByTime, nanos);
    }

    /** The highest revision that this node had told before this time. */
    long highestBefore(long nanos, String node) {
        return before(highestOfNodes.getOrDefault(node, new TreeMap<>()), nanos);
    }

    /** A time by which this revision had happened. */
    long happenedBy(long revision) {
        Map.Entry<Long, Long> first = timeByHighest.ceilingEntry(revision);
        return first == null ? Long.MAX_VALUE : first.getValue();
    }

    /** Whether the epoch of this revision is known to have lasted beyond this time. */
    boolean epochOutlasts(long revision, long nanos) {
        return epochsCurrentAt.getOrDefault(Revision.epochOf(revision), 0L) > nanos;
    }
}
