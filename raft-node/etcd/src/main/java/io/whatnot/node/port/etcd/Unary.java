package io.whatnot.node.port.etcd;

import com.google.protobuf.Message;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import java.util.List;

/** Answers a call with one request and one reply, unless the request is bad. */
@FunctionalInterface
interface Unary<Q extends Message> {
    void answer(EtcdCall call, Q request) throws BadRequest;

    static <Q extends Message> EtcdMethod<Q> of(String name, String route, Q request, Message reply, Unary<Q> handler) {
        return of(name, List.of(route), request, reply, handler);
    }

    static <Q extends Message> EtcdMethod<Q> of(
            String name, List<String> routes, Q request, Message reply, Unary<Q> handler) {
        return EtcdMethod.unary(name, routes, request, reply, (call, message) -> {
            try {
                handler.answer(call, message);
            } catch (BadRequest bad) {
                call.fail(bad.error());
            }
        });
    }
}
