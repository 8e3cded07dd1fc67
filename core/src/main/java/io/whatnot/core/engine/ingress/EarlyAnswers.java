package io.whatnot.core.engine.ingress;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.RecordKeeper;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.cache.CacheWrite;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.State;
import io.whatnot.core.state.queries.Disclosure;
import io.whatnot.core.state.rules.Deferrals;
import io.whatnot.core.state.session.Session;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Answers a forwarded request as soon as this follower has applied it. With up to three voters, that is a round trip before the leader's
 * answer arrives. Whichever comes first goes to the client.
 *
 * <p>An entry does not tell which attempt of a request it has, and the time of an earlier attempt would make the client overrate its
 * leases. So this is only for first attempts.
 */
public final class EarlyAnswers {
    private final ReplicatedLog log;

    /** Each has a call in the {@link LeaderLink}, which bounds their number. */
    private final Map<LeaseId, Answer.Sink> waiting = new ConcurrentHashMap<>();

    public EarlyAnswers(ReplicatedLog log) {
        this.log = log;
    }

    /** Returns the sink for the leader's answer to a first attempt. */
    Answer.Sink expect(Request request, Answer.Sink sink) {
        LeaseId id = new LeaseId(request.session(), request.sequence());
        if (request.sequence() == 0 || !needsNoLeader(request.command()) || waiting.putIfAbsent(id, sink) != null) {
            return sink;
        }
        return new Answer.Sink() {
            @Override
            public void answer(Answer answer) {
                if (waiting.remove(id, sink)) {
                    sink.answer(answer);
                }
            }

            @Override
            public String trace() {
                return sink.trace();
            }
        };
    }

    /**
     * The leader adds something to the other answers: a bound for a session, a write to its disk, or the wait for a cache's readers. And a
     * reader's next call needs a leader that knows its subscription.
     */
    private static boolean needsNoLeader(Command command) {
        if (command instanceof LeaseCommand.Acquire acquire) {
            return CachePaths.timeoutMillisOf(acquire.label()) == 0;
        }
        return command instanceof LeaseCommand
                || command instanceof PoolCommand
                || ((command instanceof ElementCommand || command instanceof Transaction)
                        && CacheWrite.changesIn(command).isEmpty());
    }

    /** This node has applied an entry that it has not proposed. */
    public void applied(List<Request> requests, Applied applied, State state) {
        for (int i = 0; i < requests.size() && !waiting.isEmpty(); i++) {
            if (Deferrals.isDeferral(applied.results().get(i))) {
                continue; // the leader repeats it
            }
            Request request = requests.get(i);
            Answer.Sink sink = waiting.remove(new LeaseId(request.session(), request.sequence()));
            if (sink != null) {
                long timeMillis = mayShowTime(state.sessions().get(request.session())) ? applied.timeMillis() : 0;
                sink.answer(new Answer(
                        Disclosure.answer(state, request, applied.results().get(i)), timeMillis, false));
            }
        }
    }

    /** A time lets the client count on what it was promised for up to a ttl from now. That must not outlast the fence. */
    private boolean mayShowTime(@Nullable Session session) {
        RecordKeeper record = log.recordKeeper();
        return record == null
                || record.fenceMillis() == 0
                || (session != null && session.ttlMillis() <= record.fenceLeftMillis());
    }
}
