package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.ClusterView;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.recipe.Retries;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.client.internal.session.SessionKeeper;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What all writers of one client share. Guarded by the client lock. */
public final class Writing {
    final ClientContext context;
    final SessionKeeper sessions;
    final Requests requests;

    /** Grows when the client moves to a cluster that was created anew, whose epochs begin again. */
    int clusterNumber;

    /** Whether the client is closing. */
    public boolean hasLeft;

    /** The registration that a new cache has last waited for in vain. */
    CompletableFuture<Void> slowRegistration = CompletableFuture.completedFuture(null);

    public Writing(SessionKeeper sessions, Requests requests, ClusterView view) {
        this.context = sessions.context();
        this.sessions = sessions;
        this.requests = requests;
        view.onNewCluster(() -> clusterNumber++);
    }

    /** The failure of a change that should not begin, because the client is cut off; otherwise null. */
    @Nullable
    WhatnotException refusal(CachePaths cache) {
        if (hasLeft) {
            return Errors.closed();
        }
        String why = sessions.cutOff();
        return why == null
                ? null
                : new WhatnotException(
                        ErrorCode.UNAVAILABLE,
                        Outcome.NOT_APPLIED,
                        "this process can't reach its cluster, so it can't invalidate keys of " + cache + ": " + why);
    }

    void delete(CachePaths cache, AbsolutePath path, CallHandler handler) {
        Command delete = new ElementCommand.Delete(cache.namespace(), path, false, ElementCommand.Condition.NONE, 0);
        requests.send(delete, Deadlines.at(context.requestDeadline()), handler);
    }

    /** Whether a deletion has found nothing to delete. */
    static boolean isMissing(Result result) {
        return result instanceof Refused refused
                && (refused.code() == ErrorCode.NO_SUCH_ELEMENT || refused.code() == ErrorCode.NO_SUCH_NAMESPACE);
    }

    Retries retries(Class<?> logger, String object, Runnable attempt) {
        return new Retries(context, context.logger(logger), object, attempt);
    }
}
