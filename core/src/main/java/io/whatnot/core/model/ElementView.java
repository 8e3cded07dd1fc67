package io.whatnot.core.model;

import org.jspecify.annotations.Nullable;

/**
 * A registered element, as a read or a watch's initial state shows it.
 *
 * @param path the path of the element
 * @param value the value; {@link Value#NONE} if the element was only registered, or if the listing omits values
 * @param version starts at 1 on registration, and increases by one with every later put. 0 for a child in a key
 *     namespace that is no key, but has keys below it
 * @param createRevision when it was registered
 * @param modRevision when it last changed
 * @param actor who changed it last; unknown in a key namespace
 * @param ttlMillis the element is deleted after this time without a put; 0 for never. For a key, the ttl of its lease
 * @param ephemeralSession the session whose end deletes it; 0 for none
 * @param prune the pruning policy in force, in the answer to a read of a single element; null if there is none, and in
 *     listings
 */
public record ElementView(
        AbsolutePath path,
        Value value,
        long version,
        Revision createRevision,
        Revision modRevision,
        Actor actor,
        long ttlMillis,
        long ephemeralSession,
        @Nullable PruneView prune) {
    /** An element as listings show it. */
    public ElementView(
            AbsolutePath path,
            Value value,
            long version,
            Revision createRevision,
            Revision modRevision,
            Actor actor,
            long ttlMillis,
            long ephemeralSession) {
        this(path, value, version, createRevision, modRevision, actor, ttlMillis, ephemeralSession, null);
    }

    /** Returns a copy with the given effective pruning policy. */
    public ElementView pruned(@Nullable PruneView by) {
        return new ElementView(
                path, value, version, createRevision, modRevision, actor, ttlMillis, ephemeralSession, by);
    }
}
