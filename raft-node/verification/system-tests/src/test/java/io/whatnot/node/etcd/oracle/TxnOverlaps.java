package io.whatnot.node.etcd.oracle;

import io.whatnot.node.port.etcd.v3.RequestOp;
import io.whatnot.node.port.etcd.v3.TxnRequest;
import java.util.List;
import java.util.stream.Stream;

/** Finds the Txns that may put and delete one key, and that etcd runs all the same. Whatnot refuses them. */
final class TxnOverlaps {
    private TxnOverlaps() {}

    static boolean hasOneThatEtcdMisses(TxnRequest txn) {
        return hasOne(txn.getSuccessList()) || hasOne(txn.getFailureList());
    }

    /** etcd misses a deleted range without an end, and a nested delete after a nested put. */
    private static boolean hasOne(List<RequestOp> operations) {
        for (int put = 0; put < operations.size(); put++) {
            RequestOp putting = operations.get(put);
            if (putting.hasRequestTxn() && hasOneThatEtcdMisses(putting.getRequestTxn())) {
                return true;
            }
            for (int delete = 0; delete < operations.size(); delete++) {
                RequestOp deleting = operations.get(delete);
                boolean nestedAndLater = putting.hasRequestTxn() && deleting.hasRequestTxn() && delete > put;
                if (delete != put && overlap(putting, deleting, nestedAndLater)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean overlap(RequestOp putting, RequestOp deleting, boolean inAnyRange) {
        return leaves(deleting)
                .filter(RequestOp::hasRequestDeleteRange)
                .map(RequestOp::getRequestDeleteRange)
                .map(delete -> new Span(delete.getKey(), delete.getRangeEnd()))
                .filter(span -> inAnyRange || span.isEndless())
                .anyMatch(span -> leaves(putting)
                        .anyMatch(leaf -> leaf.hasRequestPut()
                                && span.contains(leaf.getRequestPut().getKey())));
    }

    private static Stream<RequestOp> leaves(RequestOp operation) {
        TxnRequest txn = operation.getRequestTxn();
        return operation.hasRequestTxn()
                ? Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .flatMap(TxnOverlaps::leaves)
                : Stream.of(operation);
    }
}
