package io.whatnot.cli.admin;

import io.whatnot.client.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Asks the nodes for their status if the user has set no time-out. On a busy machine this process needs seconds to load
 * its classes, connect and log in. That must not count against the nodes, so their time begins with the first answer.
 */
final class StatusPoll {
    /** A node that is paused or cut off holds up the others' lines for so long. */
    static final Duration WAIT = Duration.ofSeconds(3);

    /** If even the first answer was slow, the others are likely to be slow too. */
    static final Duration WAIT_IF_BUSY = Duration.ofSeconds(10);

    private static final Duration ROUND = Duration.ofSeconds(1);

    /** With {@link #WAIT}, this makes the 10 s for which other commands wait. */
    private static final int ROUNDS_MAX = 7;

    /** Returns when all nodes have answered or failed, or after the given time. */
    interface Nodes {
        List<NodeStatus> ask(Duration wait) throws InterruptedException;
    }

    private StatusPoll() {}

    static List<NodeStatus> ask(Nodes nodes, LongSupplier nanoTime) throws InterruptedException {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            long began = nanoTime.getAsLong();
            List<NodeStatus> all = nodes.ask(ROUND);
            long answers = all.stream().filter(node -> node.problem().isEmpty()).count();
            boolean hasTimedOut = nanoTime.getAsLong() - began >= ROUND.toNanos();
            if (answers == all.size() || !hasTimedOut) {
                return all;
            }
            if (answers > 0) {
                return nodes.ask(round == 0 ? WAIT : WAIT_IF_BUSY);
            }
        }
        return nodes.ask(WAIT);
    }
}
