package io.whatnot.node.port.etcd;

import io.whatnot.core.engine.keys.KeyCaller;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.KeyResult.Problem;
import io.whatnot.core.model.Result.Keyed;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import io.whatnot.node.port.etcd.v3.LeaseGrantRequest;
import io.whatnot.node.port.etcd.v3.LeaseGrantResponse;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveRequest;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveResponse;
import io.whatnot.node.port.etcd.v3.LeaseLeasesRequest;
import io.whatnot.node.port.etcd.v3.LeaseLeasesResponse;
import io.whatnot.node.port.etcd.v3.LeaseRevokeRequest;
import io.whatnot.node.port.etcd.v3.LeaseRevokeResponse;
import io.whatnot.node.port.etcd.v3.LeaseTimeToLiveRequest;
import io.whatnot.node.port.etcd.v3.LeaseTimeToLiveResponse;
import java.util.List;

/** etcd's Lease service. */
final class LeaseMethods {
    private static final String SERVICE = "etcdserverpb.Lease/";

    private final KeyService keys;
    private final Headers headers;
    private final Replies replies;

    LeaseMethods(KeyService keys, Headers headers, Replies replies) {
        this.keys = keys;
        this.headers = headers;
        this.replies = replies;
    }

    List<EtcdMethod<?>> all() {
        return List.of(
                Unary.of(
                        SERVICE + "LeaseGrant",
                        "/lease/grant",
                        LeaseGrantRequest.getDefaultInstance(),
                        LeaseGrantResponse.getDefaultInstance(),
                        this::grant),
                Unary.of(
                        SERVICE + "LeaseRevoke",
                        withOldRoute("/lease/revoke"),
                        LeaseRevokeRequest.getDefaultInstance(),
                        LeaseRevokeResponse.getDefaultInstance(),
                        this::revoke),
                Unary.of(
                        SERVICE + "LeaseTimeToLive",
                        withOldRoute("/lease/timetolive"),
                        LeaseTimeToLiveRequest.getDefaultInstance(),
                        LeaseTimeToLiveResponse.getDefaultInstance(),
                        this::timeToLive),
                Unary.of(
                        SERVICE + "LeaseLeases",
                        withOldRoute("/lease/leases"),
                        LeaseLeasesRequest.getDefaultInstance(),
                        LeaseLeasesResponse.getDefaultInstance(),
                        (call, request) -> leases(call)),
                new EtcdMethod<>(
                        SERVICE + "LeaseKeepAlive",
                        List.of("/lease/keepalive"),
                        LeaseKeepAliveRequest.getDefaultInstance(),
                        LeaseKeepAliveResponse.getDefaultInstance(),
                        Shape.BOTH_STREAM,
                        true,
                        call -> new KeepAliveCall(call, keys, headers)));
    }

    private static List<String> withOldRoute(String route) {
        return List.of(route, "/kv" + route);
    }

    private void grant(EtcdCall call, LeaseGrantRequest request) throws BadRequest {
        if (request.getTTL() > KeyCommand.TTL_SECONDS_MAX) {
            throw new BadRequest(EtcdErrors.TTL_TOO_LARGE);
        }
        long ttlSeconds = Math.max(KeyCommand.TTL_SECONDS_MIN, request.getTTL());
        KeyCaller caller = call.caller();
        keys.write(
                caller,
                new KeyCommand.Grant(keys.namespace(), caller.peer().user(), request.getID(), ttlSeconds),
                replies.toWrite(call));
    }

    private void revoke(EtcdCall call, LeaseRevokeRequest request) {
        KeyCaller caller = call.caller();
        keys.write(
                caller,
                new KeyCommand.Revoke(keys.namespace(), caller.peer().user(), request.getID()),
                replies.toWrite(call));
    }

    private void timeToLive(EtcdCall call, LeaseTimeToLiveRequest request) {
        keys.read(call.caller(), new KeyQuery.Lease(request.getID(), request.getKeys()), true, result -> {
            if (result instanceof Keyed keyed && keyed.result() == Problem.NO_SUCH_LEASE) {
                call.reply(LeaseTimeToLiveResponse.newBuilder()
                        .setHeader(headers.at(keyed.revision()))
                        .setID(request.getID())
                        .setTTL(-1)
                        .build());
            } else {
                replies.send(call, result);
            }
        });
    }

    private void leases(EtcdCall call) {
        keys.read(call.caller(), new KeyQuery.Leases(), true, result -> replies.send(call, result));
    }
}
