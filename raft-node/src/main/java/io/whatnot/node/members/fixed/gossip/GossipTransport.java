package io.whatnot.node.members.fixed.gossip;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import io.scalecube.cluster.transport.api.Message;
import io.scalecube.cluster.transport.api.Transport;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.v1.RaftMessages.GossipRequest;
import io.whatnot.node.raft.v1.RaftMessages.GossipResponse;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.BufferOverflowStrategy;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Sends gossip over the node-to-node transport, so it gets the same encryption and restriction to this cluster. */
final class GossipTransport implements Transport, RpcProcessor<GossipRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(GossipTransport.class);

    private static final long SEND_MILLIS = 1_000;
    /** The maximum number of unprocessed messages. Above it the oldest are dropped, because gossip is repeated. */
    private static final int UNREAD_MAX = 1_000;

    private final String self;
    private final RaftRpcClient client;
    private final Sinks.Many<Message> received = Sinks.many().multicast().directBestEffort();
    private volatile boolean stopped;

    GossipTransport(String self, RaftRpcClient client) {
        this.self = self;
        this.client = client;
    }

    @Override
    public String interest() {
        return GossipRequest.class.getName();
    }

    @Override
    public void handleRequest(RpcContext context, GossipRequest request) {
        context.sendResponse(GossipResponse.getDefaultInstance());
        try {
            Message message = GossipCodec.decode(request.getMessage());
            synchronized (received) {
                if (received.tryEmitNext(message).isFailure()) {
                    LOG.debug("no handler for the message {}", message);
                }
            }
        } catch (IOException e) {
            LOG.warn(
                    "closing the connection to {}, which sent invalid data: {}",
                    context.getRemoteAddress(),
                    e.getMessage());
            context.getConnection().close();
        }
    }

    @Override
    public String address() {
        return self;
    }

    @Override
    public Mono<Transport> start() {
        return Mono.just(this);
    }

    @Override
    public Mono<Void> stop() {
        return Mono.fromRunnable(() -> {
            stopped = true;
            synchronized (received) {
                received.tryEmitComplete();
            }
        });
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    @Override
    public Mono<Void> send(String address, Message message) {
        return Mono.create(sent -> {
            try {
                client.invokeAsync(
                        PeerIds.of(address).getEndpoint(),
                        GossipRequest.newBuilder()
                                .setMessage(GossipCodec.encode(message))
                                .build(),
                        new InvokeContext(),
                        (response, failure) -> {
                            if (failure == null) {
                                sent.success();
                            } else {
                                sent.error(failure);
                            }
                        },
                        SEND_MILLIS);
            } catch (IOException | RemotingException e) {
                sent.error(e);
            }
        });
    }

    @Override
    public Mono<Message> requestResponse(String address, Message request) {
        Mono<Message> answer = listen().filter(
                        message -> request.correlationId().equals(message.correlationId()))
                .next();
        return Mono.firstWithValue(answer, send(address, request).then(Mono.never()));
    }

    @Override
    public Flux<Message> listen() {
        return received.asFlux().onBackpressureBuffer(UNREAD_MAX, dropped -> {}, BufferOverflowStrategy.DROP_OLDEST);
    }
}
