package io.whatnot.core.engine.ingress;

import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.base.Greeting;
import io.whatnot.core.engine.leader.DecodedRequest;
import io.whatnot.core.engine.read.CatchUp;
import io.whatnot.core.engine.read.Reader;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;

/**
 * The way into the engine for code of this node that has no stream of frames. Its calls pass the same checks as those of
 * {@link ControlHub}, with two exceptions: the caller vouches that a session is its own, and bounds its unanswered calls.
 */
public final class DirectCalls {
    private final RequestHandler handler;
    private final Reader reader;
    private final CatchUp catchUp;
    private final Counters counters;
    private final Scheduler scheduler;

    public DirectCalls(RequestHandler handler, Reader reader, CatchUp catchUp, Counters counters, Scheduler scheduler) {
        this.handler = handler;
        this.reader = reader;
        this.catchUp = catchUp;
        this.counters = counters;
        this.scheduler = scheduler;
    }

    /**
     * Sends a request to the log, once.
     *
     * @param sender distinguishes the senders of requests without a session, so that they take turns; 0 for none
     */
    public void submit(Request request, Peer peer, long sender, Answer.Sink answers) {
        Answer.Sink sink = counted(answers);
        if (refusesCredentials(peer, sink)) {
            return;
        }
        DecodedRequest encoded;
        try {
            encoded = handler.encode(request).sentBy(0, sender);
        } catch (IllegalArgumentException broken) {
            sink.answer(new Answer(Answer.refusal(broken), 0, true));
            return;
        } catch (InvalidProtocolBufferException tooLarge) {
            sink.answer(Answer.refusedBeforeTheLog(ErrorCode.INVALID_ARGUMENT, String.valueOf(tooLarge.getMessage())));
            return;
        }
        long session = request.session();
        if (session == 0 || catchUp.has(session)) {
            handler.handle(encoded, peer, RequestHandler.Arrival.ANY_ATTEMPT, sink);
        } else {
            catchUp.whenApplied(
                    session,
                    state -> handler.handle(encoded, peer, RequestHandler.Arrival.ANY_ATTEMPT, sink),
                    () -> sink.answer(Answer.notKnownYet(session)));
        }
    }

    /** Runs a task that makes several calls, so that they can share an entry of the log or a read index. */
    public void gather(Runnable calls) {
        handler.gather(() -> reader.gather(calls));
    }

    /** Answers a query, linearizably or from this node's state. */
    public void read(Query query, boolean isLinearizable, Peer peer, Answer.Sink sink) {
        read(reader.reading(query, peer.user()), isLinearizable, 0, peer, sink);
    }

    /** Runs a reading, linearizably or on this node's state once that has {@code minRevision}. */
    public void read(Reader.Reading reading, boolean isLinearizable, long minRevision, Peer peer, Answer.Sink answers) {
        Answer.Sink sink = counted(answers);
        counters.count(Counter.READS);
        if (refusesCredentials(peer, sink)) {
            return;
        }
        if (isLinearizable) {
            reader.linearizable(reading, sink);
        } else {
            reader.session(minRevision, reading, sink);
        }
    }

    private boolean refusesCredentials(Peer peer, Answer.Sink sink) {
        StreamFailure expiry = Greeting.expiry(peer, scheduler, reader.lastKnownState());
        if (expiry != null) {
            sink.answer(Answer.refusedBeforeTheLog(ErrorCode.UNAUTHENTICATED, expiry.message()));
        }
        return expiry != null;
    }

    private Answer.Sink counted(Answer.Sink sink) {
        counters.count(Counter.REQUESTS_RECEIVED);
        return new Answer.Sink() {
            @Override
            public void answer(Answer answer) {
                if (answer.result() instanceof Refused refused) {
                    counters.countRefusal(refused.code());
                }
                sink.answer(answer);
            }

            @Override
            public boolean isWanted() {
                return sink.isWanted();
            }
        };
    }
}
