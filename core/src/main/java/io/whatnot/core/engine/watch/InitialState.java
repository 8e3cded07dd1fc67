package io.whatnot.core.engine.watch;

import com.google.protobuf.MessageLite;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.CommonCodec;
import io.whatnot.core.protocol.EventCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.HeldTargets;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.rules.Trees;
import io.whatnot.core.state.session.Sessions;
import io.whatnot.core.state.tree.Element;
import io.whatnot.core.state.tree.Elements;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Sends the locks and elements that a watch covers, as of one revision, in parts. It copies nothing, but iterates over the immutable
 * state. So any number of watches share one state. A watch keeps only its own subtree alive, and the locks until it has sent them.
 */
final class InitialState {
    private static final int PART_BYTES = 128 << 10;

    private final long begunNanos;
    private long sentNanos;
    private long sentBytes;

    /** The holders of the locks that are left; null after the last. */
    private @Nullable Sessions sessions;

    private Iterator<HeldTargets.Held> locks = Collections.emptyIterator();
    private int lockIndex;

    /** The element at the watch's own path, until it is taken. */
    private Elements.@Nullable Placed own;

    private Iterator<Elements.Placed> below = Collections.emptyIterator();

    /** The lock or element that did not fit into the last part. */
    private @Nullable MessageLite next;

    InitialState(State state, Selection selection, long nowNanos) {
        this.begunNanos = nowNanos;
        this.sentNanos = nowNanos;
        String namespace = selection.namespace();
        AbsolutePath path = selection.path();
        if (!state.elements().hasNamespace(namespace)) {
            return;
        }
        if (selection.changes().contains(Change.LOCKED) || selection.changes().contains(Change.CLAIMED)) {
            sessions = state.sessions();
            locks = new HeldTargets(state.locks(), namespace, path, selection.recursive());
            dropLocksIfSent();
        }
        Element itself = Trees.get(state, namespace, path);
        own = itself == null ? null : new Elements.Placed(path, itself);
        if (selection.recursive()) {
            below = Trees.below(state, namespace, path, true, path);
        }
    }

    long begunNanos() {
        return begunNanos;
    }

    /** When it last made progress. */
    long sentNanos() {
        return sentNanos;
    }

    /** Records that the delay until now was not the client's. */
    void waitedUntil(long nowNanos) {
        sentNanos = nowNanos;
    }

    /** Whether it has turned out to need more than one full part. */
    boolean isLarge() {
        return sentBytes >= PART_BYTES;
    }

    /** Sends one part, or lets the connection wait for the window. Returns true after the last part. */
    boolean sendPart(Watch watch, SendWindow window, Budget budget, long nowNanos) {
        V1.State.Builder part = V1.State.newBuilder().setWatch(watch.id).setRevision(watch.cursor);
        long room = window.roomFor(watch.connection);
        long weight = 0;
        budget.spend(Budget.FRAME);
        for (int looks = 0; hasMore() && weight < PART_BYTES && looks < Budget.SHARE / Budget.ITEM; looks++) {
            MessageLite item = next != null ? next : take(watch);
            budget.spend(Budget.ITEM);
            next = null;
            if (item == null) {
                continue;
            }
            weight += weightOf(item);
            if (weight > room) {
                next = item;
                window.await(watch.connection, PART_BYTES);
                break;
            }
            watch.credit -= item.getSerializedSize();
            if (item instanceof V1.Event lock) {
                part.addLocks(lock);
            } else {
                part.addElements((V1.Element) item);
            }
        }
        boolean isLast = !hasMore();
        if (isLast || part.getLocksCount() + part.getElementsCount() > 0) {
            window.send(
                    watch.connection,
                    V1.WatchReply.newBuilder().setState(part.setLast(isLast)).build());
            budget.spend(weight / Budget.BYTES_IN_A_STEP);
            sentNanos = nowNanos;
            sentBytes += next == null ? weight : weight - weightOf(next);
        }
        return isLast;
    }

    private static int weightOf(MessageLite item) {
        return FrameSink.MESSAGE_BYTES + item.getSerializedSize();
    }

    /** Whether it still keeps the locks and sessions of all namespaces alive. */
    boolean hasLocksLeft() {
        return sessions != null;
    }

    private void dropLocksIfSent() {
        if (!locks.hasNext()) {
            sessions = null;
            locks = Collections.emptyIterator();
        }
    }

    private boolean hasMore() {
        return next != null || sessions != null || own != null || below.hasNext();
    }

    /** Returns the message for the next lock or element; null if the watch does not see it. */
    private @Nullable MessageLite take(Watch watch) {
        if (sessions != null) {
            WatchEvent event = eventOf(locks.next(), sessions, watch.cursor);
            dropLocksIfSent();
            if (!watch.selection.matches(event)) {
                return null;
            }
            lockIndex++;
            return EventCodec.encode(event, false);
        }
        Elements.Placed placed = own != null ? own : below.next();
        own = null;
        return watch.selection.shows(placed.path())
                ? CommonCodec.encode(placed.element().view(placed.path()))
                : null;
    }

    /** Repeats the event of the grant, at the revision of the state. */
    private WatchEvent eventOf(HeldTargets.Held held, Sessions holders, long revision) {
        Lease lease = held.lease();
        return new WatchEvent(
                lease.namespace(),
                new Revision(revision),
                lockIndex,
                held.target().path(),
                lease.isClaim() ? Change.CLAIMED : Change.LOCKED,
                Cause.REQUEST,
                holders.require(lease.id().session()).actor(),
                lease.sinceMillis(),
                null,
                null,
                0,
                new Token(lease.token()),
                held.target(),
                lease.label());
    }
}
