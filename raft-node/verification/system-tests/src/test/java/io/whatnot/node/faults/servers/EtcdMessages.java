package io.whatnot.node.faults.servers;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.etcd.KeyEvent;
import io.whatnot.core.testing.etcd.WatchNews;
import io.whatnot.node.port.etcd.v3.Compare;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.DeleteRangeResponse;
import io.whatnot.node.port.etcd.v3.Event;
import io.whatnot.node.port.etcd.v3.KeyValue;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.PutResponse;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.RequestOp;
import io.whatnot.node.port.etcd.v3.ResponseOp;
import io.whatnot.node.port.etcd.v3.TxnRequest;
import io.whatnot.node.port.etcd.v3.TxnResponse;
import io.whatnot.node.port.etcd.v3.WatchCreateRequest;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.util.List;

/** A client's side of etcd's messages, as far as a {@link KeyWorkload} needs them. It shares no code with the port. */
final class EtcdMessages {
    private EtcdMessages() {}

    static RangeRequest range(KeyOperation.Get get, boolean linearizable) {
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(bytes(get.range().from()))
                .setRangeEnd(bytes(get.range().until()))
                .setRevision(get.revision())
                .setLimit(get.limit())
                .setCountOnly(get.content() == KeyOperation.Content.COUNT_ONLY)
                .setSerializable(!linearizable);
        if (get.order().field() == KeyOperation.Order.Field.CREATE_REVISION) {
            request.setSortTarget(RangeRequest.SortTarget.CREATE).setSortOrder(RangeRequest.SortOrder.ASCEND);
        }
        return request.build();
    }

    static PutRequest put(KeyOperation.Put put) {
        return PutRequest.newBuilder()
                .setKey(bytes(put.key()))
                .setValue(ByteString.copyFrom(put.value().buffer()))
                .setLease(put.lease())
                .setPrevKv(put.returnsPrevious())
                .build();
    }

    static TxnRequest txn(KeyOperation.Branch branch) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        branch.conditions().forEach(condition -> request.addCompare(compare(condition)));
        branch.then().forEach(operation -> request.addSuccess(operation(operation)));
        branch.otherwise().forEach(operation -> request.addFailure(operation(operation)));
        return request.build();
    }

    private static Compare.Builder compare(KeyComparison condition) {
        Compare.Builder compare = Compare.newBuilder()
                .setKey(bytes(condition.range().from()))
                .setResult(Compare.CompareResult.valueOf(condition.relation().name()));
        return switch (condition.field()) {
            case CREATE_REVISION ->
                compare.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(condition.number());
            case MOD_REVISION -> compare.setTarget(Compare.CompareTarget.MOD).setModRevision(condition.number());
            default -> throw new IllegalArgumentException("no workload sends " + condition);
        };
    }

    private static RequestOp.Builder operation(KeyOperation operation) {
        if (operation instanceof KeyOperation.Get get) {
            return RequestOp.newBuilder().setRequestRange(range(get, true));
        }
        if (operation instanceof KeyOperation.Put put) {
            return RequestOp.newBuilder().setRequestPut(put(put));
        }
        KeyOperation.Delete delete = (KeyOperation.Delete) operation;
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(bytes(delete.range().from()))
                        .setRangeEnd(bytes(delete.range().until()))
                        .setPrevKv(delete.returnsPrevious()));
    }

    static WatchCreateRequest.Builder watch(KeyWatchRequest request) {
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder()
                .setKey(bytes(request.range().from()))
                .setRangeEnd(bytes(request.range().until()))
                .setStartRevision(request.startRevision())
                .setPrevKv(request.wantsPrevious())
                .setProgressNotify(request.wantsProgress());
        if (!request.wantsPuts()) {
            create.addFilters(WatchCreateRequest.FilterType.NOPUT);
        }
        if (!request.wantsDeletes()) {
            create.addFilters(WatchCreateRequest.FilterType.NODELETE);
        }
        return create;
    }

    static KeyResult found(RangeResponse response) {
        return new KeyResult.Found(0, records(response.getKvsList()), response.getCount(), response.getMore());
    }

    static KeyResult stored(PutResponse response) {
        return new KeyResult.Stored(0, response.hasPrevKv() ? record(response.getPrevKv()) : null);
    }

    static KeyResult branched(TxnResponse response) {
        return new KeyResult.Branched(
                response.getSucceeded(),
                response.getResponsesList().stream().map(EtcdMessages::result).toList());
    }

    private static KeyResult result(ResponseOp response) {
        if (response.hasResponseRange()) {
            return found(response.getResponseRange());
        }
        if (response.hasResponsePut()) {
            return stored(response.getResponsePut());
        }
        DeleteRangeResponse deleted = response.getResponseDeleteRange();
        return new KeyResult.Deleted(0, deleted.getDeleted(), records(deleted.getPrevKvsList()));
    }

    static WatchNews news(WatchResponse response) {
        long revision = response.getHeader().getRevision();
        if (response.getCompactRevision() != 0) {
            return new WatchNews.Compacted(response.getCompactRevision());
        }
        if (response.getCanceled()) {
            return new WatchNews.Ended(response.getCancelReason());
        }
        return response.getCreated()
                ? new WatchNews.Created(revision)
                : new WatchNews.Reached(
                        revision,
                        response.getEventsList().stream()
                                .map(EtcdMessages::event)
                                .toList());
    }

    private static KeyEvent event(Event event) {
        KeyRecord record = record(event.getKv());
        return new KeyEvent(
                record.modRevision(),
                record.key(),
                event.getType() == Event.EventType.PUT ? record : null,
                event.hasPrevKv() ? record(event.getPrevKv()) : null);
    }

    private static List<KeyRecord> records(List<KeyValue> keys) {
        return keys.stream().map(EtcdMessages::record).toList();
    }

    private static KeyRecord record(KeyValue key) {
        return new KeyRecord(
                Key.wrap(key.getKey().toByteArray()),
                Value.of(key.getValue().toByteArray(), ""),
                key.getCreateRevision(),
                key.getModRevision(),
                key.getVersion(),
                key.getLease());
    }

    private static ByteString bytes(Key key) {
        return ByteString.copyFrom(key.array());
    }
}
