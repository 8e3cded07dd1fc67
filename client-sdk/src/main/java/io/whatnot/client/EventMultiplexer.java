package io.whatnot.client;

/**
 * One watch for many subscribers in this process. Created by {@link WatchRequest#multiplex}. Each subscriber has its own queue,
 * and chooses what happens when the queue is full. So a slow subscriber delays neither the other subscribers nor the watch. Safe
 * for use by many threads.
 */
public interface EventMultiplexer extends AutoCloseable {
    /** What happens when a subscriber's queue is full. The events of one revision always stay together. */
    enum WhenFull {
        /** Drops the oldest events. {@link Subscriber#dropped} gets their number; without that method, a gap precedes the next events. */
        DROP_OLDEST,
        /**
         * Keeps only the newest change of each element in the queue, from the beginning. A lease that begins and ends in the queue
         * has no events. If the queue is still full, the subscriber gets the whole state again: {@link WatchListener#resynced}.
         */
        KEEP_NEWEST,
        /** Ends the subscription with RESOURCE_EXHAUSTED: {@link WatchListener#ended}. */
        END
    }

    /** Receives the events of the watch. */
    @FunctionalInterface
    interface Subscriber extends WatchListener {
        /** This number of events was dropped before the next events. */
        default void dropped(long events) {}
    }

    /**
     * Adds a subscriber. It gets the current state ({@link WatchListener#initialState}), and then all changes.
     *
     * @param capacity the size of its queue in events, at least 1; the events of one revision may exceed it
     */
    WatchSubscription subscribe(int capacity, WhenFull whenFull, Subscriber subscriber);

    /** Ends the watch. The subscribers get no more calls. */
    @Override
    void close();
}
