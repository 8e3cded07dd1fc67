package io.whatnot.node.port.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Bounds;
import io.whatnot.core.model.KeyOperation.Branch;
import io.whatnot.core.model.KeyOperation.Content;
import io.whatnot.core.model.KeyOperation.Order;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.Value;
import io.whatnot.node.port.etcd.v3.Compare;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RequestOp;
import io.whatnot.node.port.etcd.v3.TxnRequest;
import java.util.List;

/**
 * Checks the requests of the KV service, and turns them into operations. A request that breaks several rules gets the
 * error that etcd finds first. Unknown fields end here.
 */
final class KvRequests {
    /** The largest request that may write. */
    static final int WRITE_BYTES_MAX = Value.BYTES_MAX;

    /** The most comparisons and operations of a Txn with all nested ones. It bounds the work of the event loop. */
    static final int TXN_ITEMS_MAX = 10_000;

    private int items;

    /** etcd checks the size last, so a value that is too large for a {@link Value} is only noted. */
    private boolean hasTooLargeValue;

    private KvRequests() {}

    static KeyOperation range(RangeRequest request) throws BadRequest {
        Order.Field field = switch (request.getSortTarget()) {
            case KEY -> Order.Field.KEY;
            case VERSION -> Order.Field.VERSION;
            case CREATE -> Order.Field.CREATE_REVISION;
            case MOD -> Order.Field.MOD_REVISION;
            case VALUE -> Order.Field.VALUE;
            case UNRECOGNIZED -> null;
        };
        KeyRange range = range(request.getKey(), request.getRangeEnd());
        if (field == null || request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED) {
            throw new BadRequest(EtcdErrors.INVALID_SORT);
        }
        boolean descending = request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
        return new KeyOperation.Get(
                range,
                Math.max(0, request.getRevision()),
                Math.max(0, request.getLimit()),
                field == Order.Field.KEY && !descending ? Order.BY_KEY : new Order(field, descending),
                request.getCountOnly()
                        ? Content.COUNT_ONLY
                        : request.getKeysOnly() ? Content.WITHOUT_VALUES : Content.ALL,
                bounds(request));
    }

    private static Bounds bounds(RangeRequest request) {
        Bounds bounds = new Bounds(
                request.getMinModRevision(),
                request.getMaxModRevision(),
                request.getMinCreateRevision(),
                request.getMaxCreateRevision());
        return bounds.equals(Bounds.NONE) ? Bounds.NONE : bounds;
    }

    static KeyOperation put(PutRequest request) throws BadRequest {
        KeyOperation put = new KvRequests().toPut(request);
        requireSmall(request);
        return put;
    }

    static KeyOperation deleteRange(DeleteRangeRequest request) throws BadRequest {
        KeyOperation delete = toDelete(request);
        requireSmall(request);
        return delete;
    }

    static KeyOperation txn(TxnRequest request) throws BadRequest {
        KvRequests reader = new KvRequests();
        Branch branch = reader.toBranch(request, Branch.ITEMS_MAX, 1);
        if (DuplicateKeys.areIn(branch)) {
            throw new BadRequest(EtcdErrors.DUPLICATE_KEY);
        }
        if (reader.hasTooLargeValue || branch.mayWrite()) {
            requireSmall(request);
        }
        return branch;
    }

    /** Whether a Txn may read without the leader: all its operations are Ranges that may. */
    static boolean isSerializable(TxnRequest request) {
        return areSerializable(request.getSuccessList()) && areSerializable(request.getFailureList());
    }

    private static boolean areSerializable(List<RequestOp> operations) {
        for (RequestOp operation : operations) {
            if (!operation.getRequestRange().getSerializable()) {
                return false;
            }
        }
        return true;
    }

    static void requireSmall(Message write) throws BadRequest {
        if (write.getSerializedSize() > WRITE_BYTES_MAX) {
            throw new BadRequest(EtcdErrors.TOO_LARGE);
        }
    }

    /** The longest list of a Txn uses up that much of {@code itemsMax}, and nested Txns get the rest. */
    private Branch toBranch(TxnRequest request, int itemsMax, int depth) throws BadRequest {
        int longest =
                Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        if (longest > itemsMax) {
            throw new BadRequest(EtcdErrors.TOO_MANY_OPERATIONS);
        }
        if (depth > Branch.DEPTH_MAX) {
            throw new BadRequest("the Txn has more than " + Branch.DEPTH_MAX
                    + " levels of Txns inside each other; use fewer levels, or several requests");
        }
        items += request.getCompareCount() + request.getSuccessCount() + request.getFailureCount();
        if (items > TXN_ITEMS_MAX) {
            throw new BadRequest("the Txn and its nested Txns have more than " + TXN_ITEMS_MAX
                    + " comparisons and operations together; split it into several requests");
        }
        KeyComparison[] conditions = new KeyComparison[request.getCompareCount()];
        for (int i = 0; i < conditions.length; i++) {
            conditions[i] = toComparison(request.getCompare(i));
        }
        return new Branch(
                List.of(conditions),
                toOperations(request.getSuccessList(), itemsMax - longest, depth),
                toOperations(request.getFailureList(), itemsMax - longest, depth));
    }

    private List<KeyOperation> toOperations(List<RequestOp> requests, int itemsMax, int depth) throws BadRequest {
        KeyOperation[] operations = new KeyOperation[requests.size()];
        for (int i = 0; i < operations.length; i++) {
            RequestOp request = requests.get(i);
            operations[i] = switch (request.getRequestCase()) {
                case REQUEST_RANGE -> range(request.getRequestRange());
                case REQUEST_PUT -> toPut(request.getRequestPut());
                case REQUEST_DELETE_RANGE -> toDelete(request.getRequestDeleteRange());
                case REQUEST_TXN -> toBranch(request.getRequestTxn(), itemsMax, depth + 1);
                case REQUEST_NOT_SET -> throw new BadRequest(EtcdErrors.KEY_NOT_FOUND);
            };
        }
        return List.of(operations);
    }

    /** etcd lets an unknown target or result pass. We refuse it, because the writes would run without their guard. */
    private KeyComparison toComparison(Compare compare) throws BadRequest {
        KeyRange range = range(compare.getKey(), compare.getRangeEnd());
        KeyComparison.Relation relation = switch (compare.getResult()) {
            case EQUAL -> KeyComparison.Relation.EQUAL;
            case GREATER -> KeyComparison.Relation.GREATER;
            case LESS -> KeyComparison.Relation.LESS;
            case NOT_EQUAL -> KeyComparison.Relation.NOT_EQUAL;
            case UNRECOGNIZED ->
                throw new BadRequest("a comparison has the unknown result " + compare.getResultValue()
                        + "; use EQUAL, GREATER, LESS or NOT_EQUAL");
        };
        return switch (compare.getTarget()) {
            case VERSION ->
                new KeyComparison(range, KeyComparison.Field.VERSION, relation, compare.getVersion(), Value.NONE);
            case CREATE ->
                new KeyComparison(
                        range, KeyComparison.Field.CREATE_REVISION, relation, compare.getCreateRevision(), Value.NONE);
            case MOD ->
                new KeyComparison(
                        range, KeyComparison.Field.MOD_REVISION, relation, compare.getModRevision(), Value.NONE);
            case LEASE -> new KeyComparison(range, KeyComparison.Field.LEASE, relation, compare.getLease(), Value.NONE);
            case VALUE -> new KeyComparison(range, KeyComparison.Field.VALUE, relation, 0, toValue(compare.getValue()));
            case UNRECOGNIZED ->
                throw new BadRequest("a comparison has the unknown target " + compare.getTargetValue()
                        + "; use VERSION, CREATE, MOD, VALUE or LEASE");
        };
    }

    private KeyOperation toPut(PutRequest request) throws BadRequest {
        Key key = key(request.getKey());
        if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
            throw new BadRequest(EtcdErrors.VALUE_PROVIDED);
        }
        if (request.getIgnoreLease() && request.getLease() != 0) {
            throw new BadRequest(EtcdErrors.LEASE_PROVIDED);
        }
        return new KeyOperation.Put(
                key,
                toValue(request.getValue()),
                request.getLease(),
                request.getIgnoreValue(),
                request.getIgnoreLease(),
                request.getPrevKv());
    }

    private static KeyOperation toDelete(DeleteRangeRequest request) throws BadRequest {
        return new KeyOperation.Delete(range(request.getKey(), request.getRangeEnd()), request.getPrevKv());
    }

    private Value toValue(ByteString bytes) {
        if (bytes.size() > Value.BYTES_MAX) {
            hasTooLargeValue = true;
            return Value.NONE;
        }
        return value(bytes);
    }

    static Value value(ByteString bytes) {
        return Value.of(bytes.asReadOnlyByteBuffer(), "");
    }

    private static KeyRange range(ByteString key, ByteString end) throws BadRequest {
        return new KeyRange(key(key), Key.wrap(end.toByteArray()));
    }

    private static Key key(ByteString bytes) throws BadRequest {
        if (bytes.isEmpty()) {
            throw new BadRequest(EtcdErrors.EMPTY_KEY);
        }
        return Key.wrap(bytes.toByteArray());
    }
}
