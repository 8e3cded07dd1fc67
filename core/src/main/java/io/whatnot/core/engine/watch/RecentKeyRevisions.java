package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.watch.EventHistory.Changes;
import io.whatnot.core.state.KeyRevision;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of keys on this node, in all key namespaces, so that a watch of paths can continue where it was.
 * Unlike an {@link EventHistory}, it copies nothing: the history in the state refers to the same records. Not
 * thread-safe.
 */
final class RecentKeyRevisions {
    private final int eventsMax;
    private final long bytesMax;
    /** Ascending by revision. The items before {@link #oldest} are null. */
    private final List<@Nullable KeyRevision> revisions = new ArrayList<>();

    private int oldest;
    private long events;
    private long bytes;

    RecentKeyRevisions(int eventsMax, long bytesMax) {
        this.eventsMax = eventsMax;
        this.bytesMax = bytesMax;
    }

    void add(KeyRevision added) {
        revisions.add(added);
        events += added.changes().size();
        bytes += added.bytes();
    }

    /** Removes and returns the oldest revision if the bounds are exceeded; otherwise null. The latest always stays. */
    @Nullable
    KeyRevision removeExcess() {
        if ((events <= eventsMax && bytes <= bytesMax) || revisions.size() - oldest <= 1) {
            return null;
        }
        KeyRevision removed = at(oldest);
        revisions.set(oldest++, null);
        events -= removed.changes().size();
        bytes -= removed.bytes();
        if (oldest > revisions.size() / 2) {
            revisions.subList(0, oldest).clear();
            oldest = 0;
        }
        return removed;
    }

    void clear() {
        revisions.clear();
        oldest = 0;
        events = 0;
        bytes = 0;
    }

    /** Supplies the changes of a namespace after a revision, and then null. Valid only until the next addition. */
    Supplier<@Nullable Changes> after(String namespace, long revision) {
        return new Supplier<@Nullable Changes>() {
            private int next = firstAfter(revision);

            @Override
            public @Nullable Changes get() {
                while (next < revisions.size()) {
                    KeyRevision each = at(next++);
                    if (each.namespace().equals(namespace)) {
                        return changesOf(each);
                    }
                }
                return null;
            }
        };
    }

    static Changes changesOf(KeyRevision keys) {
        return new Changes(
                keys.revision(), keys.events().stream().map(SharedEvent::new).toList(), false);
    }

    private int firstAfter(long revision) {
        int low = oldest;
        int high = revisions.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (at(middle).revision() <= revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private KeyRevision at(int index) {
        return Objects.requireNonNull(revisions.get(index));
    }
}
