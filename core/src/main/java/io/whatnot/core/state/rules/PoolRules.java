package io.whatnot.core.state.rules;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.Deadline;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.LockTrace;
import io.whatnot.core.state.lock.Pools;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.map.OrderedMap;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Which pool serves a claim, whether it can, and how long a temporary pool stays. */
public final class PoolRules {
    private PoolRules() {}

    /** Removes all pools of a namespace. They must have no held or waiting claims. */
    public static void forgetAll(State state, String namespace) {
        state.locks.pools().in(namespace).forEach(pool -> remove(state, pool.key()));
    }

    /** Removes a pool without held or waiting claims. */
    public static void remove(State state, Pools.Place place) {
        setExpiry(state, place, 0, false);
        state.locks.pools().remove(place);
    }

    /** Makes a pool temporary, or with the time 0 permanent. */
    public static void setExpiry(State state, Pools.Place place, long expiresMillis, boolean wasUsed) {
        Pools.Pool pool = Objects.requireNonNull(state.locks.pools().at(place));
        if (pool.isTemporary()) {
            state.removeDeadline(Deadline.ofPool(pool.expiresMillis(), place.namespace(), place.path()));
        }
        state.locks.pools().setExpiry(place, expiresMillis, wasUsed);
        if (expiresMillis != 0) {
            state.addDeadline(Deadline.ofPool(expiresMillis, place.namespace(), place.path()));
        }
    }

    /** Removes a temporary pool if it was idle since its deadline was set. So a claim need not move the deadline. */
    public static void expire(Step step, Pools.Place place) {
        Pools.Pool pool = Objects.requireNonNull(step.state.locks.pools().at(place));
        if (pool.wasUsed() || !pool.claims().isEmpty() || !pool.queue().isEmpty()) {
            setExpiry(step.state, place, step.now() + PoolCommand.IDLE_MILLIS, false);
        } else {
            step.revision();
            remove(step.state, place);
        }
    }

    /** Refuses a claim that no pool serves, or that is larger than its pool. */
    public static @Nullable Refused refuseClaim(State state, String namespace, Target claim) {
        Pools.Place place = state.locks.pools().serving(namespace, claim.path());
        if (place == null) {
            return new Refused(
                    ErrorCode.NO_SUCH_POOL,
                    "no pool serves " + claim.path() + " in namespace " + namespace
                            + "; create a pool at this path, or one at an ancestor that serves the paths below it");
        }
        long size = Objects.requireNonNull(state.locks.pools().at(place)).size();
        return claim.slots() <= size ? null : tooLarge(claim.servedBy(place.path()), size);
    }

    /** Returns the claim bound to the pool that currently serves its path. */
    public static Target served(State state, String namespace, Target claim) {
        return claim.servedBy(Objects.requireNonNull(state.locks.pools().serving(namespace, claim.path()))
                .path());
    }

    public static Refused tooLarge(Target claim, long size) {
        return new Refused(
                ErrorCode.CLAIM_TOO_LARGE,
                "a claim of " + claim + " can never be granted: the pool at " + claim.pool() + " has " + size
                        + " slots; claim fewer, or resize the pool");
    }

    public static Result describe(State state, Query.Pool query, Viewer viewer) {
        Revision revision = new Revision(state.revision);
        Pools.Place place = state.locks.pools().serving(query.namespace(), query.path());
        Pools.Pool pool = place == null ? null : state.locks.pools().at(place);
        if (place == null || pool == null) {
            return new Result.Pool(revision, Optional.empty(), List.of(), List.of());
        }
        int limit = query.limit();
        LockTrace trace = viewer.trace(state, query.namespace());
        return new Result.Pool(
                revision,
                Optional.of(view(place.path(), pool)),
                Views.held(state, trace.claimsOf(place, limit), limit),
                Views.waiting(state, trace, trace.claimantsOf(place, WaitingRequest.NOT_ARRIVED, limit), limit));
    }

    /** A page of the pools of a namespace, without those that were lost. */
    public static Result list(State state, Query.Pools query) {
        AbsolutePath after = query.after();
        Iterator<OrderedMap.Entry<Pools.Place, Pools.Pool>> rest = state.locks.pools().in(query.namespace()).stream()
                .filter(pool -> !pool.value().isLost())
                .filter(pool -> after == null || pool.key().path().compareTo(after) > 0)
                .iterator();
        List<Result.PoolView> page = new ArrayList<>();
        AnswerRoom room = new AnswerRoom(query.limit());
        while (rest.hasNext() && room.isLeft()) {
            OrderedMap.Entry<Pools.Place, Pools.Pool> next = rest.next();
            Result.PoolView view = view(next.key().path(), next.value());
            page.add(view);
            room.take(AnswerRoom.bytes(view));
        }
        return new Result.Pools(new Revision(state.revision), page, rest.hasNext());
    }

    private static Result.PoolView view(AbsolutePath path, Pools.Pool pool) {
        return new Result.PoolView(
                path,
                pool.size(),
                pool.prefix(),
                pool.used(),
                pool.claims().size(),
                pool.queue().size());
    }
}
