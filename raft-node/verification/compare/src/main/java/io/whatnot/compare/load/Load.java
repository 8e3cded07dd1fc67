package io.whatnot.compare.load;

import java.time.Duration;

/** A prepared workload on one system. It does nothing between its turns. A failed operation or a wrong result fails the turn. */
@FunctionalInterface
public interface Load {
    /** Runs for about this long, and returns the figure for the table. */
    double turn(Duration length) throws Exception;

    /** A turn that does not count. */
    default double warmUp(Duration length) throws Exception {
        return turn(length);
    }
}
