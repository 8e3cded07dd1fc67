package io.whatnot.core.embedded;

import io.whatnot.core.model.Secret;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * An instance of an elastic cluster in this process. Its endpoint serves clients, or shows them the way to the members.
 * Its {@link #engine} is replaced when it drops its data, so ask for it with each connection.
 */
public interface ElasticNode extends EmbeddedNode {
    /** In place of an epoch, for a client without an open session. */
    long NO_LEASES = -1;

    /**
     * Hands this instance's part in the cluster to the others, and takes none again. It still shows clients the way. If
     * no other instance is left, it serves until it is closed. Blocks for up to its time for leaving, or until a successor has the last copy.
     * {@link #close} leaves first.
     */
    void leave();

    /**
     * Opens a control stream without a socket, with the rights of a client that has this instance's secret and no credentials of its own.
     * Returns empty if only a connection can tell those rights. Does not block.
     *
     * @param loop runs the listener
     */
    Optional<FrameStream<V1.ControlFrame>> control(FrameListener<V1.ControlReply> listener, Executor loop);

    /** The same for a watch stream. */
    Optional<FrameStream<V1.WatchFrame>> watch(FrameListener<V1.WatchReply> listener, Executor loop);

    /** Why this instance has no cluster now, and what an operator can do; empty if it has one. Does not block. */
    String waitsFor();

    /** When the reason of {@link #waitsFor} ends by itself; 0 if that is unknown. Does not block. */
    long waitMillis();

    /** How this instance is, as of a moment ago. Does not block. */
    Condition condition();

    /** Names the session of this process, which the cluster ends when the process is proven dead. Does not block. */
    void sessionIs(Secret session);

    /** Says that the cluster of this epoch knows all leases of this process's client; or {@link #NO_LEASES}. Does not block. */
    void leasesAreOf(long epoch);

    /** Lets the instance ask whether the client of its process needs a session, and gets none. Call once. */
    void watchClient(BooleanSupplier isCutOff);

    /**
     * How an instance is.
     *
     * @param unready why an old instance must not be stopped for this one yet. Once it is empty, it stays so
     * @param failure why its node does not work now; empty if it does
     * @param damage why only a restart can mend the process; empty if it needs none
     * @param copies how many instances have the current data. Without a leader, only its own copy counts
     * @param pause why its cluster's leader does not serve, because of the fence; empty if there is no such reason
     */
    record Condition(String unready, String failure, String damage, int copies, String pause) {}
}
