package io.whatnot.core.engine.keys;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.ingress.DirectCalls;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.State;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.Peer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Creates the key namespace when the node starts, and again after it was dropped or lost. */
final class NamespaceKeeper {
    private static final long SOON_MILLIS = 100;
    private static final long LATER_MILLIS = 1_000;

    private final String namespace;
    private final KeyService.Node node;
    private final DirectCalls calls;
    private final Scheduler scheduler;
    private final AtomicBoolean isCreating = new AtomicBoolean();
    /** The limit that has refused the last attempt; null if none has. */
    private volatile @Nullable Refused limit;

    /** Whether the last attempt found a namespace of this name with elements. */
    private volatile boolean isTaken;

    private volatile boolean closed;

    NamespaceKeeper(String namespace, KeyService.Node node, DirectCalls calls, Scheduler scheduler) {
        this.namespace = namespace;
        this.node = node;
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
        if (now.keys().space(namespace) == null && (!isTaken || !now.elements().hasNamespace(namespace))) {
            start();
        }
    }

    /**
     * Does not wait for the next attempt. After a loss of memory, the holder of a lock reclaims it and writes at once. If
     * that write came first, it would be an element, and the namespace could never hold keys again.
     */
    void leaderIsKnown() {
        if (!closed && node.state().keys().space(namespace) == null) {
            submit(answer -> {});
        }
    }

    /** Why the namespace can't be created; null if waiting for a moment may help. */
    @Nullable
    Refused obstacle() {
        return limit;
    }

    /** The refusal for a call that has waited for the namespace in vain. */
    Refused whyMissing() {
        return new Refused(ErrorCode.UNAVAILABLE, "the namespace " + namespace + " is being created; try again");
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
        Refused refused = answer.result() instanceof Refused why ? why : null;
        ErrorCode code = refused == null ? null : refused.code();
        limit = code == ErrorCode.RESOURCE_EXHAUSTED ? refused : null;
        isTaken = code == ErrorCode.UNSUPPORTED && !answer.notProposed();
        if (refused == null || isTaken) {
            // A follower gets the answer before it has applied the entry.
            scheduler.schedule(SOON_MILLIS, () -> {
                isCreating.set(false);
                applied(node.state());
            });
        } else {
            scheduler.schedule(obstacle() == null ? SOON_MILLIS : LATER_MILLIS, this::create);
        }
    }
}
