/**
 * Reading a coherent cache. A {@link Subscription} holds a lease, and the {@link ChangePoller} asks the leader for the written keys. They
 * go into the {@link KnownWrites}, with whose {@link WriteTimes} each {@link Entry} compares the beginning of its load.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.coherence.read;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
