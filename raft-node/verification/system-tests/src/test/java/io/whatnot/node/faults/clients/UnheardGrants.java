package io.whatnot.node.faults.clients;

import java.util.concurrent.TimeUnit;

/**
 * Finds out, while a client waits for a lock, whether the cluster has granted it long ago (I19). The cluster is asked over
 * the connection on which the grant should have come. One answer proves nothing, for the grant may be on its way; after
 * several, with time between them, there was a chance to hear of it, and to connect anew.
 */
final class UnheardGrants {
    private static final int ANSWERS = 3;
    private static final long NANOS = TimeUnit.SECONDS.toNanos(5);

    private int answers;
    private long firstNanos;

    /**
     * The cluster has said who holds the lock, and the client still waits for it.
     *
     * @param nanos when
     * @param byUs whether it is this very request that the lock was granted to
     * @return whether the client should have heard of that by now
     */
    boolean isUnheard(long nanos, boolean byUs) {
        if (!byUs) {
            answers = 0;
            return false;
        }
        if (answers++ == 0) {
            firstNanos = nanos;
        }
        return answers >= ANSWERS && nanos - firstNanos >= NANOS;
    }
}
