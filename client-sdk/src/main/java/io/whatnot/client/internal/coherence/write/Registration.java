package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.session.ClientSession;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The ephemeral element that names this client as a writer of a cache. If it ends with its session, all readers drop the cache. So the
 * client has one during its changes, and deletes it soon after the last, unless it makes changes that it does not announce.
 * Guarded by the client lock.
 */
public final class Registration {
    /** A busy writer keeps its element, and so saves two commands for each change. */
    private static final long IDLE_MILLIS = 1_250;

    private static final long CHECK_MILLIS = 250;

    /** During a long change it puts the element again, because somebody may have deleted a tree around it. */
    private static final long REFRESH_MILLIS = 3_000;

    /** The same two times for a client that only stays registered. It may do so for hundreds of caches. */
    private static final long QUIET_CHECK_MILLIS = 1_000;

    private static final long QUIET_REFRESH_MILLIS = 30_000;

    /** Each refusal is logged, and rights seldom change. */
    private static final long DENIED_MILLIS = TimeUnit.MINUTES.toMillis(1);

    /**
     * An element that may exist. Each has a new path, so that no late request can delete a later one, or take it over.
     *
     * @param endedBefore how many sessions had ended before it
     * @param session 0 until the cluster has confirmed it
     */
    private record Element(AbsolutePath path, long endedBefore, long session, long epoch, long putNanos) {}

    public final CachePaths cache;
    private final Writing client;
    private final ClientContext context;
    private final RestartableTimer nextCheck;
    private @Nullable Element current;

    /** Earlier elements, which would make the readers drop the cache without need. */
    private final Set<AbsolutePath> obsolete = new LinkedHashSet<>();

    private @Nullable Attempt registering;
    private @Nullable CompletableFuture<Void> cleanedUp;
    private boolean isDeleting;

    /** The changes of the data that have begun, and whose keys are not invalidated yet. */
    private int changes;

    /** Whether a change may be running at any time. Any thread may read it. */
    volatile boolean stays;

    private long idleSinceNanos;
    private boolean isDenied;

    Registration(Writing client, CachePaths cache) {
        this.cache = cache;
        this.client = client;
        this.context = client.context;
        this.nextCheck = context.timer(this::check);
    }

    public static AbsolutePath pathOf(CachePaths cache, long id) {
        return cache.resolve(CachePaths.WRITERS + "/" + Long.toHexString(id));
    }

    /** Keeps the client registered, or lets it withdraw. */
    public void stay(boolean wanted) {
        stays = wanted && !client.hasLeft;
        checkLater();
    }

    void changeBegins() {
        changes++;
        checkLater();
    }

    void changeEnds() {
        changes--;
        idleSinceNanos = context.nanoTime();
    }

    /** Whether the element exists, and the client can prove that its session does. */
    boolean isConfirmed() {
        retireIfSessionEnded();
        return current != null && current.session != 0 && client.sessions.isProven(current.session, current.epoch);
    }

    /** A change must not begin in a session that is about to end. */
    private boolean isReadyForChange() {
        return isConfirmed() && !client.sessions.awaitsConfirmation();
    }

    /** Whether it has nothing in the cluster, and needs nothing. */
    boolean isGone() {
        return !isNeeded() && current == null && obsolete.isEmpty();
    }

    private boolean isNeeded() {
        return changes > 0 || stays;
    }

    // ---- putting

    /** The command that registers the client, and tells the readers these keys. Pass its success to {@link #wasPut}. */
    ElementCommand.Put put(CacheKeys keys) {
        retireIfSessionEnded();
        if (current == null) {
            current = new Element(pathOf(cache, context.random().nextLong()), client.sessions.endedCount(), 0, 0, 0);
        }
        Value value = Value.of(keys.encode(), "");
        return new ElementCommand.Put(
                cache.namespace(), current.path, value, 0, true, ElementCommand.Condition.NONE, 0);
    }

    void wasPut(ElementCommand.Put put, Revision at) {
        retireIfSessionEnded();
        ClientSession session = client.sessions.current();
        if (current != null && session != null && current.path.equals(put.path())) {
            current = new Element(current.path, current.endedBefore, session.id(), at.epoch(), context.nanoTime());
        } else {
            obsolete.add(put.path());
        }
        if (isDenied && obsolete.isEmpty()) {
            isDenied = false;
            nextCheck.stop();
        }
        if (cleanedUp != null) {
            deleteObsolete();
        }
        checkLater();
    }

    /** Registers the client, unless it is. Call it while that is needed. The future is shared, so don't complete it. */
    CompletableFuture<Void> ensure() {
        if (client.hasLeft) {
            return CompletableFuture.failedFuture(Errors.closed());
        }
        return isReadyForChange() ? CompletableFuture.completedFuture(null) : register();
    }

    private CompletableFuture<Void> register() {
        Attempt attempt = registering;
        if (attempt == null) {
            attempt = new Attempt();
            registering = attempt;
            attempt.begin();
        }
        return attempt.done;
    }

    /** Puts the element until that has happened in a session that goes on. An answer can follow its time-out. */
    private final class Attempt {
        final CompletableFuture<Void> done = new CompletableFuture<>();
        private final Deadlines deadlines = Deadlines.at(context.requestDeadline());

        void begin() {
            if (client.sessions.awaitsConfirmation()) {
                client.sessions.sendHeartbeat(deadlines, this::send);
            } else {
                send();
            }
        }

        private void send() {
            if (this == registering) {
                ElementCommand.Put put = put(CacheKeys.NONE);
                client.requests.send(
                        put, deadlines, CallHandler.of(answer -> answered(put, answer.result()), this::failed));
            }
        }

        private void answered(ElementCommand.Put put, Result result) {
            if (!(result instanceof Result.Written written)) {
                failed(Errors.failureOf(result));
                return;
            }
            wasPut(put, written.revision());
            if (this != registering) {
                return;
            }
            boolean hasTime = deadlines.nanos() - context.nanoTime() > 0
                    || context.start().graceMillis() > 0;
            if (isReadyForChange()) {
                registering = null;
                context.lock().later(() -> done.complete(null));
            } else if (hasTime && !client.hasLeft) {
                begin(); // its session has ended, or is about to
            } else {
                failed(new WhatnotException(
                        ErrorCode.SESSION_EXPIRED, Outcome.NOT_APPLIED, "no node confirms its session"));
            }
        }

        private void failed(WhatnotException why) {
            if (this == registering) {
                registering = null;
                pauseAfter(why);
                WhatnotException told = client.hasLeft ? why : explained(why);
                context.lock().later(() -> done.completeExceptionally(told));
            }
        }
    }

    private WhatnotException explained(WhatnotException why) {
        WhatnotException told = new WhatnotException(
                why.code(),
                Outcome.NOT_APPLIED,
                "this process could not register as a writer of " + cache + ": " + why.explanation(),
                why.detail());
        told.initCause(why);
        return told;
    }

    // ---- keeping and deleting

    /** A running change needs a new element if the session has ended, or the cluster has lost its memory. */
    private void check() {
        checkLater();
        if (isNeeded()) {
            long refreshMillis = changes > 0 ? REFRESH_MILLIS : QUIET_REFRESH_MILLIS;
            if (!isConfirmed() || millisSince(Objects.requireNonNull(current).putNanos) >= refreshMillis) {
                register();
            }
        } else if (obsolete.isEmpty() && registering == null && millisSince(idleSinceNanos) >= IDLE_MILLIS) {
            retire();
        }
        deleteObsolete();
    }

    private long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(context.nanoTime() - nanos);
    }

    private void checkLater() {
        if (!isGone() && !client.hasLeft) {
            nextCheck.startIfStopped(stays && changes == 0 ? QUIET_CHECK_MILLIS : CHECK_MILLIS);
        }
    }

    private void pauseAfter(WhatnotException why) {
        if (why.code() == ErrorCode.PERMISSION_DENIED && !client.hasLeft) {
            isDenied = true;
            nextCheck.start(DENIED_MILLIS);
        }
    }

    private void retireIfSessionEnded() {
        if (current != null && current.endedBefore != client.sessions.endedCount()) {
            retire();
        }
    }

    private void retire() {
        if (current != null) {
            obsolete.add(current.path);
            current = null;
        }
    }

    /** An old element covers the running changes until there is a new one. */
    private void deleteObsolete() {
        if (obsolete.isEmpty()) {
            tellCleanedUp();
        } else if (!isDeleting && (!isNeeded() || isConfirmed())) {
            isDeleting = true;
            AbsolutePath path = obsolete.iterator().next();
            client.delete(cache, path, CallHandler.of(answer -> deleted(path, answer.result()), this::notDeleted));
        }
    }

    private void deleted(AbsolutePath path, Result result) {
        if (result instanceof Refused refused && !Writing.isMissing(refused)) {
            notDeleted(Errors.of(refused));
            tellCleanedUp();
        } else {
            isDeleting = false;
            obsolete.remove(path);
            deleteObsolete();
        }
    }

    private void notDeleted(WhatnotException why) {
        isDeleting = false;
        pauseAfter(why);
    }

    private CompletableFuture<Void> cleanUp() {
        if (obsolete.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = cleanedUp != null ? cleanedUp : new CompletableFuture<>();
        cleanedUp = done;
        deleteObsolete();
        return done;
    }

    private void tellCleanedUp() {
        CompletableFuture<Void> done = cleanedUp;
        cleanedUp = null;
        if (done != null) {
            context.lock().later(() -> done.complete(null));
        }
    }

    /** The client has given up its session. Completes when closing that would not make the readers drop the cache. */
    public CompletableFuture<Void> handOver() {
        retireIfSessionEnded();
        if (isNeeded()) {
            ensure();
        }
        return cleanUp();
    }

    /** The client is closing. Deletes the element, unless a change is running. Completes when that is done, or not possible. */
    CompletableFuture<Void> leave() {
        stays = false;
        nextCheck.stop();
        if (changes > 0
                || client.sessions.cutOff() != null
                || client.sessions.awaitsSession()
                || client.sessions.isClosed()) {
            return CompletableFuture.completedFuture(null);
        }
        retire();
        return cleanUp();
    }
}
