package io.whatnot.core.engine.watch;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.EventCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.access.Rights;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a watch sees. Watches with equal selections share the work for a revision, and its result.
 *
 * @param previousValue whether events include the previous value
 * @param rights filters the events; null if the client may watch everything below the path
 */
record Selection(
        String namespace,
        AbsolutePath path,
        boolean recursive,
        Set<Change> changes,
        boolean previousValue,
        @Nullable Rights rights) {

    /**
     * Reads the selection from a client's request.
     *
     * @throws IllegalArgumentException if the namespace, the path or a change is invalid
     */
    static Selection of(V1.StartWatch start) {
        Set<Change> changes = start.getChangesCount() == 0 ? EnumSet.allOf(Change.class) : EnumSet.noneOf(Change.class);
        start.getChangesList().forEach(change -> changes.add(EventCodec.decode(change)));
        return new Selection(
                new NamespaceCommand.Create(start.getNamespace()).namespace(), // validates the name
                AbsolutePath.parse(start.getPath()),
                start.getRecursive(),
                changes,
                start.getPreviousValue(),
                null);
    }

    Selection with(@Nullable Rights other) {
        return new Selection(namespace, path, recursive, changes, previousValue, other);
    }

    /** Whether the event also concerns the watches of all paths below its own. */
    static boolean isOfPrefixLock(WatchEvent event) {
        return event.target() != null && event.target().scope() == Scope.PREFIX;
    }

    boolean wantsLocks() {
        return changes.contains(Change.LOCKED) || changes.contains(Change.UNLOCKED);
    }

    boolean matches(WatchEvent event) {
        if (!changes.contains(event.change())) {
            return false;
        }
        AbsolutePath changed = event.path();
        boolean isInside = recursive ? changed.startsWith(path) : changed.equals(path);
        if (!isOfPrefixLock(event)) {
            return isInside && shows(changed);
        }
        // As in a query for locks, a prefix lock is visible to those who may see anything that it covers.
        return isInside ? rights == null || rights.reaches(Right.WATCH, namespace, changed) : path.startsWith(changed);
    }

    /** Whether the client may see an element that the watch covers. */
    boolean shows(AbsolutePath element) {
        return rights == null || rights.allows(Right.WATCH, namespace, element);
    }
}
