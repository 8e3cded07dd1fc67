package io.whatnot.node.port.etcd;

import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.KeyResult.Branched;
import io.whatnot.core.model.KeyResult.Deleted;
import io.whatnot.core.model.KeyResult.Found;
import io.whatnot.core.model.KeyResult.Stored;
import io.whatnot.node.port.etcd.v3.DeleteRangeResponse;
import io.whatnot.node.port.etcd.v3.Event;
import io.whatnot.node.port.etcd.v3.KeyValue;
import io.whatnot.node.port.etcd.v3.LeaseGrantResponse;
import io.whatnot.node.port.etcd.v3.LeaseLeasesResponse;
import io.whatnot.node.port.etcd.v3.LeaseStatus;
import io.whatnot.node.port.etcd.v3.LeaseTimeToLiveResponse;
import io.whatnot.node.port.etcd.v3.PutResponse;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.ResponseHeader;
import io.whatnot.node.port.etcd.v3.ResponseOp;
import io.whatnot.node.port.etcd.v3.TxnResponse;
import java.util.List;

/** Which fields of etcd's messages stand for our records, changes and results. */
final class Layouts {
    /** The field of the header, in all replies. */
    private static final int HEADER = RangeResponse.HEADER_FIELD_NUMBER;

    /** A whole reply. The kind of the result decides which message it is. */
    record Reply(ResponseHeader header, KeyResult result) {}

    private Layouts() {}

    static void reply(Reply reply, Fields fields) {
        fields.message(HEADER, reply.header());
        body(reply.result(), fields);
    }

    private static void body(KeyResult result, Fields fields) {
        if (result instanceof Stored stored) {
            if (stored.previous() != null) {
                fields.message(PutResponse.PREV_KV_FIELD_NUMBER, Layouts::keyValue, stored.previous());
            }
        } else if (result instanceof Found found) {
            keyValues(RangeResponse.KVS_FIELD_NUMBER, found.records(), fields);
            fields.flag(RangeResponse.MORE_FIELD_NUMBER, found.more());
            fields.number(RangeResponse.COUNT_FIELD_NUMBER, found.count());
        } else if (result instanceof Branched branched) {
            fields.flag(TxnResponse.SUCCEEDED_FIELD_NUMBER, branched.conditionsHeld());
            for (KeyResult nested : branched.results()) {
                fields.message(TxnResponse.RESPONSES_FIELD_NUMBER, Layouts::responseOp, nested);
            }
        } else if (result instanceof Deleted deleted) {
            fields.number(DeleteRangeResponse.DELETED_FIELD_NUMBER, deleted.count());
            keyValues(DeleteRangeResponse.PREV_KVS_FIELD_NUMBER, deleted.previous(), fields);
        } else if (result instanceof KeyResult.Alive alive) {
            fields.number(LeaseGrantResponse.ID_FIELD_NUMBER, alive.lease());
            fields.number(LeaseGrantResponse.TTL_FIELD_NUMBER, alive.ttlSeconds());
        } else if (result instanceof KeyResult.Lease lease) {
            fields.number(LeaseTimeToLiveResponse.ID_FIELD_NUMBER, lease.lease());
            fields.number(LeaseTimeToLiveResponse.TTL_FIELD_NUMBER, Math.max(0, lease.leftMillis()) / 1_000);
            fields.number(LeaseTimeToLiveResponse.GRANTEDTTL_FIELD_NUMBER, lease.ttlSeconds());
            lease.keys().forEach(key -> fields.key(LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER, key));
        } else if (result instanceof KeyResult.Leases leases) {
            for (Long lease : leases.leases()) {
                fields.message(LeaseLeasesResponse.LEASES_FIELD_NUMBER, Layouts::leaseStatus, lease);
            }
        } else if (!(result instanceof KeyResult.Done)) {
            throw new AssertionError(result);
        }
    }

    private static void responseOp(KeyResult result, Fields fields) {
        int field = switch (result) {
            case Stored _ -> ResponseOp.RESPONSE_PUT_FIELD_NUMBER;
            case Found _ -> ResponseOp.RESPONSE_RANGE_FIELD_NUMBER;
            case Deleted _ -> ResponseOp.RESPONSE_DELETE_RANGE_FIELD_NUMBER;
            default -> ResponseOp.RESPONSE_TXN_FIELD_NUMBER;
        };
        fields.message(field, Layouts::nestedReply, result);
    }

    private static void nestedReply(KeyResult result, Fields fields) {
        fields.message(HEADER, Layouts::nestedHeader, result);
        body(result, fields);
    }

    /** Inside a Txn, etcd's headers have only a revision, and that of a nested Txn is empty. */
    private static void nestedHeader(KeyResult result, Fields fields) {
        if (result instanceof Stored stored) {
            fields.number(ResponseHeader.REVISION_FIELD_NUMBER, stored.revision());
        } else if (result instanceof Found found) {
            fields.number(ResponseHeader.REVISION_FIELD_NUMBER, found.revision());
        } else if (result instanceof Deleted deleted) {
            fields.number(ResponseHeader.REVISION_FIELD_NUMBER, deleted.revision());
        }
    }

    private static void leaseStatus(Long lease, Fields fields) {
        fields.number(LeaseStatus.ID_FIELD_NUMBER, lease);
    }

    private static void keyValues(int field, List<KeyRecord> records, Fields fields) {
        for (KeyRecord record : records) {
            fields.message(field, Layouts::keyValue, record);
        }
    }

    static void keyValue(KeyRecord record, Fields fields) {
        fields.key(KeyValue.KEY_FIELD_NUMBER, record.key());
        fields.number(KeyValue.CREATE_REVISION_FIELD_NUMBER, record.createRevision());
        fields.number(KeyValue.MOD_REVISION_FIELD_NUMBER, record.modRevision());
        fields.number(KeyValue.VERSION_FIELD_NUMBER, record.version());
        fields.value(KeyValue.VALUE_FIELD_NUMBER, record.value());
        fields.number(KeyValue.LEASE_FIELD_NUMBER, record.lease());
    }

    static void event(KeyChange change, Fields fields) {
        if (change.after() != null) {
            fields.message(Event.KV_FIELD_NUMBER, Layouts::keyValue, change.after());
        } else {
            fields.number(Event.TYPE_FIELD_NUMBER, Event.EventType.DELETE_VALUE);
            fields.message(Event.KV_FIELD_NUMBER, Layouts::deletedKey, change);
        }
    }

    static void eventWithPrevious(KeyChange change, Fields fields) {
        event(change, fields);
        if (change.before() != null) {
            fields.message(Event.PREV_KV_FIELD_NUMBER, Layouts::keyValue, change.before());
        }
    }

    private static void deletedKey(KeyChange change, Fields fields) {
        fields.key(KeyValue.KEY_FIELD_NUMBER, change.key());
        fields.number(KeyValue.MOD_REVISION_FIELD_NUMBER, change.revision());
    }
}
