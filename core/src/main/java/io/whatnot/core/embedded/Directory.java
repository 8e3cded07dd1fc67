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
     * @param wasMissing whether the caller was not on the list
     */
    record Listing(Map<String, Entry> entries, boolean wasMissing) {}

    /** Writes the caller's entry with this random number, and reads the list. */
    Listing enter(long nonce, boolean isOutsider) throws IOException;

    /** Enters the caller without a nonce. */
    @Override
    default List<String> endpoints() throws IOException {
        return List.copyOf(enter(0, false).entries().keySet());
    }

    /** Whether the instance at that endpoint has written this nonce here. The answer is never stale. */
    boolean hasNonce(String endpoint, long nonce) throws IOException;

    /** Takes these endpoints off the list. An instance that still runs enters itself again. */
    void remove(Collection<String> endpoints) throws IOException;

    /** The credentials that accept the keys in the directory; null if the instance has other TLS, or none. */
    @Nullable
    CurrentSecret secret();

    /** Whether it is proven that all other processes that can have had a session have died. */
    default boolean hasNoClientsBut(Collection<Identity> processes) throws IOException {
        return false;
    }

    /** A sentence on how to avoid the wait for a record that can't be proven; empty if there is no way. Does not block. */
    default String adviceOnWait() {
        return "";
    }

    /** A hash of the keys that this instance accepts. Does not block. */
    default int keysHash() {
        return 0;
    }

    /** Reads the keys again in the background, if this sign differs from that of the last call. Does not block. */
    default void followKeys(int sign) {}
}
