package io.whatnot.node.port.etcd;

import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.engine.keys.KeyWatchStream;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRange;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import io.whatnot.node.port.etcd.v3.WatchCreateRequest;
import io.whatnot.node.port.etcd.v3.WatchCreateRequest.FilterType;
import io.whatnot.node.port.etcd.v3.WatchRequest;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.util.List;

/** Passes the requests of a stream of watches on, and decides when the stream ends. Runs on the call's thread. */
final class WatchCall implements EtcdCall.Listener<WatchRequest> {
    /** With this many new watches that wait for their answer, the node reads no more from the stream. */
    static final int UNANSWERED_MAX = 256;

    /** The same for the bytes of their keys. */
    private static final int UNANSWERED_BYTES_MAX = 256 << 10;

    private final EtcdCall call;
    private final KeyWatchStream stream;
    private int unanswered;
    private long unansweredBytes;
    private boolean isPaused;
    /** The watches that were requested, and were not rejected and have not ended. */
    private int watches;

    private boolean haveRequestsEnded;

    private WatchCall(EtcdCall call, KeyService keys, Headers headers, EncodedEvents encoded) {
        this.call = call;
        this.stream =
                keys.watch(call.caller(), new WatchResponses(call, headers, encoded, this::answered, this::watchEnded));
    }

    static EtcdMethod<WatchRequest> method(KeyService keys, Headers headers) {
        EncodedEvents encoded = new EncodedEvents();
        return new EtcdMethod<>(
                "etcdserverpb.Watch/Watch",
                List.of("/watch"),
                WatchRequest.getDefaultInstance(),
                WatchResponse.getDefaultInstance(),
                Shape.BOTH_STREAM,
                true,
                call -> new WatchCall(call, keys, headers, encoded));
    }

    @Override
    public void request(WatchRequest request) {
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> stream.cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> stream.requestProgress();
            case REQUESTUNION_NOT_SET -> {} // etcd ignores a request that it does not know
        }
    }

    private void create(WatchCreateRequest request) {
        watches++;
        unanswered++;
        unansweredBytes += request.getKey().size() + request.getRangeEnd().size();
        if (unanswered >= UNANSWERED_MAX || unansweredBytes >= UNANSWERED_BYTES_MAX) {
            isPaused = true;
            call.pauseRequests();
        }
        Key from = request.getKey().isEmpty()
                ? Key.FIRST
                : Key.wrap(request.getKey().toByteArray());
        stream.create(new KeyWatchRequest(
                request.getWatchId(),
                new KeyRange(from, Key.wrap(request.getRangeEnd().toByteArray())),
                request.getStartRevision(),
                !request.getFiltersList().contains(FilterType.NOPUT),
                !request.getFiltersList().contains(FilterType.NODELETE),
                request.getPrevKv(),
                request.getProgressNotify(),
                request.getFragment()));
    }

    private void answered() {
        if (--unanswered == 0) {
            unansweredBytes = 0;
            if (isPaused) {
                isPaused = false;
                call.resumeRequests();
            }
        }
    }

    private void watchEnded() {
        watches--;
        finishIfUseless();
    }

    @Override
    public void requestsEnded() {
        haveRequestsEnded = true;
        finishIfUseless();
    }

    /** Patroni 3.0 overlooks that its watch was cancelled, but reads again when the response ends. */
    private void finishIfUseless() {
        if (call.isJson() && haveRequestsEnded && watches == 0) {
            stream.close();
            call.finish();
        }
    }

    @Override
    public void ready() {
        stream.resume();
    }

    @Override
    public void cancelled() {
        stream.close(call::finish);
    }
}
