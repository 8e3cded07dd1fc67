package io.whatnot.node.port.etcd;

import com.google.protobuf.ByteString;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import io.whatnot.node.port.etcd.v3.LockRequest;
import io.whatnot.node.port.etcd.v3.LockResponse;
import io.whatnot.node.port.etcd.v3.UnlockRequest;
import io.whatnot.node.port.etcd.v3.UnlockResponse;
import java.util.List;

/** etcd's Lock service. These locks are advisory, and have nothing to do with the locks that guard paths. */
final class LockMethods {
    private static final String SERVICE = "v3lockpb.Lock/";

    private final Queues queues;
    private final Headers headers;

    LockMethods(Queues queues, Headers headers) {
        this.queues = queues;
        this.headers = headers;
    }

    List<EtcdMethod<?>> all() {
        return List.of(
                new EtcdMethod<>(
                        SERVICE + "Lock",
                        List.of("/lock/lock"),
                        LockRequest.getDefaultInstance(),
                        LockResponse.getDefaultInstance(),
                        Shape.UNARY,
                        true,
                        call -> Contender.serve(call, queues, this::lock)),
                Unary.of(
                        SERVICE + "Unlock",
                        "/lock/unlock",
                        UnlockRequest.getDefaultInstance(),
                        UnlockResponse.getDefaultInstance(),
                        this::unlock));
    }

    private Contender.Wish lock(LockRequest request) {
        return new Contender.Wish(
                request.getName(), request.getLease(), ByteString.EMPTY, this::locked, EtcdErrors.SESSION_EXPIRED);
    }

    private LockResponse locked(KeyRecord key, long revision) {
        return LockResponse.newBuilder()
                .setHeader(headers.at(revision))
                .setKey(ByteString.copyFrom(key.key().array()))
                .build();
    }

    private void unlock(EtcdCall call, UnlockRequest request) throws BadRequest {
        KvRequests.requireSmall(request);
        queues.run(
                call,
                new KeyOperation.Delete(KeyRange.of(Queues.named(request.getKey())), false),
                done -> call.reply(UnlockResponse.newBuilder()
                        .setHeader(headers.at(done.revision()))
                        .build()));
    }
}
