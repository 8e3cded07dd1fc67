package io.whatnot.core.state.image;

import com.google.protobuf.UnsafeByteOperations;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.protocol.CommonCodec;
import io.whatnot.core.protocol.log.V1Log;
import io.whatnot.core.state.State;
import io.whatnot.core.state.keys.KeyHistory;
import io.whatnot.core.state.keys.KeyLease;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.rules.KeyLeases;
import java.io.IOException;
import java.util.Iterator;

/**
 * A key namespace in an image: its key leases, its keys as they were before the history, and then the changes of the
 * history. The reader repeats these changes. So the image has each value once, and after a restore the map and the
 * history share their records, as on a node that has applied the log.
 */
final class ImageKeys {
    /** Takes the records of an image. */
    interface Out {
        void write(V1Log.Record.Builder record) throws IOException;
    }

    private ImageKeys() {}

    static void write(KeySpace space, Out out) throws IOException {
        KeyHistory history = space.history();
        out.write(V1Log.Record.newBuilder()
                .setKeySpace(V1Log.KeySpace.newBuilder()
                        .setOldestRevision(history.oldestRevision())
                        .setCompactedRevision(history.compactedRevision())));
        for (OrderedMap.Entry<Long, KeyLease> lease : space.leases()) {
            out.write(V1Log.Record.newBuilder()
                    .setKeyLease(V1Log.KeyLease.newBuilder()
                            .setId(lease.key())
                            .setTtlSeconds(lease.value().ttlSeconds())
                            .setDeadline(lease.value().deadlineMillis())));
        }
        for (Iterator<KeyRecord> records = space.records(KeyRange.ALL); records.hasNext(); ) {
            writeIfOlderThan(history, records.next(), out);
        }
        for (Iterator<KeyChange> changes = history.from(0); changes.hasNext(); ) {
            KeyChange change = changes.next();
            KeyRecord before = change.before();
            if (before != null) {
                writeIfOlderThan(history, before, out);
            }
            out.write(V1Log.Record.newBuilder().setKeyChange(encode(change)));
        }
    }

    private static void writeIfOlderThan(KeyHistory history, KeyRecord record, Out out) throws IOException {
        if (record.modRevision() < history.oldestRevision()) {
            out.write(V1Log.Record.newBuilder()
                    .setKey(V1Log.Key.newBuilder()
                            .setKey(UnsafeByteOperations.unsafeWrap(record.key().array()))
                            .setValue(CommonCodec.encode(record.value()))
                            .setCreateRevision(record.createRevision())
                            .setModRevision(record.modRevision())
                            .setVersion(record.version())
                            .setLease(record.lease())));
        }
    }

    private static V1Log.KeyChange.Builder encode(KeyChange change) {
        V1Log.KeyChange.Builder message = V1Log.KeyChange.newBuilder()
                .setRevision(change.revision())
                .setKey(UnsafeByteOperations.unsafeWrap(change.key().array()));
        KeyRecord after = change.after();
        return after == null
                ? message.setDeleted(true)
                : message.setValue(CommonCodec.encode(after.value())).setLease(after.lease());
    }

    /** Applies a record of the keys of a namespace. */
    static void read(State state, String namespace, V1Log.Record record) {
        if (record.hasKeySpace()) {
            V1Log.KeySpace space = record.getKeySpace();
            state.addKeys(namespace, space.getOldestRevision(), space.getCompactedRevision());
        } else if (state.keys.space(namespace) == null) {
            throw new IllegalArgumentException("namespace " + namespace + " has keys, but is no key namespace");
        } else if (record.hasKeyLease()) {
            V1Log.KeyLease lease = record.getKeyLease();
            KeyLeases.put(state, namespace, lease.getId(), lease.getTtlSeconds(), lease.getDeadline());
        } else if (record.hasKey()) {
            state.editKeys(namespace).restore(decode(record.getKey()));
        } else {
            repeat(state.editKeys(namespace), record.getKeyChange());
        }
    }

    private static KeyRecord decode(V1Log.Key message) {
        return new KeyRecord(
                Key.wrap(message.getKey().toByteArray()),
                CommonCodec.decode(message.getValue()),
                message.getCreateRevision(),
                message.getModRevision(),
                message.getVersion(),
                message.getLease());
    }

    private static void repeat(KeySpace space, V1Log.KeyChange change) {
        Key key = Key.wrap(change.getKey().toByteArray());
        if (!change.getDeleted()) {
            space.put(key, CommonCodec.decode(change.getValue()), change.getLease(), change.getRevision());
            return;
        }
        KeyRecord record = space.get(key);
        if (record == null) {
            throw new IllegalArgumentException("the history deletes the key " + key + ", which is missing");
        }
        space.delete(record, change.getRevision());
    }
}
