/**
 * The protocol of a coherent cache, without its storage. Nothing here blocks, or has a thread or a clock of its own.
 *
 * <p>Keys map to stripes. A reader serves an entry only while it holds the cached SHARED lease of the entry's stripe. A writer takes
 * the EXCLUSIVE lease, adds its key to the stripe's {@linkplain Notes notes}, and only then changes the data. A reader that has the
 * lease again reads the notes and drops the noted keys. If the notes can't prove what has changed, it drops the whole stripe.
 *
 * <p>A writer {@linkplain Registration registers} for its session, and {@linkplain Debt owes} what it fails to invalidate. Readers
 * {@linkplain WritersWatch watch} the registrations, and drop the cache when one ends with its session.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.coherence;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
