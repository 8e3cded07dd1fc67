package io.whatnot.client.internal.coherence.read;

/** What the simulation needs of a reader beyond its methods. */
public final class ReaderInsides {
    private ReaderInsides() {}

    public static void forget(KnownWrites cache) {
        cache.times.clear();
    }
}
