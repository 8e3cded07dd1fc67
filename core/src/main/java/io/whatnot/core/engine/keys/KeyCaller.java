package io.whatnot.core.engine.keys;

import io.whatnot.core.wire.Peer;
import java.util.function.BooleanSupplier;

/**
 * The client behind a call.
 *
 * @param connection identifies its connection on this node; the leader takes the commands of connections in turns
 * @param needsLeader whether the call fails at once while this node knows no leader, instead of waiting for one
 * @param waits whether the client still waits for the answer. Once it has given up, nothing is sent again for it: a late
 *     write could overwrite the client's next one
 */
public record KeyCaller(Peer peer, long connection, boolean needsLeader, BooleanSupplier waits) {
    /** A caller that never gives up. */
    public KeyCaller(Peer peer, long connection, boolean needsLeader) {
        this(peer, connection, needsLeader, () -> true);
    }

    public KeyCaller needingLeader(boolean needs) {
        return new KeyCaller(peer, connection, needs, waits);
    }
}
