package io.whatnot.node.soak;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.InsecureChannelCredentials;
import io.whatnot.node.cluster.EtcdCaller;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.LeaseGrantRequest;
import io.whatnot.node.port.etcd.v3.LeaseGrantResponse;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveRequest;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveResponse;
import io.whatnot.node.port.etcd.v3.LeaseRevokeRequest;
import io.whatnot.node.port.etcd.v3.LeaseRevokeResponse;
import io.whatnot.node.port.etcd.v3.LockRequest;
import io.whatnot.node.port.etcd.v3.LockResponse;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.PutResponse;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.RequestOp;
import io.whatnot.node.port.etcd.v3.TxnRequest;
import io.whatnot.node.port.etcd.v3.TxnResponse;
import io.whatnot.node.port.etcd.v3.WatchCreateRequest;
import io.whatnot.node.port.etcd.v3.WatchRequest;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.concurrent.ExecutionException;

/** What etcd's clients do, by gRPC and as JSON. The keys stay few, and their history is never compacted by hand. */
final class EtcdWork {
    private static final ByteString VALUE = ByteString.copyFromUtf8("x".repeat(1_000));

    private EtcdWork() {}

    static void start(String endpoint, Workers workers) {
        EtcdCaller etcd = connect(endpoint);
        workers.timed(20, "put", round -> etcd.call("KV/Put", put("/pods/" + round), PutResponse.getDefaultInstance()));
        workers.every(
                500,
                "txn",
                round -> etcd.call(
                        "KV/Txn",
                        TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder()
                                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                                .setKey(key("/pods/"))
                                                .setRangeEnd(key("/pods0"))))
                                .addSuccess(RequestOp.newBuilder().setRequestPut(put("/count"))),
                        TxnResponse.getDefaultInstance()));
        workers.every(
                100,
                "range",
                round -> etcd.call(
                        "KV/Range",
                        RangeRequest.newBuilder().setKey(key("/pods/")).setRangeEnd(key("/pods0")),
                        RangeResponse.getDefaultInstance()));
        workers.every(100, "watch", round -> watch(etcd));
        workers.every(200, "lock", round -> lock(etcd, round));
        workers.every(1_000, "visitor", round -> {
            try (EtcdCaller visitor = connect(endpoint)) {
                lock(visitor, round);
                watch(visitor);
            }
        });
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpRequest json = HttpRequest.newBuilder(URI.create("http://" + endpoint + "/v3/kv/range"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"L2NvdW50\"}"))
                .build();
        workers.every(200, "json", round -> {
            HttpResponse<String> response = http.send(json, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new IOException(response.body());
            }
        });
    }

    private static EtcdCaller connect(String endpoint) {
        return new EtcdCaller(endpoint, InsecureChannelCredentials.create());
    }

    /** Reads a few responses, and cancels the stream. */
    private static void watch(EtcdCaller etcd) {
        WatchRequest.Builder request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(key("/pods/"))
                        .setRangeEnd(key("/pods0"))
                        .setPrevKv(true));
        try (Context.CancellableContext context = Context.current().withCancellation()) {
            context.run(() -> {
                Iterator<WatchResponse> responses =
                        etcd.stream("Watch/Watch", request, WatchResponse.getDefaultInstance());
                for (int i = 0; i < 10 && responses.hasNext(); i++) {
                    responses.next();
                }
            });
        }
    }

    /** Every tenth lease is left to expire. */
    private static void lock(EtcdCaller etcd, long round) throws ExecutionException, InterruptedException {
        long lease = etcd.call(
                        "Lease/LeaseGrant",
                        LeaseGrantRequest.newBuilder().setTTL(2),
                        LeaseGrantResponse.getDefaultInstance())
                .getID();
        etcd.begin(
                        "v3lockpb.Lock/Lock",
                        LockRequest.newBuilder()
                                .setName(key("/lock/" + round % 20))
                                .setLease(lease),
                        LockResponse.getDefaultInstance())
                .get();
        etcd.call(
                "Lease/LeaseKeepAlive",
                LeaseKeepAliveRequest.newBuilder().setID(lease),
                LeaseKeepAliveResponse.getDefaultInstance());
        if (round % 10 != 0) {
            etcd.call(
                    "Lease/LeaseRevoke",
                    LeaseRevokeRequest.newBuilder().setID(lease),
                    LeaseRevokeResponse.getDefaultInstance());
        }
    }

    private static PutRequest.Builder put(String key) {
        return PutRequest.newBuilder().setKey(key(key)).setValue(VALUE);
    }

    private static ByteString key(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
