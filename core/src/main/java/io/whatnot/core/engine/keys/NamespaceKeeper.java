package io.whatnot.core.engine.keys;

import io.whatnot.core.engine.Answer;
import io.whatnot.core.engine.ingress.DirectCalls;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.State;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.Peer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the key namespace when the node starts, and again after it was dropped or lost. */
final class NamespaceKeeper {
    private static final long SOON_MILLIS = 100;
    private static final long LATER_MILLIS = 1_000;

    private final String namespace;
    private final Supplier<State> state;
    private final DirectCalls calls;
    private final Scheduler scheduler;
    private final AtomicBoolean isCreating = new AtomicBoolean();
    private volatile @Nullable Refused obstacle;
    private volatile boolean closed;

    NamespaceKeeper(String namespace, Supplier<State> state, DirectCalls calls, Scheduler scheduler) {
        this.namespace = namespace;
        this.state = state;
        this.calls = calls;
        this.scheduler = scheduler;
    }

    /** Sends the command even if the namespace exists, because its entry also tells this node the cluster's time. */
    void start() {
        if (isCreating.compareAndSet(false, true)) {
            scheduler.schedule(0, this::create);
        }
    }

    /** A lock may have created a dropped namespace again, as an empty one for elements. */
    void applied(State now) {
        if (now.keys().space(namespace) == null
                && (obstacle == null || !now.elements().hasNamespace(namespace))) {
            start();
        }
    }

    /**
     * Does not wait for the next attempt. After a loss of memory, the holder of a lock reclaims it and writes at once. If
     * that write came first, it would be an element, and the namespace could never hold keys again.
     */
    void leaderIsKnown() {
        if (!closed && state.get().keys().space(namespace) == null) {
            submit(answer -> {});
        }
    }

    /** The limit that keeps the namespace from being created; null if there is none. */
    @Nullable
    Refused obstacle() {
        return obstacle;
    }

    void close() {
        closed = true;
    }

    private void create() {
        if (!closed) {
            submit(this::answered);
        }
    }

    private void submit(Answer.Sink sink) {
        calls.submit(KeyService.request(new KeyCommand.Create(namespace)), Peer.HERE, 0, sink);
    }

    private void answered(Answer answer) {
        if (answer.result() instanceof Refused refused) {
            boolean isForNow = refused.code() == ErrorCode.UNAVAILABLE || refused.code() == ErrorCode.RATE_LIMITED;
            boolean lacksLevel = refused.code() == ErrorCode.UNSUPPORTED && answer.notProposed();
            obstacle = refused.code() == ErrorCode.RESOURCE_EXHAUSTED ? refused : null;
            // If the name is taken, there is no use in asking again until that namespace is dropped.
            if (isForNow || answer.notProposed() || !state.get().elements().hasNamespace(namespace)) {
                boolean isSoon = isForNow || (lacksLevel && !state.get().isFounded());
                scheduler.schedule(isSoon ? SOON_MILLIS : LATER_MILLIS, this::create);
                return;
            }
        } else {
            obstacle = null;
        }
        scheduler.schedule(
                SOON_MILLIS,
                () -> { // a follower gets the answer before it has applied the entry
                    isCreating.set(false);
                    applied(state.get());
                });
    }
}
