package io.whatnot.node.etcd.oracle;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/**
 * A message for a method.
 *
 * @param json how it is written as JSON; null for gRPC
 */
record Request(Method method, Message message, @Nullable JsonStyle json) {
    static Request grpc(Method method, Message.Builder message) {
        return new Request(method, message.build(), null);
    }

    Request with(Message other) {
        return new Request(method, other, json);
    }

    @Override
    public String toString() {
        return json == null
                ? method.grpcName() + " " + Messages.print(message)
                : "POST " + json.path() + " " + Messages.shorten(json.write(message));
    }
}
