package io.whatnot.node.members.elastic.model;

/** Hashes of 64 bits. Among n states, two share one with a probability of about n^2 / 2^65. */
final class Fingerprint {
    private Fingerprint() {}

    static long mix(long hash, long value) {
        long mixed = (hash ^ hash >>> 31) * 0xbf58476d1ce4e5b9L + value + 0x9e3779b97f4a7c15L;
        return (mixed ^ mixed >>> 29) * 0x94d049bb133111ebL;
    }
}
