package io.whatnot.cli.etcd;

import io.whatnot.core.model.KeyRange;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A store that a copy reads. It has no method that writes. */
interface Source {
    /** In the place of a revision. */
    long NOW = 0;

    /** The current revision. */
    long revision(KeyRange range) throws IOException;

    /**
     * The first keys of the range, in byte order. Empty if that many keys are too large for one answer.
     *
     * @throws Refusal if the revision is compacted
     */
    Optional<Page> page(KeyRange range, long revision, int limit) throws IOException;

    /** The ttl that the lease was granted with; empty if it has ended. */
    OptionalLong ttlSeconds(long lease) throws IOException;

    record Page(List<Entry> entries, boolean hasMore) {}
}
