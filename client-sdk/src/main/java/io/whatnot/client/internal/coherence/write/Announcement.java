package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.WhatnotException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** A change of the data that has begun. Until it ends, the client stays registered as a writer. */
public final class Announcement {
    private final Writing client;
    private final Registration registration;
    private final CompletableFuture<Void> known;
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    /** Requires the client lock. */
    Announcement(Writing client, Registration registration) {
        this.client = client;
        this.registration = registration;
        WhatnotException refusal = client.refusal(registration.cache);
        registration.changeBegins();
        CompletableFuture<Void> registered = registration.ensure();
        if (refusal != null) {
            this.known = CompletableFuture.failedFuture(refusal);
        } else {
            this.known = registered.isDone() ? registered : client.requests.forUser(registered);
        }
    }

    /** Completes when the client is registered as a writer. Has failed already if the client knows that it is cut off. */
    public CompletableFuture<Void> known() {
        return known;
    }

    /** Call it when the invalidation has begun, or nothing was changed. Does nothing a second time. */
    public void end() {
        if (!hasEnded.getAndSet(true)) {
            client.context.lock().run(registration::changeEnds);
        }
    }
}
