package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;

/**
 * A key as one put has left it.
 *
 * @param createRevision the revision of the first put since the key was last missing
 * @param modRevision the revision of this put
 * @param version the number of puts since {@code createRevision}, from 1 up
 * @param lease the key lease whose end deletes the key; 0 for none
 */
@Internal
public record KeyRecord(Key key, Value value, long createRevision, long modRevision, long version, long lease) {}
