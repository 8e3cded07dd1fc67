package io.whatnot.node.port.etcd;

import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Keyed;
import io.whatnot.node.port.etcd.call.EtcdCall;
import java.util.List;
import java.util.function.Consumer;

/** Ends a unary call with the result of its command or query. */
final class Replies {
    /** A larger reply is encoded on a read thread, and counts against the memory for such replies. */
    static final int SMALL_BYTES_MAX = 64 << 10;

    private static final long REFERENCE_BYTES = 8;
    private static final long OBJECT_BYTES = 64;

    private final Headers headers;
    private final LargeReplies large;

    Replies(Headers headers, LargeReplies large) {
        this.headers = headers;
        this.large = large;
    }

    /** Takes the result of a command, which may arrive on the apply thread. */
    Consumer<Result> toWrite(EtcdCall call) {
        return result -> call.execute(() -> send(call, result, false));
    }

    /** Answers a query on the calling read thread. Its result is measured at once, so that large results don't pile up. */
    void send(EtcdCall call, Result result) {
        send(call, result, true);
    }

    /** @param sharesState whether the result's keys and values are the state's; those of a write may be copies */
    private void send(EtcdCall call, Result result, boolean sharesState) {
        if (!EtcdErrors.isSuccess(result)) {
            call.fail(EtcdErrors.of(result));
            return;
        }
        Keyed keyed = (Keyed) result;
        Layouts.Reply reply = new Layouts.Reply(headers.at(keyed.revision()), keyed.result());
        long size = Fields.size(Layouts::reply, reply);
        if (size > SMALL_BYTES_MAX) {
            long heldBytes = sharesState ? heldBytes(keyed.result()) : size;
            large.send(call, size, heldBytes, () -> Fields.encode(Layouts::reply, reply, size));
        } else {
            call.reply(Fields.encode(Layouts::reply, reply, size));
        }
    }

    /** Estimates the memory of a query's result, besides what it shares with the state. */
    private static long heldBytes(KeyResult result) {
        return switch (result) {
            case KeyResult.Found found -> {
                List<KeyRecord> records = found.records();
                boolean mayBeCopies =
                        !records.isEmpty() && records.get(0).value().size() == 0; // as with keys_only
                yield OBJECT_BYTES + records.size() * (mayBeCopies ? OBJECT_BYTES : REFERENCE_BYTES);
            }
            case KeyResult.Branched branched ->
                OBJECT_BYTES
                        + branched.results().stream()
                                .mapToLong(Replies::heldBytes)
                                .sum();
            case KeyResult.Lease lease -> lease.keys().size() * REFERENCE_BYTES;
            default -> ((KeyResult.Leases) result).leases().size() * REFERENCE_BYTES;
        };
    }
}
