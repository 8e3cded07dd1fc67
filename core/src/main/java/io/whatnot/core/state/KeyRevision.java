package io.whatnot.core.state;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyPaths;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The changes of keys in one namespace at one revision, for watches. It only refers to the records, and builds no path
 * and no event until a watch of paths needs them.
 *
 * @param changes in their order. Only the step of this revision adds to the list
 * @param isTooLarge whether they exceed {@code eventsMax} or {@code eventBytesMax}: a gap for watches of paths
 */
public record KeyRevision(
        String namespace,
        long revision,
        Cause cause,
        Actor actor,
        long timeMillis,
        List<KeyChange> changes,
        boolean isTooLarge) {
    private static final long CHANGE_BYTES = 128;

    /** The estimated size of a change's event. */
    public static long bytes(KeyChange change) {
        return CHANGE_BYTES + change.key().size() + valueBytes(change.after()) + valueBytes(change.before());
    }

    private static int valueBytes(@Nullable KeyRecord record) {
        return record == null ? 0 : record.value().size();
    }

    KeyRevision asTooLarge() {
        return isTooLarge ? this : new KeyRevision(namespace, revision, cause, actor, timeMillis, changes, true);
    }

    /** This revision as watches of paths keep it: without its changes if it is too large. */
    public KeyRevision forPaths() {
        return isTooLarge ? new KeyRevision(namespace, revision, cause, actor, timeMillis, List.of(), true) : this;
    }

    /** About how much memory the keys and values take that it refers to. */
    public long bytes() {
        long bytes = 0;
        for (int i = 0; i < changes.size(); i++) {
            bytes += bytes(changes.get(i));
        }
        return bytes;
    }

    /** Builds the events of the keys that have a path. */
    public List<WatchEvent> events() {
        List<WatchEvent> events = new ArrayList<>(changes.size());
        for (KeyChange change : changes) {
            AbsolutePath path = KeyPaths.pathOf(change.key());
            if (path != null) {
                events.add(event(events.size(), path, change.after(), change.before()));
            }
        }
        return events;
    }

    private WatchEvent event(int index, AbsolutePath path, @Nullable KeyRecord after, @Nullable KeyRecord before) {
        return new WatchEvent(
                namespace,
                new Revision(revision),
                index,
                path,
                after == null ? Change.DELETED : before == null ? Change.ADDED : Change.EDITED,
                cause,
                actor,
                timeMillis,
                after == null ? null : after.value(),
                before == null ? null : before.value(),
                Objects.requireNonNull(after == null ? before : after).version(),
                null,
                null,
                "");
    }
}
