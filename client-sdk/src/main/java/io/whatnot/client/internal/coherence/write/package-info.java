/**
 * The two ways to write a coherent cache. Each is one {@link Broadcast}.
 *
 * <ul>
 *   <li><b>Invalidating afterwards.</b> The {@link Invalidator} puts the keys of a {@link WriteSet} into the writer's {@link Registration}, which stands in for
 *       them if the writer dies first.
 *   <li><b>Hiding during the change.</b> A {@link Mark} hides the keys of a {@link MarkedCommit}, and an {@link Update} adds a lock.
 *       {@link OwnMarks} limits and ends those of single commits. A change whose end is unknown uses {@link SharedMarks}.
 * </ul>
 */
@NullMarked
@Internal
package io.whatnot.client.internal.coherence.write;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
