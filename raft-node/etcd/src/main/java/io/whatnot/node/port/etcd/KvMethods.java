package io.whatnot.node.port.etcd;

import io.whatnot.core.engine.keys.KeyCaller;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.v3.CompactionRequest;
import io.whatnot.node.port.etcd.v3.CompactionResponse;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.DeleteRangeResponse;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.PutResponse;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.TxnRequest;
import io.whatnot.node.port.etcd.v3.TxnResponse;
import java.util.List;

/** etcd's KV service. */
final class KvMethods {
    private static final String SERVICE = "etcdserverpb.KV/";

    private final KeyService keys;
    private final Replies replies;

    KvMethods(KeyService keys, Replies replies) {
        this.keys = keys;
        this.replies = replies;
    }

    List<EtcdMethod<?>> all() {
        return List.of(
                Unary.of(
                        SERVICE + "Range",
                        "/kv/range",
                        RangeRequest.getDefaultInstance(),
                        RangeResponse.getDefaultInstance(),
                        this::range),
                Unary.of(
                        SERVICE + "Put",
                        "/kv/put",
                        PutRequest.getDefaultInstance(),
                        PutResponse.getDefaultInstance(),
                        this::put),
                Unary.of(
                        SERVICE + "DeleteRange",
                        "/kv/deleterange",
                        DeleteRangeRequest.getDefaultInstance(),
                        DeleteRangeResponse.getDefaultInstance(),
                        this::deleteRange),
                Unary.of(
                        SERVICE + "Txn",
                        "/kv/txn",
                        TxnRequest.getDefaultInstance(),
                        TxnResponse.getDefaultInstance(),
                        this::txn),
                Unary.of(
                        SERVICE + "Compact",
                        "/kv/compaction",
                        CompactionRequest.getDefaultInstance(),
                        CompactionResponse.getDefaultInstance(),
                        this::compact));
    }

    private void range(EtcdCall call, RangeRequest request) throws BadRequest {
        read(call, KvRequests.range(request), request.getSerializable());
    }

    private void put(EtcdCall call, PutRequest request) throws BadRequest {
        write(call, KvRequests.put(request));
    }

    private void deleteRange(EtcdCall call, DeleteRangeRequest request) throws BadRequest {
        write(call, KvRequests.deleteRange(request));
    }

    private void txn(EtcdCall call, TxnRequest request) throws BadRequest {
        KeyOperation branch = KvRequests.txn(request);
        if (branch.mayWrite()) {
            write(call, branch);
        } else {
            read(call, branch, KvRequests.isSerializable(request));
        }
    }

    private void compact(EtcdCall call, CompactionRequest request) {
        KeyCaller caller = call.caller();
        keys.write(
                caller,
                new KeyCommand.Compact(keys.namespace(), caller.peer().user(), request.getRevision()),
                replies.toWrite(call));
    }

    private void read(EtcdCall call, KeyOperation operation, boolean serializable) {
        keys.read(call.caller(), new KeyQuery.Read(operation), !serializable, result -> replies.send(call, result));
    }

    private void write(EtcdCall call, KeyOperation operation) {
        KeyCaller caller = call.caller();
        keys.write(
                caller, new KeyCommand.Write(keys.namespace(), caller.peer().user(), operation), replies.toWrite(call));
    }
}
