package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.wire.StreamFailure.Reason;
import io.whatnot.node.members.elastic.base.Loop;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Watches the list of a platform without a record, through one time without a leader. */
final class ListWatch {
    /** After a longer time without a list, the watch begins again. */
    private static final long GAP_MILLIS = 10_000;

    private final Loop loop;
    private final @Nullable Duration trustedAfter;
    private final long trustedMillis;
    private final Map<String, Long> lastListed = new TreeMap<>();
    private final Map<String, Long> refusingSince = new TreeMap<>();
    private long since;
    private long listedAt;

    ListWatch(Loop loop, @Nullable Duration trustedAfter) {
        this.loop = loop;
        this.trustedAfter = trustedAfter;
        this.trustedMillis = trustedAfter == null ? 0 : trustedAfter.toMillis();
        this.listedAt = loop.longAgo();
    }

    void saw(Set<String> endpoints) {
        long now = loop.now();
        if (now - listedAt > GAP_MILLIS) {
            since = now;
            refusingSince.clear();
        }
        listedAt = now;
        endpoints.forEach(endpoint -> lastListed.put(endpoint, now));
        lastListed.values().removeIf(at -> now - at > trustedMillis);
    }

    /** Those that the list has named within the trusted time. */
    Set<String> recent() {
        return Set.copyOf(lastListed.keySet());
    }

    /** Also notes who refuses connections. */
    Knowledge.Listed evidence(ReachedInstances reached) {
        long now = loop.now();
        Set<String> refusing = new TreeSet<>();
        reached.absent().forEach((endpoint, why) -> {
            if (why.reason() != Reason.NOBODY_LISTENS || !lastListed.containsKey(endpoint)) {
                refusingSince.remove(endpoint);
            } else if (now - refusingSince.computeIfAbsent(endpoint, same -> now) >= trustedMillis) {
                refusing.add(endpoint);
            }
        });
        refusingSince.keySet().retainAll(lastListed.keySet());
        Map<String, Long> recent = new HashMap<>(lastListed);
        recent.replaceAll((_, at) -> Math.max(0, at + trustedMillis - now));
        return new Knowledge.Listed(
                trustedAfter, now - listedAt > GAP_MILLIS ? 0 : listedAt - since, Map.copyOf(recent), refusing);
    }
}
