package io.whatnot.node.port.etcd;

import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.grpc.Code;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.Passwords.Outcome;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.v3.AuthStatusRequest;
import io.whatnot.node.port.etcd.v3.AuthStatusResponse;
import io.whatnot.node.port.etcd.v3.AuthenticateRequest;
import io.whatnot.node.port.etcd.v3.AuthenticateResponse;
import io.whatnot.node.port.etcd.v3.ResponseHeader;
import java.net.InetSocketAddress;
import java.util.List;

/** What we serve of etcd's Auth service: the login with a password of our access control. */
final class AuthMethods {
    private static final String SERVICE = "etcdserverpb.Auth/";

    /** The largest login. It waits in memory for its check, and comes from a stranger. */
    private static final int LOGIN_BYTES_MAX = 4 << 10;

    private final KeyService keys;
    private final Headers headers;
    private final Gatekeeper gatekeeper;

    AuthMethods(KeyService keys, Headers headers, Gatekeeper gatekeeper) {
        this.keys = keys;
        this.headers = headers;
        this.gatekeeper = gatekeeper;
    }

    List<EtcdMethod<?>> all() {
        return List.of(
                Unary.of(
                                SERVICE + "AuthStatus",
                                "/auth/status",
                                AuthStatusRequest.getDefaultInstance(),
                                AuthStatusResponse.getDefaultInstance(),
                                (call, request) -> status(call))
                        .withoutCredentials(),
                Unary.of(
                                SERVICE + "Authenticate",
                                "/auth/authenticate",
                                AuthenticateRequest.getDefaultInstance(),
                                AuthenticateResponse.getDefaultInstance(),
                                this::authenticate)
                        .withoutCredentials());
    }

    private void status(EtcdCall call) {
        call.reply(AuthStatusResponse.newBuilder()
                .setHeader(header())
                .setEnabled(gatekeeper.isOn())
                .build());
    }

    private void authenticate(EtcdCall call, AuthenticateRequest request) throws BadRequest {
        if (!gatekeeper.isOn()) {
            throw new BadRequest(EtcdErrors.AUTH_NOT_ENABLED);
        }
        if (request.getSerializedSize() > LOGIN_BYTES_MAX) {
            throw new BadRequest(EtcdErrors.AUTH_FAILED);
        }
        gatekeeper.login(address(call), request.getName(), request.getPassword(), outcome -> {
            if (outcome instanceof Outcome.Token token) {
                call.reply(AuthenticateResponse.newBuilder()
                        .setHeader(header())
                        .setToken(token.token())
                        .build());
            } else if (outcome instanceof Outcome.NotNow later) {
                call.fail(new EtcdError(Code.UNAVAILABLE, later.message()));
            } else {
                call.fail(EtcdErrors.AUTH_FAILED);
            }
        });
    }

    /** Without the port, so that a client can't escape the limits on guessing by connecting again. */
    private static String address(EtcdCall call) {
        return call.remoteAddress() instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : "";
    }

    private ResponseHeader header() {
        return headers.at(keys.status().revision());
    }
}
