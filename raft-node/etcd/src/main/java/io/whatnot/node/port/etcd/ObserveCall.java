package io.whatnot.node.port.etcd;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Keyed;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.v3.LeaderRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the leader of an election, and then each value that a leader proclaims. It goes on only when the client has
 * room, so a slow client costs no memory. Runs on the call's thread.
 */
final class ObserveCall implements EtcdCall.Listener<LeaderRequest>, NextChange.Listener {
    /** Encodes the message that names a leader at a revision. */
    interface Encoder {
        ByteString encode(KeyRecord leader, long revision);
    }

    private final EtcdCall call;
    private final Queues queues;
    private final Encoder encoder;
    private final Patience patience;
    private KeyRange queue = KeyRange.ALL;
    private Runnable leave = () -> {};
    private @Nullable NextChange wait;
    private @Nullable Runnable whenReady;
    private long sentModRevision;
    private boolean isReading;
    private boolean isCancelled;

    ObserveCall(EtcdCall call, Queues queues, Encoder encoder) {
        this.call = call;
        this.queues = queues;
        this.encoder = encoder;
        this.patience = queues.patience(call);
    }

    @Override
    public void request(LeaderRequest request) {
        try {
            leave = queues.enter(request);
            queue = Queues.range(request.getName());
            look();
        } catch (BadRequest bad) {
            call.fail(bad.error());
        }
    }

    private void look() {
        if (isCancelled) {
            return;
        }
        isReading = true;
        queues.run(call, call.caller(), Queues.first(queue, KeyOperation.Content.ALL), result -> {
            isReading = false;
            if (isCancelled) {
                end();
                return;
            }
            if (!EtcdErrors.isSuccess(result)) {
                lookAgainOrFail(result);
                return;
            }
            patience.reset();
            Keyed read = (Keyed) result;
            KeyRecord leader = Queues.found(read.result());
            if (leader == null) {
                await(queue, read.revision());
            } else {
                announce(leader, read.revision());
            }
        });
    }

    private void announce(KeyRecord leader, long revision) {
        if (leader.modRevision() != sentModRevision) {
            sentModRevision = leader.modRevision();
            call.send(encoder.encode(leader, revision));
        }
        KeyRange key = KeyRange.of(leader.key());
        whenReady = () -> await(key, revision);
        ready();
    }

    @Override
    public void ready() {
        Runnable next = whenReady;
        if (next != null && call.hasRoom()) {
            whenReady = null;
            next.run();
        }
    }

    private void await(KeyRange range, long afterRevision) {
        if (!isCancelled) {
            wait = queues.await(call, List.of(KeyWatchRequest.of(range, afterRevision + 1)), this);
        }
    }

    /** The change is of the leader's key, or is the first key of an empty queue. */
    @Override
    public void changed(KeyChange change) {
        if (change.after() == null) {
            look();
        } else {
            announce(change.after(), change.revision());
        }
    }

    @Override
    public void missed() {
        look();
    }

    @Override
    public void refused(Refused why) {
        lookAgainOrFail(why);
    }

    private void lookAgainOrFail(Result failure) {
        boolean wantsToKnow = call.caller().needsLeader() && KeyService.isNoLeader(failure);
        if (wantsToKnow || !patience.repeats(failure, this::look)) {
            leave.run();
            call.fail(EtcdErrors.ofQueue(failure));
        }
    }

    @Override
    public void cancelled() {
        isCancelled = true;
        if (isReading) {
            return; // the answer ends the call
        }
        if (wait != null) {
            wait.close(this::end);
        } else {
            end();
        }
    }

    private void end() {
        leave.run();
        call.finish();
    }
}
