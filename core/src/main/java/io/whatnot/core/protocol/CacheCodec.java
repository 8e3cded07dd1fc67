package io.whatnot.core.protocol;

import com.google.protobuf.ByteString;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.Result;
import io.whatnot.core.protocol.v1.V1;
import java.util.ArrayList;
import java.util.List;

/** The answers to the calls of coherent caches. */
final class CacheCodec {
    private CacheCodec() {}

    static V1.CacheChanges.Builder encode(Result.CacheChanges changes) {
        V1.CacheChanges.Builder message = V1.CacheChanges.newBuilder()
                .setRevision(changes.revision())
                .setTime(changes.timeMillis())
                .setNotice(changes.notice());
        for (Result.CacheChange change : changes.caches()) {
            message.addCaches(V1.CacheChange.newBuilder()
                    .setLease(change.lease())
                    .setWritten(ByteString.copyFrom(change.written().encode()))
                    .setUpdating(ByteString.copyFrom(change.updating().encode()))
                    .setDenied(change.denied()));
        }
        return message;
    }

    static Result decode(V1.CacheChanges message) {
        List<Result.CacheChange> caches = new ArrayList<>(message.getCachesCount());
        for (V1.CacheChange change : message.getCachesList()) {
            caches.add(new Result.CacheChange(
                    change.getLease(), keys(change.getWritten()), keys(change.getUpdating()), change.getDenied()));
        }
        return new Result.CacheChanges(message.getRevision(), message.getTime(), message.getNotice(), caches);
    }

    private static CacheKeys keys(ByteString bytes) {
        return bytes.isEmpty() ? CacheKeys.NONE : CacheKeys.decode(bytes.asReadOnlyByteBuffer());
    }

    static V1.CacheReaders.Builder encode(Result.CacheReaders readers) {
        return V1.CacheReaders.newBuilder().setTime(readers.timeMillis()).setLagging(readers.lagging());
    }

    static Result decode(V1.CacheReaders message) {
        return new Result.CacheReaders(message.getTime(), message.getLagging());
    }
}
