package io.whatnot.client.internal.coherence;

import io.whatnot.client.LeaseStamp;
import org.jspecify.annotations.Nullable;

/**
 * What a reader gets from the cluster for a new term of a stripe.
 *
 * @param stamp that of the SHARED lease
 * @param reading the notes, read after the grant. They count only if the stamp is still valid. Null if they could not be read
 * @param unread the reason why the read failed; null if it did not
 */
record Renewal(
        LeaseStamp stamp,
        @Nullable Reading reading,
        @Nullable Throwable unread) {}
