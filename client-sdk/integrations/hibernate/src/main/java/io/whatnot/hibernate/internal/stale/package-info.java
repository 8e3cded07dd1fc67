/**
 * Keeps Hibernate from writing stale state back to the database.
 *
 * <p>Hibernate returns an entity that it already has without a query, and an update sets all its columns. So if the entity was loaded
 * before a lease, or came from the second-level cache, the update can undo another writer's change. Such an entity gets an {@link
 * OldState}, and the {@link Verifier} compares it with the database before its first write. {@link DetachedEntities} does the same for a merge.
 *
 * <p>This package also works without the cache and its libraries.
 */
@Internal
@NullMarked
package io.whatnot.hibernate.internal.stale;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
