package io.whatnot.core.engine.base;

import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;
import org.jspecify.annotations.Nullable;

/** Checks that the first frame of a stream contains a hello for this cluster. */
public final class Greeting {
    private Greeting() {}

    /** Returns true if the hello is valid. Otherwise closes the stream and sends the reason to the client. */
    public static boolean accept(
            boolean present, V1.Hello hello, String clusterName, FrameStream<?> stream, Counters counters) {
        if (present && (hello.getCluster().isEmpty() || hello.getCluster().equals(clusterName))) {
            return true;
        }
        counters.count(Counter.CONNECTIONS_REFUSED);
        stream.fail(
                present
                        ? new StreamFailure(
                                StreamFailure.Kind.REFUSED,
                                "this node belongs to cluster \"" + clusterName + "\", but the client expects \""
                                        + hello.getCluster() + "\"")
                        : new StreamFailure(StreamFailure.Kind.PROTOCOL, "the first frame has no hello"));
        return false;
    }

    /**
     * The failure to close a stream with if its client's credentials are no longer valid; null if they are valid. The
     * client can reconnect with a new token.
     */
    public static @Nullable StreamFailure expiry(Peer peer, Scheduler clock, State state) {
        if (peer.passwordSince() != 0) {
            Access.Account account = state.access().account(peer.user());
            if (account == null || account.since() != peer.passwordSince()) {
                return new StreamFailure(
                        StreamFailure.Kind.UNREACHABLE,
                        "user " + peer.user() + " was removed or has a new password; log in again");
            }
        }
        return peer.untilNanos() == Peer.FOR_GOOD || clock.nanoTime() - peer.untilNanos() < 0
                ? null
                : new StreamFailure(
                        StreamFailure.Kind.UNREACHABLE,
                        "the token of user " + peer.user() + " has expired; connect with a new one");
    }
}
