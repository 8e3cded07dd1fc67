package io.whatnot.node.etcd.oracle;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.node.port.etcd.v3.Compare;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.KeyValue;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.RequestOp;
import io.whatnot.node.port.etcd.v3.TxnRequest;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** Draws requests of the service KV, valid and invalid ones. */
final class KeyRequests {
    private static final int DEPTH_MAX = 3;

    private final Dice dice;
    private final Operands operands;
    private final LeaseRequests leases;

    /** Each key as it was last read, so that comparisons often hold. */
    private final Map<ByteString, KeyValue> seen = new HashMap<>();

    KeyRequests(Dice dice, Operands operands, LeaseRequests leases) {
        this.dice = dice;
        this.operands = operands;
        this.leases = leases;
    }

    void saw(Message reply) {
        if (reply instanceof RangeResponse range) {
            range.getKvsList().forEach(kv -> seen.put(kv.getKey(), kv));
        }
    }

    RangeRequest.Builder range() {
        Span span = operands.span();
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setRevision(sometimesRevision(4))
                .setLimit(dice.oneIn(3) ? dice.oneOf(1, 1, 2, 3, 5, 100, -1, Long.MAX_VALUE) : 0)
                .setSerializable(dice.oneIn(4))
                .setKeysOnly(dice.oneIn(6))
                .setCountOnly(dice.oneIn(10));
        // Only known numbers: etcd 3.5 does not check them, and an unknown target can end its process.
        if (dice.oneIn(3)) {
            range.setSortOrderValue(dice.below(3)).setSortTargetValue(dice.below(5));
        }
        if (dice.oneIn(4)) {
            range.setMinModRevision(sometimesRevision(3))
                    .setMaxModRevision(sometimesRevision(3))
                    .setMinCreateRevision(sometimesRevision(3))
                    .setMaxCreateRevision(sometimesRevision(3));
        }
        return range;
    }

    private long sometimesRevision(int oneIn) {
        return dice.oneIn(oneIn) ? operands.revision() : 0;
    }

    PutRequest.Builder put() {
        boolean keepsValue = dice.oneIn(15);
        boolean keepsLease = dice.oneIn(15);
        return PutRequest.newBuilder()
                .setKey(operands.key())
                .setIgnoreValue(keepsValue)
                .setValue(keepsValue && !dice.oneIn(10) ? ByteString.EMPTY : operands.value())
                .setIgnoreLease(keepsLease)
                .setLease(dice.oneIn(keepsLease ? 10 : 4) ? leases.id() : 0)
                .setPrevKv(dice.oneIn(2));
    }

    /** A put just below or above the limit of a request, which is 1.5 MiB, or above gRPC's limit of 2 MiB. */
    PutRequest.Builder largePut() {
        int bytes = (int) (1536 * 1024 + dice.oneOf(-200, -200, 1, 600_000));
        return PutRequest.newBuilder().setKey(operands.validKey()).setValue(ByteString.copyFrom(new byte[bytes]));
    }

    DeleteRangeRequest.Builder delete() {
        Span span = operands.narrowSpan();
        return DeleteRangeRequest.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setPrevKv(dice.oneIn(2));
    }

    TxnRequest.Builder txn(boolean mayWrite) {
        return dice.oneIn(150) ? longTxn() : txn(mayWrite, 1);
    }

    private TxnRequest.Builder txn(boolean mayWrite, int depth) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (long i = dice.oneOf(0, 1, 1, 1, 2, 3); i > 0; i--) {
            txn.addCompare(comparison());
        }
        for (int i = dice.below(depth == 1 ? 5 : 3); i > 0; i--) {
            txn.addSuccess(operation(mayWrite, depth));
        }
        for (int i = dice.below(3); i > 0; i--) {
            txn.addFailure(operation(mayWrite, depth));
        }
        return txn;
    }

    /** A read with about as many items as a Txn may have, in one list or with a nested one. */
    private TxnRequest.Builder longTxn() {
        RequestOp count = RequestOp.newBuilder()
                .setRequestRange(
                        RangeRequest.newBuilder().setKey(operands.validKey()).setCountOnly(true))
                .build();
        int outer = (int) dice.oneOf(0, 1, 60);
        int items = (int) dice.between(127, 129) - outer;
        TxnRequest.Builder inner = switch (dice.below(3)) {
            case 0 ->
                TxnRequest.newBuilder()
                        .addAllCompare(Collections.nCopies(items, comparison().build()));
            case 1 -> TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(items, count));
            default -> TxnRequest.newBuilder().addAllFailure(Collections.nCopies(items, count));
        };
        return outer == 0
                ? inner
                : TxnRequest.newBuilder()
                        .addAllFailure(Collections.nCopies(outer, count))
                        .addSuccess(RequestOp.newBuilder().setRequestTxn(inner));
    }

    private RequestOp.Builder operation(boolean mayWrite, int depth) {
        RequestOp.Builder operation = RequestOp.newBuilder();
        if (dice.oneIn(500)) {
            return operation;
        } else if (depth < DEPTH_MAX && dice.oneIn(6)) {
            return operation.setRequestTxn(txn(mayWrite, depth + 1));
        } else if (!mayWrite || dice.oneIn(3)) {
            return operation.setRequestRange(range());
        }
        return dice.oneIn(4) ? operation.setRequestDeleteRange(delete()) : operation.setRequestPut(put());
    }

    private Compare.Builder comparison() {
        Span span = operands.narrowSpan();
        KeyValue kv = dice.oneIn(5)
                ? KeyValue.getDefaultInstance()
                : seen.getOrDefault(span.key(), KeyValue.getDefaultInstance());
        boolean asSeen = !dice.oneIn(3);
        int target = dice.below(5);
        Compare.Builder compare = Compare.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setResultValue(dice.below(4))
                .setTargetValue(target);
        // Rarely, the operand is missing or belongs to another target.
        return switch (dice.oneIn(30) ? dice.below(6) : target) {
            case Compare.CompareTarget.VERSION_VALUE ->
                compare.setVersion(asSeen ? kv.getVersion() : dice.between(-1, 4));
            case Compare.CompareTarget.CREATE_VALUE ->
                compare.setCreateRevision(asSeen ? kv.getCreateRevision() : operands.revision());
            case Compare.CompareTarget.MOD_VALUE ->
                compare.setModRevision(asSeen ? kv.getModRevision() : operands.revision());
            case Compare.CompareTarget.VALUE_VALUE -> compare.setValue(asSeen ? kv.getValue() : operands.value());
            case Compare.CompareTarget.LEASE_VALUE -> compare.setLease(asSeen ? kv.getLease() : leases.id());
            default -> compare;
        };
    }
}
