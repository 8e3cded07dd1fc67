package io.whatnot.core.protocol;

import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.KeyResult.Problem;
import io.whatnot.core.model.Result;
import io.whatnot.core.protocol.v1.V1;
import java.util.List;

/** The results of key commands, as the leader sends them to the node that has forwarded the command. */
public final class KeyResultCodec {
    /** The most bytes that a result or a record needs besides keys and values. */
    private static final int OVERHEAD_BYTES = 64;

    /** A problem's number is its index. */
    private static final List<Problem> PROBLEMS = List.of(
            Problem.NO_SUCH_KEY,
            Problem.NO_SUCH_LEASE,
            Problem.LEASE_EXISTS,
            Problem.COMPACTED,
            Problem.FUTURE_REVISION,
            Problem.DUPLICATE_KEY,
            Problem.NO_SPACE);

    private KeyResultCodec() {}

    /** About how many bytes the encoded result of a command has. */
    public static long bytes(KeyResult result) {
        long bytes = OVERHEAD_BYTES;
        if (result instanceof KeyResult.Branched branched) {
            for (KeyResult each : branched.results()) {
                bytes += bytes(each);
            }
        }
        for (KeyRecord record : records(result)) {
            bytes += OVERHEAD_BYTES
                    + record.key().size()
                    + record.value().size()
                    + record.value().contentType().length();
        }
        return bytes;
    }

    private static List<KeyRecord> records(KeyResult result) {
        if (result instanceof KeyResult.Stored stored) {
            KeyRecord previous = stored.previous();
            return previous == null ? List.of() : List.of(previous);
        }
        if (result instanceof KeyResult.Deleted deleted) {
            return deleted.previous();
        }
        return result instanceof KeyResult.Found found ? found.records() : List.of();
    }

    static V1.Keyed encode(Result.Keyed keyed) {
        return V1.Keyed.newBuilder()
                .setRevision(keyed.revision())
                .setResult(encode(keyed.result()))
                .build();
    }

    static Result.Keyed decode(V1.Keyed message) {
        return new Result.Keyed(message.getRevision(), decode(message.getResult()));
    }

    private static V1.KeyResult encode(KeyResult result) {
        V1.KeyResult.Builder message = V1.KeyResult.newBuilder();
        switch (result) {
            case KeyResult.Stored stored ->
                message.setStored(withRecords(result).setRevision(stored.revision()));
            case KeyResult.Branched branched -> {
                V1.KeyBranched.Builder body = V1.KeyBranched.newBuilder().setConditionsHeld(branched.conditionsHeld());
                branched.results().forEach(each -> body.addResults(encode(each)));
                message.setBranched(body);
            }
            case KeyResult.Found found ->
                message.setFound(withRecords(result)
                        .setRevision(found.revision())
                        .setCount(found.count())
                        .setMore(found.more()));
            case KeyResult.Deleted deleted ->
                message.setDeleted(
                        withRecords(result).setRevision(deleted.revision()).setCount(deleted.count()));
            case KeyResult.Alive alive ->
                message.setAlive(V1.KeyLease.newBuilder().setId(alive.lease()).setTtlSeconds(alive.ttlSeconds()));
            case KeyResult.Done _ -> message.setDone(true);
            case Problem problem -> message.setProblem(PROBLEMS.indexOf(problem));
            default -> throw new AssertionError("the result of a query never leaves its node: " + result);
        }
        return message.build();
    }

    private static KeyResult decode(V1.KeyResult message) {
        return switch (message.getKindCase()) {
            case STORED -> {
                V1.KeyRecords stored = message.getStored();
                yield new KeyResult.Stored(
                        stored.getRevision(), stored.getRecordsCount() == 0 ? null : decode(stored.getRecords(0)));
            }
            case BRANCHED ->
                new KeyResult.Branched(
                        message.getBranched().getConditionsHeld(),
                        KeyCodec.all(message.getBranched().getResultsList(), KeyResultCodec::decode));
            case FOUND -> {
                V1.KeyRecords found = message.getFound();
                yield new KeyResult.Found(found.getRevision(), records(found), found.getCount(), found.getMore());
            }
            case DELETED -> {
                V1.KeyRecords deleted = message.getDeleted();
                yield new KeyResult.Deleted(deleted.getRevision(), deleted.getCount(), records(deleted));
            }
            case ALIVE ->
                new KeyResult.Alive(
                        message.getAlive().getId(), message.getAlive().getTtlSeconds());
            case DONE -> new KeyResult.Done();
            case PROBLEM -> KeyCodec.constant(PROBLEMS, message.getProblem(), "problem");
            case KIND_NOT_SET -> throw new IllegalArgumentException("this version doesn't know the result for keys");
        };
    }

    private static V1.KeyRecords.Builder withRecords(KeyResult result) {
        V1.KeyRecords.Builder message = V1.KeyRecords.newBuilder();
        for (KeyRecord record : records(result)) {
            message.addRecords(V1.KeyRecord.newBuilder()
                    .setKey(KeyCodec.encode(record.key()))
                    .setValue(CommonCodec.encode(record.value()))
                    .setCreateRevision(record.createRevision())
                    .setModRevision(record.modRevision())
                    .setVersion(record.version())
                    .setLease(record.lease()));
        }
        return message;
    }

    private static List<KeyRecord> records(V1.KeyRecords message) {
        return KeyCodec.all(message.getRecordsList(), KeyResultCodec::decode);
    }

    private static KeyRecord decode(V1.KeyRecord record) {
        return new KeyRecord(
                KeyCodec.key(record.getKey()),
                CommonCodec.decode(record.getValue()),
                record.getCreateRevision(),
                record.getModRevision(),
                record.getVersion(),
                record.getLease());
    }
}
