package io.whatnot.client;

import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A copy of all values below a path in this process, which follows every change. Created by {@link Namespace#cache}.
 *
 * <p><b>Reads</b> take less than a microsecond and no lock. Any number of threads can read.
 *
 * <p><b>Consistency.</b> The cache always shows the subtree at one revision. All changes of a transaction become visible
 * together. The cache is usually some milliseconds behind the cluster. It never goes back in time. After a reconnect it misses
 * nothing: if no node has the missed changes any more, it reads everything again. While no node can be reached, it shows the last
 * known values, and {@link NamespaceManager#health} reports it. {@link #await} waits for a revision, such as that of your own last
 * write.
 *
 * <p><b>If the cluster is created anew,</b> the cache reads everything again, and its revisions begin anew. Until it has the new
 * values, it shows the old ones with the revision 0.
 *
 * <p><b>Contents:</b> all elements with a value. The cache does not contain elements without a value, or the element at the path
 * itself.
 *
 * <p><b>Values that can't be parsed</b> don't stop the cache. It keeps the previous value of the element, if there is one. It
 * notifies the listeners and logs a warning, and {@link Contents#unreadable} lists the paths until the values are correct. A
 * process that starts later has no previous value, so its {@code get} returns nothing.
 *
 * @param <V> the type of the parsed values; should be immutable, because all readers share them
 */
public interface SubtreeCache<V> extends AutoCloseable {
    /**
     * The value at a path; empty if there is none, or if it could never be parsed.
     *
     * @throws IllegalArgumentException if the path is not below the path of the cache
     * @throws io.whatnot.core.model.PathException if the path is invalid
     * @throws WhatnotException if the cluster has ended the watch: see {@link Listener#ended}
     */
    Optional<V> get(String path);

    /**
     * All values at one revision. The result never changes, and is not a copy, so this is fast.
     *
     * @throws WhatnotException if the cluster has ended the watch: see {@link Listener#ended}
     */
    Contents<V> contents();

    /** The revision that the cache shows. It follows the cluster's within a second, even without changes in the subtree. */
    Revision revision();

    /**
     * Waits until the cache shows this revision or a later one.
     *
     * @throws WhatnotException TIMEOUT if the cache did not reach it in time; UNAVAILABLE if the cache is closed; or the reason
     *     why the cluster has ended the watch
     * @throws InterruptedException if interrupted
     */
    void await(Revision revision, Duration atMost) throws InterruptedException;

    /** Adds a listener. It first gets all current values as {@link ValuePut}, and then every change. */
    void addListener(Listener<V> listener);

    /** Removes a listener. A call that is already running completes. Does nothing if the listener was not added. */
    void removeListener(Listener<V> listener);

    /** Stops following changes. The cache keeps its last values; listeners get no more calls. A second call does nothing. */
    @Override
    void close();

    /**
     * Converts the value of an element. If it throws an exception or returns null, the value can't be parsed.
     *
     * @param <V> the type of its results
     */
    @FunctionalInterface
    interface Parser<V> {
        /** Parses a value. Called once for each change of an element. The cache waits for it. */
        V parse(Value value) throws Exception;
    }

    /**
     * All values of the cache at one revision. Never changes.
     *
     * @param <V> the type of the parsed values
     */
    interface Contents<V> {
        /** The revision. */
        Revision revision();

        /** The values by path, in the order of paths. Unmodifiable, and no copy. */
        Map<String, V> values();

        /** The values below a path, in the order of paths. Unmodifiable. Takes time only for these values, however many others there are. */
        Map<String, V> below(String path);

        /**
         * The value at a path with its version, for a compare-and-set; empty if there is none. If the current value can't be parsed, it is the
         * previous one with the previous version.
         */
        Optional<Versioned<V>> versioned(String path);

        /** The paths whose current values can't be parsed, with the reasons. Takes O(n). */
        Map<String, Exception> unreadable();

        /**
         * The digest of the values. It equals {@link SubtreeDigest#of} the servers' listing at the same revision, unless there is
         * a bug. Takes no time.
         */
        SubtreeDigest digest();
    }

    /**
     * A value, and what its element had when the value was put.
     *
     * @param <V> the type of the parsed values
     * @param value the value
     * @param version see {@link Put#ifVersion}
     * @param modRevision see {@link Put#ifModRevision}, which also notices that an element was deleted and created again
     */
    record Versioned<V>(V value, long version, Revision modRevision) {}

    /**
     * Receives changes, one call at a time, on a thread of the SDK. It may block: this delays neither the cache nor other
     * listeners. A slow listener gets the changes of several revisions in one call, with only the last change of each value. Its
     * exceptions are logged.
     *
     * @param <V> the type of the parsed values
     */
    @FunctionalInterface
    interface Listener<V> {
        /**
         * The changes since the last call.
         *
         * @param at the new revision
         * @param changes at most one for each path, in the order of paths; empty only in the first call, if there are no values
         */
        void changed(Revision at, List<ValueChange<V>> changes);

        /**
         * The cluster has ended the watch, for example because the namespace was dropped or the user lost the right to watch.
         * From now on reads throw this exception, because the values would be out of date.
         */
        default void ended(WhatnotException why) {}
    }

    /**
     * A change of a value.
     *
     * @param <V> the type of the parsed values
     */
    sealed interface ValueChange<V> {
        /** The path. */
        String path();
    }

    /**
     * A value was added or changed.
     *
     * @param <V> the type of the parsed values
     * @param path the path
     * @param value the new value
     * @param before the previous value, if there was one
     */
    record ValuePut<V>(String path, V value, Optional<V> before) implements ValueChange<V> {}

    /**
     * A value was deleted, for any reason.
     *
     * @param <V> the type of the parsed values
     * @param path the path
     * @param before the deleted value; empty if it could never be parsed
     */
    record ValueDeleted<V>(String path, Optional<V> before) implements ValueChange<V> {}

    /**
     * A new value can't be parsed.
     *
     * @param <V> the type of the parsed values
     * @param path the path
     * @param why the exception of the parser
     * @param kept the previous value, which the cache still shows, if there was one
     */
    record ValueUnreadable<V>(String path, Exception why, Optional<V> kept) implements ValueChange<V> {}
}
