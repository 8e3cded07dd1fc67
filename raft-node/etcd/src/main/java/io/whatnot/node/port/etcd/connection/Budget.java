package io.whatnot.node.port.etcd.connection;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Memory that all connections share. A connection may hold at most as much as is still free. So one greedy connection
 * gets half of it, and n of them leave 1/(n+1) to the others. Switches call this a dynamic threshold.
 */
final class Budget {
    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    Budget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    long used() {
        return used.get();
    }

    /** Whether less than a quarter is free. */
    boolean isScarce() {
        return bytesMax - used.get() < bytesMax / 4;
    }

    Share share() {
        return new Share();
    }

    /** The part of one connection. Threads that take at the same time may overshoot by one item each. */
    final class Share {
        private final AtomicLong held = new AtomicLong();

        long held() {
            return held.get();
        }

        boolean fits(long bytes) {
            return held.get() + bytes <= bytesMax - used.get();
        }

        boolean tryTake(long bytes) {
            if (!fits(bytes)) {
                return false;
            }
            take(bytes);
            return true;
        }

        /** Counts bytes that exist already, whether they fit or not. */
        void take(long bytes) {
            held.addAndGet(bytes);
            used.addAndGet(bytes);
        }

        void release(long bytes) {
            if (bytes != 0) {
                take(-bytes);
            }
        }
    }
}
