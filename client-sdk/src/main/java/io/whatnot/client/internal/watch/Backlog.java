package io.whatnot.client.internal.watch;

import java.util.function.IntSupplier;

/**
 * The bytes of events that the listeners of all watches have yet to process. Credit can't bound them, because a node sends each watch
 * at least a whole revision. So while they exceed the limit, a watch with more than an equal share leaves its node until its listener
 * has caught up. Guarded by the client lock.
 */
final class Backlog {
    private final long bytesMax;
    private final IntSupplier watches;
    private long bytes;

    Backlog(long bytesMax, IntSupplier watches) {
        this.bytesMax = bytesMax;
        this.watches = watches;
    }

    void add(long more) {
        bytes += more;
    }

    long share() {
        return bytesMax / Math.max(1, watches.getAsInt());
    }

    boolean hasNoRoomFor(long bytesOfWatch) {
        return bytes > bytesMax && bytesOfWatch > share();
    }
}
