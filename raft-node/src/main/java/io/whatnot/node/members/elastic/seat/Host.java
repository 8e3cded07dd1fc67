package io.whatnot.node.members.elastic.seat;

import java.io.IOException;

/** What an instance keeps for as long as it runs: its port for the other instances, and one seat after the other. */
public interface Host extends AutoCloseable {
    InstanceCalls calls();

    /** Opens a seat. The previous one must be closed. */
    Seat open(MemberId id, Seat.Owner owner) throws IOException;

    /** Measures the host. Call it about once a second. */
    Room room();

    /**
     * How often the heap was so full that the JVM may have thrown an {@link OutOfMemoryError}. Call it about once a second,
     * from one thread, which need not be that of the other methods.
     */
    int exhaustions();

    @Override
    void close();
}
