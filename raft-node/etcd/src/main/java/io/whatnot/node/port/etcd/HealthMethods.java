package io.whatnot.node.port.etcd;

import io.whatnot.core.grpc.Code;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import io.whatnot.node.port.etcd.v3.HealthCheckRequest;
import io.whatnot.node.port.etcd.v3.HealthCheckResponse;
import io.whatnot.node.port.etcd.v3.HealthCheckResponse.ServingStatus;
import java.util.List;

/** gRPC's health service. Like etcd, a node is SERVING whenever it runs; without a leader, it still answers some reads. */
final class HealthMethods {
    private static final String SERVICE = "grpc.health.v1.Health/";

    private HealthMethods() {}

    static List<EtcdMethod<?>> all() {
        HealthCheckRequest request = HealthCheckRequest.getDefaultInstance();
        HealthCheckResponse reply = HealthCheckResponse.getDefaultInstance();
        return List.of(
                EtcdMethod.unary(SERVICE + "Check", List.of(), request, reply, HealthMethods::check)
                        .withoutCredentials(),
                new EtcdMethod<>(
                        SERVICE + "Watch", List.of(), request, reply, Shape.REPLIES_STREAM, false, Watch::new));
    }

    /** The status never changes. */
    private record Watch(EtcdCall call) implements EtcdCall.Listener<HealthCheckRequest> {
        @Override
        public void request(HealthCheckRequest request) {
            call.send(status(request));
        }

        @Override
        public void cancelled() {
            call.finish();
        }
    }

    private static void check(EtcdCall call, HealthCheckRequest request) {
        if (request.getService().isEmpty()) {
            call.reply(status(request));
        } else {
            call.fail(new EtcdError(Code.NOT_FOUND, "unknown service"));
        }
    }

    private static HealthCheckResponse status(HealthCheckRequest request) {
        return HealthCheckResponse.newBuilder()
                .setStatus(request.getService().isEmpty() ? ServingStatus.SERVING : ServingStatus.SERVICE_UNKNOWN)
                .build();
    }
}
