package io.whatnot.core.state.keys;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.Result.Refused;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the work of one request. A branch can have thousands of operations on the same large range, and the thread that
 * applies entries would run them all. Once the budget is spent, reads stop early, and the caller must refuse the request.
 */
public final class KeyBudget {
    /** The most bytes of keys in the answer to a write, which the leader sends to the client's node in one message. */
    public static final long WRITE_ANSWER_BYTES_MAX = 8L << 20;

    /** At least what the encoding adds to the key and the value of a record. */
    private static final long RECORD_BYTES = 64;

    /** A request may look at this many keys and changes, and at all of its namespace a few times. */
    private static final long LOOKS_MIN = 1_000_000;

    private static final long PASSES = 4;

    /** An answer may have this many records, and all of its namespace once. */
    private static final long RECORDS_MIN = 250_000;

    private final long looksMax;
    private final long recordsMax;
    private final long answerBytesMax;
    private long looks;
    private long records;
    private long answerBytes;

    private KeyBudget(KeySpace space, long answerBytesMax) {
        long all = space.size() + space.history().size();
        this.looksMax = LOOKS_MIN + PASSES * all;
        this.recordsMax = RECORDS_MIN + all;
        this.answerBytesMax = answerBytesMax;
    }

    public static KeyBudget ofRead(KeySpace space) {
        return new KeyBudget(space, Long.MAX_VALUE);
    }

    public static KeyBudget ofWrite(KeySpace space) {
        return new KeyBudget(space, WRITE_ANSWER_BYTES_MAX);
    }

    /** Counts a look at one key or change; false if the budget is spent. */
    public boolean look() {
        return ++looks <= looksMax && records <= recordsMax && answerBytes <= answerBytesMax;
    }

    /** Counts a record as a part of the answer, and returns it. */
    public KeyRecord answer(KeyRecord record) {
        records++;
        answerBytes += RECORD_BYTES
                + record.key().size()
                + record.value().size()
                + record.value().contentType().length();
        return record;
    }

    /** The refusal if the budget is spent; otherwise null. */
    public @Nullable Refused refusal() {
        if (answerBytes > answerBytesMax) {
            return new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "the answer to this write would have more than " + answerBytesMax
                            + " bytes, so nothing was written: read the keys in a request that does not write,"
                            + " set a limit, or don't ask for the previous keys");
        }
        if (records > recordsMax) {
            return new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "the answer would have more than " + recordsMax
                            + " keys: give each range a limit, or use fewer ranges in one transaction");
        }
        if (looks > looksMax) {
            return new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "the request would look at more than " + looksMax
                            + " keys and changes, so it was not run: use fewer or smaller ranges in one transaction");
        }
        return null;
    }
}
