package io.whatnot.node.port.etcd;

import io.whatnot.core.engine.keys.KeyCaller;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Keyed;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveRequest;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A stream of keep-alives. Several are under way at once, because a client sends those of all its leases through one
 * stream. The answers leave in the order of the requests, and a refusal ends the stream. Runs on the call's thread.
 */
final class KeepAliveCall implements EtcdCall.Listener<LeaseKeepAliveRequest> {
    /** With this many unanswered requests, the node reads no more from the stream. */
    static final int UNANSWERED_MAX = 256;

    private static final class Unanswered {
        @Nullable
        Result result;
    }

    private final EtcdCall call;
    private final KeyService keys;
    private final Headers headers;
    private final Deque<Unanswered> unanswered = new ArrayDeque<>();
    private boolean isPaused;
    private boolean haveRequestsEnded;

    KeepAliveCall(EtcdCall call, KeyService keys, Headers headers) {
        this.call = call;
        this.keys = keys;
        this.headers = headers;
    }

    @Override
    public void request(LeaseKeepAliveRequest request) {
        Unanswered slot = new Unanswered();
        unanswered.add(slot);
        if (unanswered.size() >= UNANSWERED_MAX) {
            isPaused = true;
            call.pauseRequests();
        }
        KeyCaller caller = call.caller();
        keys.write(
                caller,
                new KeyCommand.KeepAlive(keys.namespace(), caller.peer().user(), request.getID()),
                result -> call.execute(() -> {
                    slot.result = result;
                    sendAnswers();
                }));
    }

    @Override
    public void requestsEnded() {
        haveRequestsEnded = true;
        sendAnswers();
    }

    @Override
    public void cancelled() {
        requestsEnded();
    }

    private void sendAnswers() {
        while (!unanswered.isEmpty() && unanswered.getFirst().result != null) {
            Result result = Objects.requireNonNull(unanswered.removeFirst().result);
            if (!(result instanceof Keyed keyed && keyed.result() instanceof KeyResult.Alive alive)) {
                call.fail(EtcdErrors.of(result));
                return;
            }
            call.send(LeaseKeepAliveResponse.newBuilder()
                    .setHeader(headers.at(keyed.revision()))
                    .setID(alive.lease())
                    .setTTL(alive.ttlSeconds())
                    .build());
        }
        if (haveRequestsEnded && unanswered.isEmpty()) {
            call.finish();
        } else if (isPaused && unanswered.size() <= UNANSWERED_MAX / 2) {
            isPaused = false;
            call.resumeRequests();
        }
    }
}
