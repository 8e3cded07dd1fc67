package io.whatnot.node.members.elastic.seat;

import io.whatnot.node.raft.v1.ElasticMessages.InstanceRequest;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The requests between instances, members or not. No method blocks. */
public interface InstanceCalls {
    /**
     * Calls the instance with this endpoint for clients. The future fails with a message for operators if nobody
     * answers in time, or the other side is no instance of a cluster of this name, or has another secret.
     */
    CompletableFuture<InstanceResponse> call(String endpoint, InstanceRequest request, long timeoutMillis);

    /** Connects to an instance ahead of the need, or keeps that connection for half a minute. */
    void keepConnection(String endpoint);

    /** Sets the handler of the other instances' requests. It must not block. */
    void answerWith(Function<InstanceRequest, CompletableFuture<InstanceResponse>> handler);

    /** Where these calls, and those of Raft, go. */
    PeerPorts peerPorts();
}
