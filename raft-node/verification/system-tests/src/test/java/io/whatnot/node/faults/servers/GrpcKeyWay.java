package io.whatnot.node.faults.servers;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Result;
import io.whatnot.core.testing.etcd.KeyWay;
import io.whatnot.core.testing.etcd.WatchNews;
import io.whatnot.node.port.etcd.v3.CompactionRequest;
import io.whatnot.node.port.etcd.v3.CompactionResponse;
import io.whatnot.node.port.etcd.v3.LeaseGrantRequest;
import io.whatnot.node.port.etcd.v3.LeaseGrantResponse;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveRequest;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveResponse;
import io.whatnot.node.port.etcd.v3.LeaseRevokeRequest;
import io.whatnot.node.port.etcd.v3.LeaseRevokeResponse;
import io.whatnot.node.port.etcd.v3.PutResponse;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.ResponseHeader;
import io.whatnot.node.port.etcd.v3.TxnResponse;
import io.whatnot.node.port.etcd.v3.WatchProgressRequest;
import io.whatnot.node.port.etcd.v3.WatchRequest;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An etcd client's way to the real ports, with gRPC, over the faulty links of one client process. */
final class GrpcKeyWay implements KeyWay, AutoCloseable {
    /** Later than a client gives up. It only frees the call. */
    private static final long DEADLINE_SECONDS = 20;

    private static final Map<String, KeyResult.Problem> PROBLEMS = Map.of(
            "etcdserver: requested lease not found", KeyResult.Problem.NO_SUCH_LEASE,
            "etcdserver: mvcc: required revision has been compacted", KeyResult.Problem.COMPACTED,
            "etcdserver: mvcc: required revision is a future revision", KeyResult.Problem.FUTURE_REVISION);

    private final FaultyNetwork network;
    private final int process;
    private final ChannelCredentials credentials;
    private final Executor thread;
    private final Map<InetSocketAddress, ManagedChannel> channels = new HashMap<>();

    GrpcKeyWay(FaultyNetwork network, int process, ChannelCredentials credentials, Executor thread) {
        this.network = network;
        this.process = process;
        this.credentials = credentials;
        this.thread = thread;
    }

    @Override
    public int nodes() {
        return network.nodes();
    }

    @Override
    public String name(int node) {
        return FaultyNetwork.name(node) + "@" + network.etcdListener(node);
    }

    @Override
    public void write(int node, KeyCommand command, Consumer<Result> answer) {
        Asking asking = new Asking(node, answer);
        switch (command) {
            case KeyCommand.Write write
            when write.operation() instanceof KeyOperation.Branch branch ->
                asking.ask(
                        "KV/Txn",
                        EtcdMessages.txn(branch),
                        TxnResponse.getDefaultInstance(),
                        reply -> keyed(reply.getHeader(), EtcdMessages.branched(reply)));
            case KeyCommand.Write write ->
                asking.ask(
                        "KV/Put",
                        EtcdMessages.put((KeyOperation.Put) write.operation()),
                        PutResponse.getDefaultInstance(),
                        reply -> keyed(reply.getHeader(), EtcdMessages.stored(reply)));
            case KeyCommand.Grant grant ->
                asking.ask(
                        "Lease/LeaseGrant",
                        LeaseGrantRequest.newBuilder()
                                .setID(grant.lease())
                                .setTTL(grant.ttlSeconds())
                                .build(),
                        LeaseGrantResponse.getDefaultInstance(),
                        reply -> keyed(reply.getHeader(), new KeyResult.Alive(reply.getID(), reply.getTTL())));
            case KeyCommand.KeepAlive keepAlive ->
                asking.ask(
                        "Lease/LeaseKeepAlive",
                        LeaseKeepAliveRequest.newBuilder()
                                .setID(keepAlive.lease())
                                .build(),
                        LeaseKeepAliveResponse.getDefaultInstance(),
                        reply -> keyed(reply.getHeader(), new KeyResult.Alive(reply.getID(), reply.getTTL())));
            case KeyCommand.Revoke revoke ->
                asking.ask(
                        "Lease/LeaseRevoke",
                        LeaseRevokeRequest.newBuilder().setID(revoke.lease()).build(),
                        LeaseRevokeResponse.getDefaultInstance(),
                        reply -> keyed(reply.getHeader(), new KeyResult.Done()));
            default ->
                asking.ask(
                        "KV/Compact",
                        CompactionRequest.newBuilder()
                                .setRevision(((KeyCommand.Compact) command).revision())
                                .build(),
                        CompactionResponse.getDefaultInstance(),
                        reply -> keyed(reply.getHeader(), new KeyResult.Done()));
        }
    }

    @Override
    public void read(int node, KeyOperation.Get get, boolean linearizable, Consumer<Result> answer) {
        new Asking(node, answer)
                .ask(
                        "KV/Range",
                        EtcdMessages.range(get, linearizable),
                        RangeResponse.getDefaultInstance(),
                        reply -> keyed(reply.getHeader(), EtcdMessages.found(reply)));
    }

    private static Result keyed(ResponseHeader header, KeyResult result) {
        return new Result.Keyed(header.getRevision(), result);
    }

    /** A call with one request and one reply. */
    private final class Asking {
        private final int node;
        private final Consumer<Result> answer;
        private @Nullable Result reply;

        Asking(int node, Consumer<Result> answer) {
            this.node = node;
            this.answer = answer;
        }

        <R extends Message> void ask(String method, Message request, R prototype, Function<R, Result> decode) {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
            open(node, method, options, request, prototype, message -> reply = decode.apply(message), this::closed)
                    .halfClose();
        }

        private void closed(Status status) {
            answer.accept(reply != null ? reply : refusal(status));
        }
    }

    /** Like etcd's clients, it takes only "no leader" among the failures as a promise that nothing has changed. */
    private static Result refusal(Status status) {
        String text = String.valueOf(status.getDescription());
        KeyResult.Problem problem = PROBLEMS.get(text);
        if (problem != null) {
            return new Result.Keyed(0, problem);
        }
        ErrorCode code = switch (status.getCode()) {
            case UNAVAILABLE -> text.equals("etcdserver: no leader") ? ErrorCode.UNAVAILABLE : ErrorCode.TIMEOUT;
            case DEADLINE_EXCEEDED, CANCELLED -> ErrorCode.TIMEOUT;
            case FAILED_PRECONDITION -> ErrorCode.LOCKED;
            case RESOURCE_EXHAUSTED ->
                text.equals("etcdserver: too many requests") ? ErrorCode.RATE_LIMITED : ErrorCode.RESOURCE_EXHAUSTED;
            default -> status.getCause() == null ? ErrorCode.INTERNAL : ErrorCode.TIMEOUT; // a broken connection
        };
        return new Result.Refused(code, status.getCode() + ": " + text);
    }

    @Override
    public Watch watch(int node, KeyWatchRequest request, Consumer<WatchNews> listener) {
        ClientCall<Message, WatchResponse> call = open(
                node,
                "Watch/Watch",
                CallOptions.DEFAULT,
                WatchRequest.newBuilder()
                        .setCreateRequest(EtcdMessages.watch(request))
                        .build(),
                WatchResponse.getDefaultInstance(),
                response -> listener.accept(EtcdMessages.news(response)),
                status -> listener.accept(new WatchNews.Ended(status.getCode() + ": " + status.getDescription())));
        return new Watch() {
            @Override
            public void requestProgress() {
                call.sendMessage(WatchRequest.newBuilder()
                        .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                        .build());
            }

            @Override
            public void close() {
                call.cancel("the client leaves", null);
            }
        };
    }

    /** On the wire, all kinds of calls are alike. */
    private <R extends Message> ClientCall<Message, R> open(
            int node,
            String method,
            CallOptions options,
            Message first,
            R prototype,
            Consumer<R> replies,
            Consumer<Status> closed) {
        MethodDescriptor<Message, R> descriptor = MethodDescriptor.newBuilder(
                        ProtoUtils.<Message>marshaller(first), ProtoUtils.marshaller(prototype))
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName("etcdserverpb." + method)
                .build();
        ManagedChannel channel = channel(node);
        ClientCall<Message, R> call = channel.newCall(descriptor, options);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R message) {
                        thread.execute(() -> replies.accept(message));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        channel.resetConnectBackoff(); // or a node that is back would stay unused for long
                        thread.execute(() -> closed.accept(status));
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(first);
        return call;
    }

    private ManagedChannel channel(int node) {
        return channels.computeIfAbsent(
                network.etcdAddress(process, node),
                address -> NettyChannelBuilder.forAddress(address, credentials)
                        .overrideAuthority(FaultyNetwork.name(node))
                        .disableRetry()
                        .directExecutor()
                        .build());
    }

    @Override
    public void reconnect(int node) {
        ManagedChannel channel = channels.remove(network.etcdAddress(process, node));
        if (channel != null) {
            channel.shutdown();
        }
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
