package io.whatnot.node.etcd;

import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Keyed;
import io.whatnot.node.etcd.call.EtcdCall;
import java.util.function.Consumer;

/** Ends a unary call with the result of its command or query. */
final class Replies {
    /** A larger reply is encoded on a read thread, and counts against the memory for such replies. */
    static final int SMALL_BYTES_MAX = 64 << 10;

    private final Headers headers;
    private final LargeReplies large;

    Replies(Headers headers, LargeReplies large) {
        this.headers = headers;
        this.large = large;
    }

    /** Takes the result of a command, which may arrive on the apply thread. */
    Consumer<Result> toWrite(EtcdCall call) {
        return result -> call.execute(() -> send(call, result));
    }

    /** Encodes on the calling thread. A query's result must be measured at once, so that large results don't pile up. */
    void send(EtcdCall call, Result result) {
        if (!EtcdErrors.isSuccess(result)) {
            call.fail(EtcdErrors.of(result));
            return;
        }
        Keyed keyed = (Keyed) result;
        Layouts.Reply reply = new Layouts.Reply(headers.at(keyed.revision()), keyed.result());
        long size = Fields.size(Layouts::reply, reply);
        if (size > SMALL_BYTES_MAX) {
            large.send(call, size, items(keyed.result()), () -> Fields.encode(Layouts::reply, reply, size));
        } else {
            call.reply(Fields.encode(Layouts::reply, reply, size));
        }
    }

    /** The number of keys and leases that a result lists. */
    private static long items(KeyResult result) {
        if (result instanceof KeyResult.Found found) {
            return found.records().size();
        } else if (result instanceof KeyResult.Deleted deleted) {
            return deleted.previous().size();
        } else if (result instanceof KeyResult.Branched branched) {
            return branched.results().stream().mapToLong(Replies::items).sum();
        } else if (result instanceof KeyResult.Lease lease) {
            return lease.keys().size();
        }
        return result instanceof KeyResult.Leases leases ? leases.leases().size() : 1;
    }
}
