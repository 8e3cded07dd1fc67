package io.whatnot.compare.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.node.port.etcd.v3.Compare;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.RequestOp;
import io.whatnot.node.port.etcd.v3.TxnRequest;
import io.whatnot.node.port.etcd.v3.TxnResponse;
import java.io.IOException;

/** Puts, Txns and reads. Keys have about 20 bytes, and values 256. */
final class KeyWorkloads {
    private static final ByteString VALUE = ByteString.copyFromUtf8("0123456789abcdef".repeat(16));
    private static final int KEYS = 10_000;

    private KeyWorkloads() {}

    static PutRequest put(String prefix, int number) {
        return PutRequest.newBuilder()
                .setKey(key(prefix, number))
                .setValue(VALUE)
                .build();
    }

    private static ByteString key(String prefix, int number) {
        return ByteString.copyFromUtf8(prefix + number);
    }

    /** Writes this many keys, one after the other, and then begins again. */
    static Workload puts(Cluster cluster, int keys) {
        int[] next = {0};
        return (caller, done) -> cluster.call("KV/Put", put("/bench/objects/", next[0]++ % keys), reply -> done.run());
    }

    static Workload puts(Cluster cluster) {
        return puts(cluster, KEYS);
    }

    /** Kubernetes' update: if the key has the revision that the caller knows, put it; otherwise read it. */
    static Workload txns(Cluster cluster) {
        long[] revisions = new long[Workload.CALLERS_MAX];
        return (caller, done) -> {
            PutRequest put = put("/bench/updated/", caller);
            TxnRequest txn = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder()
                            .setKey(put.getKey())
                            .setTarget(Compare.CompareTarget.MOD)
                            .setModRevision(revisions[caller]))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                    .addFailure(RequestOp.newBuilder()
                            .setRequestRange(RangeRequest.newBuilder().setKey(put.getKey())))
                    .build();
            cluster.call("KV/Txn", txn, reply -> {
                TxnResponse response = TxnResponse.parseFrom(reply.nioBuffer());
                require(response.getSucceeded(), response);
                revisions[caller] = response.getHeader().getRevision();
                done.run();
            });
        };
    }

    /** Linearizable reads of one key each. */
    static Workload reads(Cluster cluster) throws InterruptedException {
        Turn.ofOperations(cluster, puts(cluster), KEYS);
        int[] next = {0};
        return (caller, done) -> cluster.call(
                "KV/Range",
                RangeRequest.newBuilder()
                        .setKey(key("/bench/objects/", next[0]++ % KEYS))
                        .build(),
                reply -> {
                    RangeResponse response = RangeResponse.parseFrom(reply.nioBuffer());
                    require(response.getKvsCount() == 1, response);
                    done.run();
                });
    }

    static void require(boolean isRight, Message response) throws IOException {
        if (!isRight) {
            throw new IOException(response.toString());
        }
    }
}
