package io.whatnot.core.embedded;

import io.whatnot.core.platform.Platform;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A store that can go back in time, by a failover or a restore, and that can often prove that it has not. */
public interface RestorableStore extends Platform.RecordStore {
    /**
     * What a read has found.
     *
     * @param version null if there is no record
     * @param incarnation changes whenever the store may have gone back in time; empty if unknown
     * @param isIntact whether it is proven that no later version was lost. Never true without a record
     * @param neighbours the ports of all other instances that can have used this store, if these are on this machine and the
     *     record is not intact; otherwise null
     */
    record Reading(
            @Nullable Version version,
            String incarnation,
            boolean isIntact,
            @Nullable Set<Integer> neighbours) {}

    /** Reads the record. */
    Reading inspect() throws IOException;

    @Override
    default Optional<Version> read() throws IOException {
        return Optional.ofNullable(inspect().version());
    }
}
