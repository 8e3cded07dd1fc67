package io.whatnot.node.port.etcd.call;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * One method of etcd's API.
 *
 * @param name its name in gRPC, such as {@code etcdserverpb.KV/Range}
 * @param routes its paths for JSON without the version, such as {@code /kv/range}; the port serves them below {@code
 *     /v3} and {@code /v3beta}
 * @param request the default instance of its requests
 * @param reply the default instance of its replies
 * @param needsCredentials whether a node with access control refuses the call of a client that is not authenticated.
 *     Otherwise the call runs also with a missing or invalid token, and its caller has no user then
 * @param handler begins a call, on the call's thread
 */
public record EtcdMethod<Q extends Message>(
        String name,
        List<String> routes,
        Q request,
        Message reply,
        Shape shape,
        boolean needsCredentials,
        Function<EtcdCall, EtcdCall.Listener<Q>> handler) {

    /** How many messages a call has in each direction. */
    public enum Shape {
        /** One request and one reply. */
        UNARY,
        /** One request and any number of replies. */
        REPLIES_STREAM,
        /** Any number of requests and of replies. */
        BOTH_STREAM
    }

    public EtcdMethod {
        routes = List.copyOf(routes);
    }

    /** A method with one request and one reply, which needs credentials, and also answers a client that has cancelled. */
    public static <Q extends Message> EtcdMethod<Q> unary(
            String name, List<String> routes, Q request, Message reply, BiConsumer<EtcdCall, Q> handler) {
        return new EtcdMethod<>(
                name, routes, request, reply, Shape.UNARY, true, call -> message -> handler.accept(call, message));
    }

    /** This method, for clients with or without credentials. */
    public EtcdMethod<Q> withoutCredentials() {
        return new EtcdMethod<>(name, routes, request, reply, shape, false, handler);
    }
}
