package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.state.rules.Deferrals;
import io.whatnot.core.time.Scheduler;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Holds the requests that the state machine has {@linkplain Deferrals deferred}, and submits each again when one of its blockers is
 * released or adopted. So their clients see only the final answer, and need not know of recalls.
 */
final class DeferredRequests {
    /** A lease can also expire or end with its session, and its holder may never answer. A timer covers these cases. */
    static final long REPEAT_MILLIS = 200;

    static final int REQUESTS_MAX = 10_000;

    private static final class Held {
        final DecodedRequest repeat;
        final Answer.Sink sink;
        final List<LeaseId> blockers;

        Held(DecodedRequest repeat, Answer.Sink sink, List<LeaseId> blockers) {
            this.repeat = repeat;
            this.sink = sink;
            this.blockers = blockers;
        }
    }

    private final Scheduler scheduler;
    private final BiConsumer<DecodedRequest, Answer.Sink> submit;

    // Both oldest first, so requests are repeated in the order of their arrival.
    private final Set<Held> all = new LinkedHashSet<>();
    private final Map<LeaseId, Set<Held>> byBlocker = new HashMap<>();

    private long bytes;
    private boolean hasTimer;

    DeferredRequests(Scheduler scheduler, BiConsumer<DecodedRequest, Answer.Sink> submit) {
        this.scheduler = scheduler;
        this.submit = submit;
    }

    /** Answers a request that was applied, or holds it if it was deferred. */
    void applied(DecodedRequest decoded, Result result, long timeMillis, Answer.Sink sink) {
        Request request = decoded.request();
        if (!Deferrals.isDeferral(result)) {
            sink.answer(new Answer(result, timeMillis, false));
        } else if (!hold(new Held(decoded.replacedBy(request.deferredAt(timeMillis)), sink, blockersOf(result)))) {
            sink.answer(Answer.tryLater("too many requests wait for the holders of leases; try again later", 50));
        }
        if (request.command() instanceof LeaseCommand.Release release) {
            repeat(takeBlockedBy(request.session(), release.lease()));
        } else if (request.command() instanceof LeaseCommand.Adopt adopt) {
            repeat(takeBlockedBy(request.session(), adopt.lease()));
        }
    }

    private static List<LeaseId> blockersOf(Result deferral) {
        Result.Detail.Blocked blocked = (Result.Detail.Blocked) ((Result.Refused) deferral).detail();
        return blocked.blockers().stream().map(Blocker::id).toList();
    }

    private synchronized boolean hold(Held held) {
        if (all.size() >= REQUESTS_MAX || bytes >= Proposer.WAITING_BYTES_MAX) {
            return false;
        }
        all.add(held);
        bytes += held.repeat.bytes().size();
        for (LeaseId blocker : held.blockers) {
            byBlocker.computeIfAbsent(blocker, _ -> new LinkedHashSet<>()).add(held);
        }
        if (!hasTimer) {
            hasTimer = true;
            scheduler.schedule(REPEAT_MILLIS, this::timeIsUp);
        }
        return true;
    }

    private void timeIsUp() {
        synchronized (this) {
            hasTimer = false;
        }
        repeatAll();
    }

    void repeatAll() {
        repeat(take(all));
    }

    private void repeat(List<Held> taken) {
        for (Held held : taken) {
            submit.accept(held.repeat, held.sink);
        }
    }

    private synchronized List<Held> takeBlockedBy(long session, long lease) {
        return all.isEmpty() ? List.of() : take(byBlocker.getOrDefault(new LeaseId(session, lease), Set.of()));
    }

    private synchronized List<Held> take(Set<Held> some) {
        List<Held> taken = List.copyOf(some);
        for (Held held : taken) {
            all.remove(held);
            bytes -= held.repeat.bytes().size();
            for (LeaseId blocker : held.blockers) {
                byBlocker.computeIfPresent(blocker, (_, rest) -> rest.remove(held) && rest.isEmpty() ? null : rest);
            }
        }
        return taken;
    }
}
