package io.whatnot.client.internal.session;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered releases of a session for which the application has not waited. Guarded by the client lock.
 *
 * <p>The application takes these leases for released, so its later commands must not overtake the releases. A connection keeps the
 * order, but a release can be lost in an election while the next command is not. So each command names the latest of these releases
 * before it, and the cluster refuses the command for now if that release has not arrived. Releases name their predecessors too, so one
 * number stands for all of them.
 */
final class AsyncReleases {
    /** Beyond this number, the application waits for its releases. */
    static final int UNCONFIRMED_MAX = 256;

    /** By their sequence numbers. */
    private final NavigableMap<Long, CommandCall> unconfirmed = new TreeMap<>();

    private @Nullable Runnable whenConfirmed;

    /** Adds a release that was just submitted. Returns false if the application must wait for it. */
    boolean add(CommandCall release) {
        if (!release.isUnderWay() || unconfirmed.size() >= UNCONFIRMED_MAX) {
            return false;
        }
        unconfirmed.put(release.sequence(), release);
        return true;
    }

    /** A command is answered, or its session has ended. */
    void settled(long sequence) {
        if (unconfirmed.remove(sequence) != null && unconfirmed.isEmpty() && whenConfirmed != null) {
            whenConfirmed.run();
        }
    }

    /** The release that a command must follow; null if there is none. A command without a number follows all. */
    @Nullable
    CommandCall before(long sequence) {
        Map.Entry<Long, CommandCall> last = unconfirmed.lowerEntry(sequence == 0 ? Long.MAX_VALUE : sequence);
        return last == null ? null : last.getValue();
    }

    /** Returns a condition that is true once all present releases are settled. */
    BooleanSupplier allSoFar() {
        long last = unconfirmed.isEmpty() ? 0 : unconfirmed.lastKey();
        return () -> unconfirmed.floorKey(last) == null;
    }

    /** Runs a task when no release is left. */
    void whenConfirmed(Runnable task) {
        if (unconfirmed.isEmpty()) {
            task.run();
        } else {
            whenConfirmed = task;
        }
    }
}
