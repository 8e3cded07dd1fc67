package io.whatnot.core.engine.keys;

import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The revisions at which one caller's writes have taken effect, also those whose answers were lost. Each write has a mark
 * as the owner of its request, and this node looks for the mark in the entries that it applies. It misses the writes that
 * reach it in a snapshot.
 */
public final class WriteTrail implements AutoCloseable {
    final String mark = Long.toHexString(ThreadLocalRandom.current().nextLong());

    private final Map<String, WriteTrail> open;
    private final List<Long> revisions = new CopyOnWriteArrayList<>();

    private WriteTrail(Map<String, WriteTrail> open) {
        this.open = open;
    }

    /** Counts the writes from one revision up to and including another, as far as this node has applied them. */
    public long count(long from, long to) {
        return revisions.stream().filter(at -> from <= at && at <= to).count();
    }

    @Override
    public void close() {
        open.remove(mark);
    }

    /** The trails of a node. */
    static final class Open {
        private final Map<String, WriteTrail> byMark = new ConcurrentHashMap<>();

        WriteTrail begin() {
            WriteTrail trail = new WriteTrail(byMark);
            byMark.put(trail.mark, trail);
            return trail;
        }

        void executed(List<Request> requests, List<Result> results) {
            if (byMark.isEmpty()) {
                return;
            }
            for (int i = 0; i < requests.size(); i++) {
                WriteTrail trail = byMark.get(requests.get(i).owner());
                if (trail != null
                        && results.get(i) instanceof Result.Keyed keyed
                        && !(keyed.result() instanceof KeyResult.Problem)) {
                    trail.revisions.add(keyed.revision());
                }
            }
        }
    }
}
