package io.whatnot.node.etcd.oracle;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Calls one server over gRPC. */
final class GrpcClient implements AutoCloseable {
    private final ManagedChannel channel;
    private final Map<Method, MethodDescriptor<Message, Message>> descriptors = new EnumMap<>(Method.class);

    GrpcClient(URI server, EventLoopGroup loop) {
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress(server.getHost(), server.getPort()))
                .eventLoopGroup(loop)
                .channelType(NioSocketChannel.class)
                .usePlaintext()
                .directExecutor()
                .disableRetry()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        for (Method method : Method.values()) {
            MethodDescriptor.Marshaller<Message> marshaller = ProtoUtils.marshaller(method.reply());
            descriptors.put(
                    method,
                    MethodDescriptor.newBuilder(marshaller, marshaller)
                            .setFullMethodName(method.grpcName())
                            .setType(
                                    method.streams()
                                            ? MethodDescriptor.MethodType.BIDI_STREAMING
                                            : MethodDescriptor.MethodType.UNARY)
                            .build());
        }
    }

    /** Sends one message, and expects one reply and the end of the call. */
    CompletableFuture<Answer> call(Request request) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        List<Message> replies = new ArrayList<>();
        ClientCall<Message, Message> call = open(request.method(), replies::add, status -> {
            if (!status.isOk()) {
                answer.complete(refusal(status));
            } else if (replies.size() == 1) {
                answer.complete(new Answer.Reply(replies.get(0)));
            } else {
                answer.complete(new Answer.Broken(replies.size() + " replies"));
            }
        });
        call.sendMessage(request.message());
        call.halfClose();
        return answer;
    }

    ClientCall<Message, Message> open(Method method, Consumer<Message> replies, Consumer<Status> end) {
        ClientCall<Message, Message> call = channel.newCall(descriptors.get(method), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Message reply) {
                        replies.accept(reply);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.accept(status);
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        return call;
    }

    private static Answer refusal(Status status) {
        return status.getCause() != null
                ? new Answer.Broken(status.toString())
                : new Answer.Refusal(status.getCode().name(), String.valueOf(status.getDescription()));
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
