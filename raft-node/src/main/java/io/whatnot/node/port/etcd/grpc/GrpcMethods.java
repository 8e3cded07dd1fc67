package io.whatnot.node.port.etcd.grpc;

import io.grpc.Status.Code;
import io.netty.util.AsciiString;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The methods, by the path of their calls. */
public final class GrpcMethods {
    private final Map<AsciiString, EtcdMethod<?>> byPath = new HashMap<>();

    public GrpcMethods(List<EtcdMethod<?>> methods) {
        methods.forEach(method -> byPath.put(AsciiString.of("/" + method.name()), method));
    }

    EtcdMethod<?> at(@Nullable CharSequence path) throws RefusedCall {
        EtcdMethod<?> method = path == null ? null : byPath.get(AsciiString.of(path));
        if (method == null) {
            throw new RefusedCall(Code.UNIMPLEMENTED, "this node does not serve the method " + path);
        }
        return method;
    }
}
