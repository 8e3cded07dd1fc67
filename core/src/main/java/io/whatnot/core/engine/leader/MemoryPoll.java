package io.whatnot.core.engine.leader;

import java.util.List;

/** Asks the other nodes for their memory each second, and publishes the {@link MemoryLimit} that follows from it. */
final class MemoryPoll {
    private static final long ASK_MILLIS = 1_000;

    private final NodeParts node;
    private final TermLoop loop;
    private volatile MemoryLimit limit;

    MemoryPoll(NodeParts node, TermLoop loop) {
        this.node = node;
        this.loop = loop;
        this.limit = new MemoryLimit(node.endpoint(), node.log(), List.of());
    }

    void start() {
        if (node.log().memory().isKnown()) {
            ask();
        }
    }

    private void ask() {
        node.log().askLevels(loop.resuming(others -> {
            limit = new MemoryLimit(node.endpoint(), node.log(), others);
            loop.scheduleStep(ASK_MILLIS, this::ask);
        }));
    }

    /** For any thread. */
    MemoryLimit limit() {
        return limit;
    }
}
