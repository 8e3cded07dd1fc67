package io.whatnot.core.testing.etcd;

import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.model.Revision;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks watches. Each response must have exactly the changes between the response before it and its own revision. That
 * excludes duplicates, holes, a wrong order, a split revision and early progress. A client that resumes after its last
 * response therefore misses nothing.
 */
final class KeyWatchChecker {
    static final String COMPLETE = "I27 a watch of keys has every change up to its revision, once and in order";

    private final Journal journal;
    private final Sightings sightings;
    private final Compactions compactions;
    private final BiConsumer<String, String> violated;
    private long judged;
    private long compacted;

    KeyWatchChecker(
            Journal journal, Sightings sightings, Compactions compactions, BiConsumer<String, String> violated) {
        this.journal = journal;
        this.sightings = sightings;
        this.compactions = compactions;
        this.violated = violated;
    }

    void check() {
        journal.watches.forEach(this::check);
    }

    private void check(Journal.Watch watch) {
        long position = watch.request().startRevision() - 1;
        for (Journal.Told told : watch.told()) {
            String wrong = null;
            if (told.news() instanceof WatchNews.Created created) {
                position = position < 0 ? created.revision() : position;
                long seen = sightings.highestBefore(watch.begunNanos(), watch.node());
                if (created.revision() < seen) {
                    violated.accept(CallChecker.NOT_BEHIND, watch + " is told " + created + " after revision " + seen);
                }
            } else if (told.news() instanceof WatchNews.Reached reached) {
                wrong = faultOf(watch.request(), position, reached);
                position = reached.revision();
            } else if (told.news() instanceof WatchNews.Compacted end) {
                compacted++;
                if (end.oldestRevision() <= position + 1 || !compactions.mayHaveDropped(position + 1, told.nanos())) {
                    wrong = "is told " + end + " after revision " + position + ", though the history has the next";
                }
            }
            if (wrong != null) {
                violated.accept(COMPLETE, watch + " " + wrong);
                return;
            }
        }
    }

    private @Nullable String faultOf(KeyWatchRequest request, long position, WatchNews.Reached reached) {
        if (reached.revision() < position) {
            return "goes back from revision " + position + " to " + reached;
        }
        if (Revision.epochOf(reached.revision()) != Revision.epochOf(position + 1)) {
            return "goes from revision " + position + " into another epoch: " + reached;
        }
        long known = journal.timeline.knownUntil(position);
        if (known < 0) {
            return null;
        }
        boolean isAllKnown = reached.revision() <= known;
        List<KeyEvent> got = reached.events().stream()
                .filter(event -> isAllKnown || event.revision() <= known)
                .toList();
        List<KeyEvent> expected = journal.timeline.events(position, Math.min(known, reached.revision())).stream()
                .filter(event -> request.range().contains(event.key()))
                .filter(event -> event.after() == null ? request.wantsDeletes() : request.wantsPuts())
                .map(event -> request.wantsPrevious() ? event : event.withoutPrevious())
                .toList();
        judged += got.size();
        return got.equals(expected) ? null : "is told " + reached + " after revision " + position + ", not " + expected;
    }

    String summary() {
        return "watches=" + journal.watches.size() + " events=" + judged + " compacted=" + compacted;
    }
}
