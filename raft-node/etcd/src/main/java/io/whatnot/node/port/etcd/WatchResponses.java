package io.whatnot.node.port.etcd;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.engine.keys.KeyWatchSink;
import io.whatnot.core.engine.keys.SharedChange;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Turns what a stream of watches delivers into etcd's responses. The fields of a protobuf message can be joined, so a
 * response is a few bytes of its own, followed by events that all watches share.
 */
final class WatchResponses implements KeyWatchSink {
    /** For a watch that allows fragments, a response of several events stays below this size, as with etcd. */
    static final int FRAGMENT_BYTES_MAX = 2 << 20;

    /** The id in the answer to a rejected watch. */
    private static final long NO_WATCH = -1;

    /** The most bytes of a response besides its events. */
    private static final int HEAD_BYTES_MAX = 64;

    private final EtcdCall call;
    private final Headers headers;
    private final EncodedEvents encoded;
    private final Runnable answered;
    private final Runnable watchEnded;
    /** The watches that have ended as compacted. The client may still cancel them. */
    private final Set<Long> compacted = new HashSet<>();

    /**
     * @param answered runs on the call's thread after a watch was created or rejected
     * @param watchEnded runs on the call's thread after a watch was rejected or has ended
     */
    WatchResponses(EtcdCall call, Headers headers, EncodedEvents encoded, Runnable answered, Runnable watchEnded) {
        this.call = call;
        this.headers = headers;
        this.encoded = encoded;
        this.answered = answered;
        this.watchEnded = watchEnded;
    }

    @Override
    public boolean hasRoom() {
        return call.hasRoom();
    }

    @Override
    public void created(long id, long revision) {
        call.send(response(id, revision).setCreated(true).build());
        call.execute(answered);
    }

    @Override
    public void rejected(Rejection why, String message, long revision) {
        String reason = switch (why) {
            case DUPLICATE_ID -> "mvcc: duplicate watch ID provided on the WatchStream";
            case EMPTY_RANGE -> "mvcc: watcher range is empty";
            case PERMISSION_DENIED ->
                "rpc error: code = PermissionDenied desc = " + EtcdErrors.PERMISSION_DENIED.text();
            case TOO_MANY -> message;
        };
        call.send(response(NO_WATCH, revision)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build());
        call.execute(answered);
        call.execute(watchEnded);
    }

    @Override
    public void changed(long id, KeyWatchRequest request, List<SharedChange> changes, long revision) {
        ByteString joined = encoded.joined(changes, request.wantsPrevious());
        if (joined != null) {
            send(id, revision, joined, false);
            return;
        }
        List<ByteString> events = new ArrayList<>(changes.size());
        long bytes = HEAD_BYTES_MAX;
        for (SharedChange change : changes) {
            ByteString event = EncodedEvents.of(change, request.wantsPrevious());
            if (request.allowsFragments() && !events.isEmpty() && bytes + event.size() >= FRAGMENT_BYTES_MAX) {
                send(id, revision, ByteString.copyFrom(events), true);
                events.clear();
                bytes = HEAD_BYTES_MAX;
            }
            events.add(event);
            bytes += event.size();
        }
        send(id, revision, ByteString.copyFrom(events), false);
    }

    private void send(long id, long revision, ByteString events, boolean isFragment) {
        ByteString head = response(id, revision).setFragment(isFragment).build().toByteString();
        call.send(head.concat(events)); // joins without copying
    }

    @Override
    public void progress(long id, long revision) {
        call.send(response(id, revision).build());
    }

    @Override
    public void compacted(long id, long oldestRevision) {
        compacted.add(id);
        call.send(response(id, 0)
                .setCanceled(true)
                .setCompactRevision(oldestRevision)
                .build());
        call.execute(watchEnded);
    }

    @Override
    public void cancelled(long id, String reason, long revision) {
        call.send(
                response(id, revision).setCanceled(true).setCancelReason(reason).build());
        if (!compacted.remove(id)) {
            call.execute(watchEnded);
        }
    }

    @Override
    public void flush() {} // the transport flushes by itself

    @Override
    public void ended(Refused why) {
        call.fail(EtcdErrors.of(why));
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(headers.at(revision)).setWatchId(id);
    }
}
