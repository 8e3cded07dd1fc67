package io.whatnot.client.simulation;

import io.whatnot.client.LeaseContext;
import io.whatnot.core.model.Target;
import io.whatnot.core.testing.simulation.SimulatedProcess;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A request for a lease and the use that follows it, as the application sees them. A plain lease has one use. */
final class Attempt {
    final SimulatedProcess process;
    /** Unique in the world, also for a request without an owner. */
    final String owner;

    final List<Target> targets;
    final boolean isTry;
    final long askedNanos;
    /** When the request was answered or cancelled. */
    long answeredNanos = Long.MAX_VALUE;
    /** When the request failed, or the end of the use was confirmed. */
    long endedNanos = Long.MAX_VALUE;

    boolean isClosed;

    @Nullable
    LeaseContext granted;

    Attempt(SimulatedProcess process, String owner, List<Target> targets, boolean isTry, long askedNanos) {
        this.process = process;
        this.owner = owner;
        this.targets = targets;
        this.isTry = isTry;
        this.askedNanos = askedNanos;
    }

    static boolean conflict(List<Target> some, List<Target> others) {
        for (Target one : some) {
            for (Target other : others) {
                if (one.conflictsWith(other)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether it keeps that owner from these targets once it is granted. */
    boolean excludes(String asker, List<Target> asked) {
        return !owner.equals(asker) && conflict(targets, asked);
    }

    LeaseContext lease() {
        return Objects.requireNonNull(granted);
    }

    boolean isOpen() {
        return granted != null && !isClosed;
    }

    /** Whether the application relies on it now. Nobody asks on a machine that sleeps. */
    boolean isTrusted() {
        return isOpen() && !process.isSuspended() && lease().isHeld();
    }

    @Override
    public String toString() {
        return owner + " on " + targets + (granted == null ? "" : " with lease " + granted.id());
    }
}
