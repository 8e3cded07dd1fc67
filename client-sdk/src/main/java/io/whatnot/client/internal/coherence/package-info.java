/**
 * The protocol of a coherent cache, without its storage. Nothing here blocks, or has a thread or a clock of its own.
 *
 * <p>{@code caches.md}, beside {@code whatnot.proto}, has the rules and their reasons. A {@link CacheClient} has a {@link
 * CacheState} for each path, and each cache object of the application has a {@link Coherence}.
 *
 * <ul>
 *   <li><b>Reading.</b> A {@link Subscription} holds a lease, and the {@link ChangePoller} asks the leader for the written keys. They
 *       go into {@link WriteTimes}, with which each {@link Entry} compares the beginning of its load.
 *   <li><b>Writing.</b> A {@link Broadcast} puts the keys of a {@link WriteSet} into the writer's {@link Registration}, and waits for
 *       the readers. What fails goes to {@link PendingInvalidations}. An {@link Update} also holds a lease during the change.
 *   <li><b>Marking.</b> A {@link Mark} hides keys during a {@link MarkedCommit}. {@link OwnMarks} limits and deletes those of single
 *       commits. Other writes use {@link SharedMarks}, which the {@link MarkRenewal} keeps in force for long writers.
 *   <li><b>Locking.</b> A writer whose keys can't be put takes a {@link StripeLock} instead.
 * </ul>
 */
@NullMarked
@Internal
package io.whatnot.client.internal.coherence;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
