package io.whatnot.client.internal.coherence.read;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.CallHandler.Answered;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.session.CacheCall;
import io.whatnot.client.internal.session.ClientSession;
import io.whatnot.client.internal.session.SessionKeeper;
import io.whatnot.client.internal.session.TimeBound;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.protocol.v1.V1;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader for the changes of all subscribed caches, with one call at a time. Each call acknowledges the answer before it.
 * Only an answer that the client has applied extends its right to serve. Guarded by the client lock.
 */
public final class ChangePoller {
    private static final long WAIT_MILLIS_MAX = 1_000;
    private static final int JOINS_MAX = 1_000;
    private static final long RETRY_MILLIS = 200;

    /** A subscription, as the poller needs it. */
    interface Subscriber {
        KnownWrites writes();

        /** While it does not serve: the revision up to which the client has applied the cache's changes; 0 if there is none. */
        long position();

        /** The client has applied all that the cache has missed. */
        void joined();

        /** It must serve nothing until it has joined again, from this revision. */
        void suspendAt(long revision);

        /** It ends. The reason is null if the client could not keep the lease. */
        void failed(@Nullable Throwable why);
    }

    final Generations generations;
    private final SessionKeeper sessions;
    private final RestartableTimer nextPoll;

    // By the sequences of their leases, which all belong to the current session.
    private final Map<Long, Subscriber> joining = new LinkedHashMap<>();
    private final Map<Long, Subscriber> serving = new LinkedHashMap<>();

    private @Nullable Poll running;
    private boolean isAskingForTime;
    private long waitMillis;

    // Of the last answer that the client has applied.
    private @Nullable ClientSession answeredIn;
    private long revision;
    private long notice;
    private TimeBound.Deadline time = TimeBound.Deadline.NONE;

    // By the lease clock, the cluster has not reached that time before the first, nor ended the session before the
    // second.
    private volatile long answeredNanos;
    private volatile long sessionEndNanos;

    public ChangePoller(SessionKeeper sessions, Generations generations) {
        this.generations = generations;
        this.sessions = sessions;
        this.nextPoll = sessions.context().timer(this::poll);
        this.waitMillis = Math.min(WAIT_MILLIS_MAX, sessions.context().options().sessionTtlMillis() / 4);
    }

    /** Whether all writers still wait for a reader with this time-out, by the lease clock. Needs no lock. */
    boolean isRecent(long now, long timeoutNanos) {
        return now - answeredNanos < timeoutNanos && now - sessionEndNanos < 0;
    }

    void add(long lease, Subscriber subscription, long timeoutMillis) {
        joining.put(lease, subscription);
        waitMillis = Math.min(waitMillis, timeoutMillis / 3);
        if (running == null || running.joins.isEmpty()) { // the leader answers one with joins at once
            poll();
        }
    }

    void remove(long lease) {
        joining.remove(lease);
        Subscriber subscription = serving.remove(lease);
        if (subscription != null) {
            subscription.suspendAt(revision);
        }
        if (isEmpty()) {
            stop();
        }
    }

    private boolean isEmpty() {
        return joining.isEmpty() && serving.isEmpty();
    }

    private void poll() {
        stop();
        ClientSession session = sessions.current();
        if (session != null && session.id() != 0 && !isEmpty()) {
            running = new Poll(session);
            sessions.sender().submit(running.call);
        }
    }

    private void stop() {
        nextPoll.stop();
        if (running != null) {
            sessions.sender().cancel(running.call);
            running = null;
        }
    }

    private final class Poll implements CallHandler {
        final ClientSession session;
        final CacheCall call;

        /** Those of the latest attempt. */
        Set<Long> joins = Set.of();

        Poll(ClientSession session) {
            this.session = session;
            this.call = new CacheCall(sessions, session, waitMillis, this::writeTo, Deadlines.NONE, this);
        }

        private void writeTo(V1.CacheCall.Builder message) {
            V1.PollCaches.Builder poll = V1.PollCaches.newBuilder()
                    .setAfter(serving.isEmpty() ? 0 : revision)
                    .setNotice(notice);
            joins = Set.of();
            if (!joining.isEmpty()) {
                joins = new HashSet<>();
                joining.entrySet().stream().limit(JOINS_MAX).forEach(join -> {
                    joins.add(join.getKey());
                    poll.addJoins(V1.JoinCache.newBuilder()
                            .setLease(join.getKey())
                            .setAfter(join.getValue().position()));
                });
            }
            message.setPoll(poll);
        }

        @Override
        public void answered(Answered answer) {
            running = null;
            Result result = answer.result();
            if (result instanceof Result.CacheChanges changes
                    && session.isOpenIn(Revision.epochOf(changes.revision()))
                    && (changes.revision() >= revision || !session.equals(answeredIn))) { // else from a deposed leader
                try {
                    apply(changes, this);
                } finally { // after a full heap, it gets the same changes again
                    poll();
                }
            } else if (result instanceof Refused refused && refused.code() == ErrorCode.COMPACTED) {
                serving.values().forEach(subscription -> subscription.suspendAt(revision));
                joining.putAll(serving);
                serving.clear();
                poll();
            } else {
                nextPoll.start(RETRY_MILLIS);
            }
        }

        @Override
        public void failed(WhatnotException why) {
            running = null;
            nextPoll.start(RETRY_MILLIS);
        }
    }

    private void apply(Result.CacheChanges changes, Poll poll) {
        Map<KnownWrites, CacheKeys> written = new HashMap<>();
        Map<KnownWrites, CacheKeys> updating = new HashMap<>();
        for (Result.CacheChange change : changes.caches()) {
            Subscriber subscription = (poll.joins.contains(change.lease()) ? joining : serving).get(change.lease());
            if (subscription != null && !change.denied().isEmpty()) {
                subscription.failed(
                        new WhatnotException(ErrorCode.PERMISSION_DENIED, Outcome.NOT_APPLIED, change.denied()));
            } else if (subscription != null) {
                written.put(subscription.writes(), change.written());
                updating.put(subscription.writes(), change.updating());
            }
        }
        generations.drop(written, updating);
        answeredIn = poll.session;
        revision = changes.revision();
        notice = changes.notice();
        time = new TimeBound.Deadline(changes.timeMillis(), poll.session.epoch());
        extend(poll.session);
        for (Result.CacheChange change : changes.caches()) {
            Subscriber subscription = poll.joins.contains(change.lease()) ? joining.remove(change.lease()) : null;
            if (subscription != null) {
                serving.put(change.lease(), subscription);
                subscription.joined();
            }
        }
        askForTimeIfBehind(poll.session);
    }

    private void extend(ClientSession session) {
        answeredNanos = session.notReachedBefore(time);
        sessionEndNanos = session.aliveUntilNanos();
    }

    /** Cluster time stands still during an election. Until a command is answered, the client must assume that it has not. */
    private void askForTimeIfBehind(ClientSession session) {
        if (!isAskingForTime && TimeUnit.NANOSECONDS.toMillis(sessions.leaseNanos() - answeredNanos) > waitMillis / 2) {
            isAskingForTime = true;
            sessions.sendHeartbeat(Deadlines.NONE, () -> {
                isAskingForTime = false;
                if (session.isOpenIn(time.epoch())) {
                    extend(session);
                }
            });
        }
    }
}
