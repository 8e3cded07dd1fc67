package io.whatnot.node.net;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Memory that all connections share. A connection may hold at most as much as is still free. So one greedy connection
 * gets half of it, and n of them leave 1/(n+1) to the others. Switches call this a dynamic threshold.
 */
public final class MemoryBudget {
    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    public MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public long used() {
        return used.get();
    }

    /** Whether less than a quarter is free. */
    public boolean isScarce() {
        return bytesMax - used.get() < bytesMax / 4;
    }

    public Share share() {
        return new Share();
    }

    /** The part of one connection. Threads that take at the same time may overshoot by one item each. */
    public final class Share {
        private final AtomicLong held = new AtomicLong();

        public long held() {
            return held.get();
        }

        public boolean fits(long bytes) {
            return held.get() + bytes <= bytesMax - used.get();
        }

        public boolean tryTake(long bytes) {
            if (!fits(bytes)) {
                return false;
            }
            take(bytes);
            return true;
        }

        /** Counts bytes that exist already, whether they fit or not. */
        public void take(long bytes) {
            held.addAndGet(bytes);
            used.addAndGet(bytes);
        }

        public void release(long bytes) {
            if (bytes != 0) {
                take(-bytes);
            }
        }
    }
}
