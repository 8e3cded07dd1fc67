package io.whatnot.node.members.elastic.seat;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceRequest;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceResponse;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests between instances, over their ports for Raft. */
final class PortCalls implements InstanceCalls, RpcProcessor<InstanceRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(PortCalls.class);

    private final RaftRpcClient client;
    private final PeerPorts peerPorts;
    private volatile @Nullable Function<InstanceRequest, CompletableFuture<InstanceResponse>> handler;

    PortCalls(RaftRpcClient client, PeerPorts peerPorts) {
        this.client = client;
        this.peerPorts = peerPorts;
    }

    @Override
    public PeerPorts peerPorts() {
        return peerPorts;
    }

    @Override
    public CompletableFuture<InstanceResponse> call(String endpoint, InstanceRequest request, long timeoutMillis) {
        CompletableFuture<InstanceResponse> answer = new CompletableFuture<>();
        InvokeCallback callback = (response, failure) -> {
            if (response instanceof InstanceResponse answered) {
                answer.complete(answered);
            } else {
                answer.completeExceptionally(new IOException(whyNot(response, failure, timeoutMillis), failure));
            }
        };
        try {
            Endpoint to = PeerIds.of(MemberNames.raftEndpoint(endpoint)).getEndpoint();
            client.invokeAsync(to, request, new InvokeContext(), callback, timeoutMillis);
        } catch (RemotingException | IllegalArgumentException e) {
            callback.complete(null, e);
        }
        return answer;
    }

    @Override
    public void keepConnection(String endpoint) {
        client.keepConnection(PeerIds.of(MemberNames.raftEndpoint(endpoint)).getEndpoint());
    }

    private static String whyNot(@Nullable Object response, @Nullable Throwable failure, long timeoutMillis) {
        if (failure instanceof InvokeTimeoutException) {
            return "it did not answer within " + timeoutMillis + " ms";
        }
        if (failure != null) {
            return String.valueOf(failure.getMessage());
        }
        return response instanceof ErrorResponse error ? error.getErrorMsg() : "its answer has an unexpected type";
    }

    @Override
    public void answerWith(Function<InstanceRequest, CompletableFuture<InstanceResponse>> newHandler) {
        handler = newHandler;
    }

    @Override
    public String interest() {
        return InstanceRequest.class.getName();
    }

    /** The handler does not block, so it runs on the event loop. */
    @Override
    public Executor executor() {
        return Runnable::run;
    }

    @Override
    public void handleRequest(RpcContext context, InstanceRequest request) {
        var now = handler;
        if (now == null) {
            context.sendResponse(error("it is starting"));
            return;
        }
        CompletableFuture.completedFuture(request).thenCompose(now).whenComplete((response, failure) -> {
            if (failure == null) {
                context.sendResponse(response);
            } else {
                LOG.debug("a request of {} failed", context.getRemoteAddress(), failure);
                context.sendResponse(error("it can't answer: " + ExceptionUtils.getRootCause(failure)));
            }
        });
    }

    private static ErrorResponse error(String why) {
        return ErrorResponse.newBuilder()
                .setErrorCode(RaftError.EBUSY.getNumber())
                .setErrorMsg(why)
                .build();
    }
}
