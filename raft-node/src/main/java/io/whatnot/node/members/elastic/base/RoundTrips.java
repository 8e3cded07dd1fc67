package io.whatnot.node.members.elastic.base;

/** How long the other instances have lately taken to answer. Time-outs follow it, so that a slow cluster is not taken for a dead one. */
public final class RoundTrips {
    public static final long MILLIS_MAX = 5_000;

    private static final long REMEMBER_MILLIS = 10_000;

    private final Loop loop;
    private long slowestMillis;
    private long slowestAt;

    RoundTrips(Loop loop) {
        this.loop = loop;
    }

    void answered(long sentAt) {
        long millis = Math.min(MILLIS_MAX, loop.now() - sentAt);
        if (millis >= slowestMillis || loop.now() - slowestAt >= REMEMBER_MILLIS) {
            slowestMillis = millis;
            slowestAt = loop.now();
        }
    }

    public long slowestMillis() {
        return loop.now() - slowestAt < 2 * REMEMBER_MILLIS ? slowestMillis : 0;
    }

    /** The usual time for an answer, or more while answers are slow. */
    public long patience(long usualMillis) {
        return Math.max(usualMillis, 2 * slowestMillis());
    }
}
