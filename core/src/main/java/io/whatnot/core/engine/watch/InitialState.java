package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.read.HeldStates;
import io.whatnot.core.protocol.CommonCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.rules.Trees;
import io.whatnot.core.state.tree.Element;
import io.whatnot.core.state.tree.Elements;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * Sends a watch's initial elements, as of one revision, to its client in parts. If they cannot all be sent at once,
 * {@link HeldStates} keeps the state for a limited time: a client that does not read must not keep old states in
 * memory.
 */
final class InitialState {
    private static final int PART_BYTES = 128 << 10;

    private final State state;
    private final HeldStates heldStates;
    private final Iterator<Elements.Placed> left;
    /** The state's id in {@link HeldStates}; 0 if it is not held. */
    private long view;

    /** Selects the elements that the watch covers. */
    InitialState(State state, Watch watch, HeldStates heldStates) {
        this.state = state;
        this.heldStates = heldStates;
        this.left = covered(state, watch);
    }

    private static Iterator<Elements.Placed> covered(State state, Watch watch) {
        if (!state.elements().hasNamespace(watch.namespace)) {
            return Collections.emptyIterator();
        }
        List<Elements.Placed> own = new ArrayList<>();
        Element itself = Trees.get(state, watch.namespace, watch.path);
        if (itself != null) {
            own.add(new Elements.Placed(watch.path, itself));
        }
        if (!watch.recursive) {
            return own.iterator();
        }
        Iterator<Elements.Placed> first = own.iterator();
        Iterator<Elements.Placed> below = Trees.below(state, watch.namespace, watch.path, true, watch.path);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return first.hasNext() || below.hasNext();
            }

            @Override
            public Elements.Placed next() {
                return first.hasNext() ? first.next() : below.next();
            }
        };
    }

    /** Whether the state was evicted, because the client did not read it in time or too many states are held. */
    boolean isLost() {
        return view != 0 && heldStates.get(view) == null;
    }

    /** Holds the state so that the remaining parts can be sent later. */
    void hold() {
        if (view == 0) {
            view = heldStates.hold(state);
        }
    }

    /** Releases the state if it is held. */
    void release() {
        if (view != 0) {
            heldStates.release(view);
            view = 0;
        }
    }

    /** Sends one part; returns true if it was the last. */
    boolean sendPart(Watch watch) {
        V1.State.Builder part = V1.State.newBuilder().setWatch(watch.id).setRevision(watch.cursor);
        int bytes = 0;
        while (left.hasNext() && bytes < PART_BYTES) {
            Elements.Placed placed = left.next();
            if (!watch.mayTell(placed.path())) {
                continue;
            }
            V1.Element element = CommonCodec.encode(placed.element().view(placed.path()));
            part.addElements(element);
            bytes += element.getSerializedSize();
        }
        boolean last = !left.hasNext();
        watch.connection.send(
                V1.WatchReply.newBuilder().setState(part.setLast(last)).build());
        watch.credit -= bytes;
        return last;
    }
}
