package io.whatnot.core.state.tree;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;

/**
 * What is registered at a path.
 *
 * @param value what it holds
 * @param version 1 when it was registered, one more with every put
 * @param createRevision when it was registered
 * @param modRevision when it last changed
 * @param actor who changed it last
 * @param ttlMillis the time without a put after which it is deleted; 0 for never
 * @param deadlineMillis when the ttl expires, in cluster time; 0 for never
 * @param ephemeralSession the session whose end deletes it; 0 for none
 */
public record Element(
        Value value,
        long version,
        long createRevision,
        long modRevision,
        Actor actor,
        long ttlMillis,
        long deadlineMillis,
        long ephemeralSession) {
    /** Whether the element has a ttl or is ephemeral. Such an element can't have children. */
    public boolean isPassing() {
        return ttlMillis != 0 || ephemeralSession != 0;
    }

    /** Whether a message or a write with temporary parents has created it, so that it ends with its last child. Don't ask a root. */
    public boolean isTemporaryParent() {
        return actor.equals(Actor.CLUSTER);
    }

    /** The element as clients see it. */
    public ElementView view(AbsolutePath path) {
        return view(path, true);
    }

    /** The element as clients see it, with its value or without. */
    public ElementView view(AbsolutePath path, boolean withValue) {
        return new ElementView(
                path,
                withValue ? value : Value.NONE,
                version,
                new Revision(createRevision),
                new Revision(modRevision),
                actor,
                ttlMillis,
                ephemeralSession);
    }
}
