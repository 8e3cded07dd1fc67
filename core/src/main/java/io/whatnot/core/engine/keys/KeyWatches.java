package io.whatnot.core.engine.keys;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The streams and watches of a node, and the changes of their phases. Used by the hub's thread. */
final class KeyWatches {
    private static final Logger LOG = LoggerFactory.getLogger(KeyWatches.class);

    /** The work after which a turn yields the thread. A unit is a message, a KiB in it, or 16 changes looked at. */
    private static final int TURN_WORK = 2_000;

    final Set<KeyWatcher> watchers = new LinkedHashSet<>();
    /** The streams that may have something to do, in the order in which they are served. */
    final Set<KeyWatcher> ready = new LinkedHashSet<>();

    final RangeIndex<KeyWatch> live = new RangeIndex<>();

    private final KeyWatchQuota quota;
    private final AtomicInteger count = new AtomicInteger();
    private final Set<KeyWatcher> unflushed = new LinkedHashSet<>();
    private long serial;
    private long work;

    KeyWatches(KeyWatchQuota quota) {
        this.quota = quota;
    }

    /** The number of watches. Thread-safe. */
    int count() {
        return count.get();
    }

    // ---- turns

    void worked(long units) {
        work += units;
    }

    void lookedAt(int changes) {
        work += changes / 16;
    }

    /** Streams get as much work as the live watches, however much these have needed. */
    void beginServing() {
        work = 0;
    }

    boolean isTurnOver() {
        return work >= TURN_WORK;
    }

    /** Sends what the turn has produced. */
    void endTurn() {
        work = 0;
        for (KeyWatcher watcher : unflushed) {
            if (!watcher.isClosed()) {
                guarded(watcher, watcher.sink::flush);
            }
        }
        unflushed.clear();
    }

    /** The sink of a stream, for one message. */
    KeyWatchSink sinkOf(KeyWatcher watcher) {
        work++;
        unflushed.add(watcher);
        return watcher.sink;
    }

    /** Runs a step for one stream. A bug in it, or in its sink, ends only that stream. */
    void guarded(KeyWatcher watcher, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | AssertionError bug) {
            LOG.error("a stream of key watches failed, and ends", bug);
            end(watcher, failure(bug));
        }
    }

    static Refused failure(Throwable bug) {
        return new Refused(ErrorCode.UNAVAILABLE, "the watches failed on this node (" + bug + "); watch again");
    }

    // ---- watches

    /** Adds a live watch, which the quota has admitted. */
    KeyWatch add(KeyWatcher watcher, long id, KeyWatchRequest request, long position) {
        KeyWatch watch = new KeyWatch(watcher, id, request, serial++);
        watch.position = position;
        watcher.watches.put(id, watch);
        live.add(watch);
        if (request.wantsProgress()) {
            watcher.wantingProgress.add(watch);
        }
        count.incrementAndGet();
        return watch;
    }

    /** Sends a watch its changes of a batch, as far as its stream has room. Returns the position that it reaches. */
    long send(KeyWatch watch, ChangeBatch batch) {
        long position = Math.max(watch.position, batch.after());
        work++;
        while (position < batch.revision() && watch.watcher.sink.hasRoom()) {
            ChangeBatch.Part part = batch.partFor(watch.request, position);
            if (!part.changes().isEmpty()) {
                sinkOf(watch.watcher).changed(watch.id, watch.request, part.changes(), part.revision());
                watch.wasServed = true;
                work += part.bytes() >> 10;
            }
            position = part.revision();
        }
        return position;
    }

    void leaveBehind(KeyWatch watch, long position) {
        leavePhase(watch);
        watch.phase = KeyWatch.Phase.BEHIND;
        watch.position = position;
        watch.watcher.behind.add(watch);
        ready.add(watch.watcher);
    }

    void goLive(KeyWatch watch, long position) {
        leavePhase(watch);
        watch.phase = KeyWatch.Phase.LIVE;
        watch.position = position;
        live.add(watch);
    }

    void compact(KeyWatch watch, long oldestRevision) {
        leavePhase(watch);
        watch.phase = KeyWatch.Phase.COMPACTED;
        watch.watcher.compactedCount++;
        sinkOf(watch.watcher).compacted(watch.id, oldestRevision);
    }

    void remove(KeyWatch watch) {
        leavePhase(watch);
        watch.watcher.watches.remove(watch.id);
        watch.watcher.wantingProgress.remove(watch);
        watch.watcher.early.remove(watch);
        quota.release(watch);
        count.decrementAndGet();
    }

    private void leavePhase(KeyWatch watch) {
        switch (watch.phase) {
            case LIVE -> live.remove(watch);
            case BEHIND -> watch.watcher.behind.remove(watch);
            case COMPACTED -> watch.watcher.compactedCount--;
        }
    }

    // ---- streams

    /** Ends a stream with its watches. Its sink hears why, unless the client has closed it. */
    void end(KeyWatcher watcher, @Nullable Refused why) {
        boolean wasOpen = !watcher.isClosed();
        watcher.shut();
        watchers.remove(watcher);
        ready.remove(watcher);
        new ArrayList<>(watcher.watches.values()).forEach(this::remove);
        if (wasOpen && why != null) {
            try {
                watcher.sink.ended(why);
            } catch (RuntimeException | AssertionError bug) {
                LOG.error("the end of a stream of key watches could not be sent", bug);
            }
        }
    }

    /** The streams, in a list that stays as it is while some of them end. */
    List<KeyWatcher> allWatchers() {
        return new ArrayList<>(watchers);
    }
}
