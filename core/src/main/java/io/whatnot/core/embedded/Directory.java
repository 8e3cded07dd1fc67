package io.whatnot.core.embedded;

import io.whatnot.core.platform.Platform;
import io.whatnot.core.wire.CurrentSecret;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A platform whose list the instances keep themselves. An instance enters itself when it reads the list, and the leader removes
 * those that it does not hear from. A directory can be copied or emptied, so its content alone proves nothing. Its proofs of death
 * are never false.
 */
public interface Directory extends Platform {
    /**
     * A listed instance.
     *
     * @param version changes whenever it enters itself
     * @param peerPort where other instances reach it; 0 for the port after that of its endpoint
     * @param isOutsider whether it has seen a cluster at work, and has never reached one
     */
    record Entry(long version, int peerPort, boolean isOutsider) {}

    /**
     * What an instance has found. It may be stale.
     *
     * @param entries by endpoint, with the caller
     * @param recordVersion changes with each write of the record; 0 if there is none
     * @param wasMissing whether the caller was not on the list
     * @param incarnation changes whenever the directory may have gone back in time; empty if unknown
     */
    record Listing(Map<String, Entry> entries, long recordVersion, boolean wasMissing, String incarnation) {}

    /** Writes the caller's entry with this random number, and reads the list. */
    Listing enter(long nonce, boolean isOutsider) throws IOException;

    /** Enters the caller without a nonce. */
    @Override
    default List<String> endpoints() throws IOException {
        return List.copyOf(enter(0, false).entries().keySet());
    }

    /** Whether each start that finds no living cluster waits for the fence and a recovery, whatever the record says. Does not block. */
    default boolean alwaysAwaitsFence() {
        return false;
    }

    /** Whether the instance at that endpoint has written this nonce here. The answer is never stale. */
    boolean hasNonce(String endpoint, long nonce) throws IOException;

    /** Takes these endpoints off the list. An instance that still runs enters itself again. */
    void remove(Collection<String> endpoints) throws IOException;

    /** The secret that the directory keeps, as of the last call of {@link #enter}; null if it keeps none. */
    @Nullable
    CurrentSecret secret();

    /** The next call of {@link #enter} that succeeds gives the directory a new secret. Does not block. */
    void discardSecret();
}
