package io.whatnot.node.port.rpc;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.Status;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.Origin;
import io.whatnot.core.wire.Peer;
import io.whatnot.node.access.Gatekeeper;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the call {@code Found}, which needs neither a leader nor a state.
 *
 * @param instance passes the operator's word to the elastic instance; null for any other node
 */
record FoundCalls(
        Engine engine,
        Gatekeeper gatekeeper,
        Supplier<V1.StatusReply> status,
        @Nullable Supplier<CompletableFuture<String>> instance) {
    private static final Logger LOG = LoggerFactory.getLogger(FoundCalls.class);

    void answer(Peer peer, String address, Consumer<V1.FoundReply> reply, Consumer<Status> fail) {
        if (instance == null) {
            fail.accept(new Status(Code.UNIMPLEMENTED, "this node is not an elastic instance"));
            return;
        }
        String refusal = refusal(peer, address);
        if (refusal != null) {
            fail.accept(new Status(Code.PERMISSION_DENIED, refusal));
            return;
        }
        String node = status.get().getNode();
        LOG.warn("an operator at {} vouches that no instance runs which this one can't reach", address);
        instance.get().whenComplete((done, failure) -> {
            if (failure == null) {
                reply.accept(
                        V1.FoundReply.newBuilder().setNode(node).setDone(done).build());
                return;
            }
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            if (cause instanceof IllegalStateException refused) {
                fail.accept(new Status(Code.FAILED_PRECONDITION, String.valueOf(refused.getMessage())));
            } else {
                LOG.error("founding a cluster failed", cause);
                fail.accept(new Status(Code.INTERNAL, "the instance failed; see its log"));
            }
        });
    }

    /** The rules of other administration. An instance without a state knows no users, so a node's certificate counts too. */
    private @Nullable String refusal(Peer peer, String address) {
        if (gatekeeper.isOn()) {
            return peer.isNode()
                            || engine.lastKnownState()
                                    .access()
                                    .rights(peer.user())
                                    .isAdministrator()
                    ? null
                    : "this instance does not know the user " + peer.user() + " as an administrator. Connect with the"
                            + " cluster's secret and no other credentials, or with the certificate of a node";
        }
        return peer.origin() == Origin.SECRET || peer.origin() == Origin.HERE
                ? null
                : "an instance without a secret accepts this command only by loopback, and it came from " + address
                        + ". Give the instances and this command the same " + ClusterSecret.VARIABLE + " (see: whatnot"
                        + " secret --help). Or run the command on the instance's machine with --connect 127.0.0.1:PORT;"
                        + " for that, the instance needs the setting listen.client=0.0.0.0:PORT";
    }
}
