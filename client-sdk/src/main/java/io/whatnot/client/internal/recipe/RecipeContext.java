package io.whatnot.client.internal.recipe;

import io.whatnot.client.internal.base.ClientContext;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/** What the recipes of one client share. */
public final class RecipeContext {
    final ClientContext client;
    /** Runs each task on a thread of its own. */
    final Executor threads;

    final InstantSource wallClock;
    /** The rate limits that have callers. Guarded by the client lock. */
    final Map<GrantedPermits.Key, PermitQueue> permitQueues = new HashMap<>();

    final KeptWatches keptWatches;

    public RecipeContext(ClientContext client, Executor threads, InstantSource wallClock) {
        this.client = client;
        this.threads = threads;
        this.wallClock = wallClock;
        this.keptWatches = new KeptWatches(client);
    }
}
