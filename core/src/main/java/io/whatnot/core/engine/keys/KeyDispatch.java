package io.whatnot.core.engine.keys;

import io.whatnot.core.state.keys.KeyHistory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Moves watches through the changes: the live ones together, and those that are behind stream by stream. Both happen in
 * batches of bounded size. Used by the hub's thread.
 */
final class KeyDispatch {
    /** The most watches of a stream that share one batch of the history. */
    private static final int CATCHING_UP_MAX = 1_024;

    private final KeyWatches watches;
    private final KeyFeed feed;
    private final RecentChanges recent = new RecentChanges();

    /** The live watches have all changes up to this revision. */
    private long dispatched;
    /** The batch that follows, while it is on its way, and the live watches that have not got it yet. */
    private @Nullable ChangeBatch batch;

    private final Queue<KeyWatch> due = new ArrayDeque<>();

    KeyDispatch(KeyWatches watches, KeyFeed feed) {
        this.watches = watches;
        this.feed = feed;
    }

    long dispatched() {
        return dispatched;
    }

    /** Leaves out the changes up to a revision. No live watch may need them. */
    void skipTo(long revision) {
        dispatched = revision;
        batch = null;
        due.clear();
        feed.dropUpTo(revision);
        recent.restart(revision);
    }

    // ---- live watches

    /** Sends the live watches one batch. False if the turn is over first: until then, nothing else may be sent. */
    boolean sendBatch(KeyFeed.View view, KeyHistory history) {
        if (batch == null && dispatched >= view.state().revision()) {
            return true;
        }
        ChangeBatch sent = batch != null ? batch : begin(view, history);
        while (!due.isEmpty()) {
            if (watches.isTurnOver()) {
                return false;
            }
            KeyWatch watch = due.remove();
            if (!watch.watcher.isClosed()) {
                watches.guarded(watch.watcher, () -> sendLive(watch, sent));
            }
        }
        recent.add(sent);
        dispatched = sent.revision();
        batch = null;
        return true;
    }

    private ChangeBatch begin(KeyFeed.View view, KeyHistory history) {
        ChangeBatch next = feed.take(dispatched, view);
        if (next == null) {
            if (dispatched + 1 < history.oldestRevision()) {
                loseUpTo(history.oldestRevision() - 1);
            }
            next = read(history, dispatched, view.state().revision());
        }
        if (!watches.live.isEmpty()) {
            watches.live.containing(next.keys(), due::add);
        }
        watches.lookedAt(next.changes().size());
        batch = next;
        return next;
    }

    /** This node will never see the changes up to a revision. The watches that need them will find that out. */
    private void loseUpTo(long revision) {
        for (KeyWatcher watcher : watches.watchers) {
            for (KeyWatch watch : watcher.watches.values()) {
                if (watch.phase == KeyWatch.Phase.LIVE && watch.position < revision) {
                    watches.leaveBehind(watch, Math.max(watch.position, dispatched));
                }
            }
        }
        skipTo(revision);
    }

    private void sendLive(KeyWatch watch, ChangeBatch sent) {
        long position = watches.send(watch, sent);
        if (position < sent.revision()) {
            watches.leaveBehind(
                    watch, Math.max(position, sent.changes().get(0).change().revision() - 1));
        }
    }

    // ---- watches that are behind

    /**
     * Sends one batch to some watches of a stream that are behind. It takes those that are furthest behind, which then
     * meet the others and share their batches. But every second time it takes the nearest, so that they need not wait.
     */
    void catchUp(KeyWatcher watcher, KeyHistory history) {
        watcher.servesNearest = !watcher.servesNearest;
        Iterator<KeyWatch> inOrder =
                watcher.servesNearest ? watcher.behind.descendingIterator() : watcher.behind.iterator();
        KeyWatch first = watcher.servesNearest ? watcher.behind.last() : watcher.behind.first();
        long from = first.position;
        ChangeBatch next = recent.after(from);
        if (next == null && from + 1 < history.oldestRevision()) {
            watches.compact(first, history.oldestRevision());
            return;
        }
        ChangeBatch read = next != null ? next : read(history, from, dispatched);
        watches.lookedAt(read.changes().size());
        List<KeyWatch> served = new ArrayList<>();
        while (inOrder.hasNext() && served.size() < CATCHING_UP_MAX) {
            KeyWatch watch = inOrder.next();
            if (watch.position != from && (watch.position < from || watch.position >= read.revision())) {
                break;
            }
            served.add(watch);
        }
        for (KeyWatch watch : served) {
            long position = watches.send(watch, read);
            if (position == dispatched) {
                watches.goLive(watch, position);
            } else {
                watches.leaveBehind(watch, position);
            }
            if (watches.isTurnOver() || !watcher.sink.hasRoom()) {
                return;
            }
        }
    }

    private static ChangeBatch read(KeyHistory history, long after, long limit) {
        return ChangeBatch.read(after, limit, history.from(after + 1), SharedChange::new);
    }
}
