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
 * Protects the readers of a coherent cache from a writer that dies. Guarded by the client lock.
 *
 * <p>A writer first changes the data, and then invalidates the keys. If it dies in between, no reader learns which keys are
 * stale. So the client <i>registers</i> before a change: it puts an ephemeral element below {@link CachePaths#WRITERS}. If
 * that element ends with its session, all readers drop the whole cache. An invalidation puts its keys into the same element.
 *
 * <p>The client needs an element while a change runs, or all the time if it {@linkplain #stay makes unannounced changes}. A timer
 * puts the element again while it is needed, and deletes it soon afterwards. An element is in one of three states:
 *
 * <ul>
 *   <li>Unconfirmed: it is {@code current}, but no put of it has been answered with success.
 *   <li>Confirmed: it is {@code current}, and has a session. It counts only while the client can prove that this session lives.
 *   <li>Obsolete: its session is over for the client, or no change needs it. The client deletes it, so that readers don't
 *       drop the cache without need. But while an element is needed, the client first waits for a confirmed successor.
 * </ul>
 */
public final class Registration {
    /** A busy writer keeps its element, and so saves two commands for each change. */
    private static final long IDLE_MILLIS = 1_250;

    private static final long CHECK_MILLIS = 250;

    /** During a long change the client puts the element again, because a delete of a subtree may have removed it. */
    private static final long REFRESH_MILLIS = 3_000;

    /** The longer intervals for a client that stays registered without a running change, perhaps for hundreds of caches. */
    private static final long QUIET_CHECK_MILLIS = 1_000;

    private static final long QUIET_REFRESH_MILLIS = 30_000;

    /** The pause after PERMISSION_DENIED. Each refusal is logged, and rights seldom change. */
    private static final long DENIED_MILLIS = TimeUnit.MINUTES.toMillis(1);

    /**
     * An element that may exist. Each has a new path, so that no late request can delete a later one, or take it over.
     *
     * @param sessionsEnded how many of the client's sessions had ended when it was created. A higher count makes it obsolete
     * @param session 0 until the cluster has confirmed it
     */
    private record Element(AbsolutePath path, long sessionsEnded, long session, long epoch, long putNanos) {}

    public final CachePaths cache;
    private final Writing client;
    private final ClientContext context;
    private final RestartableTimer nextCheck;
    private @Nullable Element current;

    /** The paths of the obsolete elements that are not deleted yet. */
    private final Set<AbsolutePath> obsolete = new LinkedHashSet<>();

    private @Nullable Attempt registering;
    private @Nullable CompletableFuture<Void> cleanedUp;
    private boolean isDeleting;

    /** The changes of the data that have begun, and whose keys are not invalidated yet. */
    private int runningChanges;

    /** Whether the client makes unannounced changes, so that one may be running at any time. Any thread may read it. */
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

    /** Keeps the client registered even without an announced change, or ends that. */
    public void stay(boolean wanted) {
        stays = wanted && !client.hasLeft;
        checkLater();
    }

    void changeBegins() {
        runningChanges++;
        checkLater();
    }

    void changeEnds() {
        runningChanges--;
        idleSinceNanos = context.nanoTime();
    }

    /** Whether the element exists, and the client can prove that its session does. */
    boolean isConfirmed() {
        markObsoleteIfSessionEnded();
        return current != null && current.session != 0 && client.sessions.isProven(current.session, current.epoch);
    }

    /** A change must not begin in a session that is about to end. */
    private boolean isReadyForChange() {
        return isConfirmed() && !client.sessions.awaitsConfirmation();
    }

    /** Whether the client has no element for this cache, and needs none. */
    boolean isGone() {
        return !isNeeded() && current == null && obsolete.isEmpty();
    }

    private boolean isNeeded() {
        return runningChanges > 0 || stays;
    }

    // ---- putting

    /** The command that registers the client, and invalidates these keys. Pass its success to {@link #wasPut}. */
    ElementCommand.Put put(CacheKeys keys) {
        markObsoleteIfSessionEnded();
        if (current == null) {
            current = new Element(pathOf(cache, context.random().nextLong()), client.sessions.endedCount(), 0, 0, 0);
        }
        Value value = Value.of(keys.encode(), "");
        return new ElementCommand.Put(
                cache.namespace(), current.path, value, 0, true, ElementCommand.Condition.NONE, 0);
    }

    void wasPut(ElementCommand.Put put, Revision at) {
        markObsoleteIfSessionEnded();
        ClientSession session = client.sessions.current();
        if (current != null && session != null && current.path.equals(put.path())) {
            current = new Element(current.path, current.sessionsEnded, session.id(), at.epoch(), context.nanoTime());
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

    /** Repeats the put until it succeeds in a session that is not about to end. An answer can arrive after the time-out. */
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
                WhatnotException failure = client.hasLeft ? why : explained(why);
                context.lock().later(() -> done.completeExceptionally(failure));
            }
        }
    }

    private WhatnotException explained(WhatnotException why) {
        WhatnotException failure = new WhatnotException(
                why.code(),
                Outcome.NOT_APPLIED,
                "this process could not register as a writer of " + cache + ": " + why.explanation(),
                why.detail());
        failure.initCause(why);
        return failure;
    }

    // ---- keeping and deleting

    /** The timer. A running change needs a new element if the session has ended, or the cluster has lost its state. */
    private void check() {
        checkLater();
        if (isNeeded()) {
            long refreshMillis = runningChanges > 0 ? REFRESH_MILLIS : QUIET_REFRESH_MILLIS;
            if (!isConfirmed() || millisSince(Objects.requireNonNull(current).putNanos) >= refreshMillis) {
                register();
            }
        } else if (obsolete.isEmpty() && registering == null && millisSince(idleSinceNanos) >= IDLE_MILLIS) {
            markObsolete();
        }
        deleteObsolete();
    }

    private long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(context.nanoTime() - nanos);
    }

    private void checkLater() {
        if (!isGone() && !client.hasLeft) {
            nextCheck.startIfStopped(stays && runningChanges == 0 ? QUIET_CHECK_MILLIS : CHECK_MILLIS);
        }
    }

    private void pauseAfter(WhatnotException why) {
        if (why.code() == ErrorCode.PERMISSION_DENIED && !client.hasLeft) {
            isDenied = true;
            nextCheck.start(DENIED_MILLIS);
        }
    }

    private void markObsoleteIfSessionEnded() {
        if (current != null && current.sessionsEnded != client.sessions.endedCount()) {
            markObsolete();
        }
    }

    private void markObsolete() {
        if (current != null) {
            obsolete.add(current.path);
            current = null;
        }
    }

    /** Deletes one element at a time. An obsolete element still protects the running changes until a new one is confirmed. */
    private void deleteObsolete() {
        if (obsolete.isEmpty()) {
            completeCleanUp();
        } else if (!isDeleting && (!isNeeded() || isConfirmed())) {
            isDeleting = true;
            AbsolutePath path = obsolete.iterator().next();
            client.delete(cache, path, CallHandler.of(answer -> deleted(path, answer.result()), this::notDeleted));
        }
    }

    private void deleted(AbsolutePath path, Result result) {
        if (result instanceof Refused refused && !Writing.isMissing(refused)) {
            notDeleted(Errors.of(refused));
            completeCleanUp();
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

    private void completeCleanUp() {
        CompletableFuture<Void> done = cleanedUp;
        cleanedUp = null;
        if (done != null) {
            context.lock().later(() -> done.complete(null));
        }
    }

    /** The client has given up its session. Completes when closing that session would not make the readers drop the cache. */
    public CompletableFuture<Void> handOver() {
        markObsoleteIfSessionEnded();
        if (isNeeded()) {
            ensure();
        }
        return cleanUp();
    }

    /** The client is closing. Deletes the element, unless a change is running. Completes when that is done, or not possible. */
    CompletableFuture<Void> leave() {
        stays = false;
        nextCheck.stop();
        if (runningChanges > 0
                || client.sessions.cutOff() != null
                || client.sessions.awaitsSession()
                || client.sessions.isClosed()) {
            return CompletableFuture.completedFuture(null);
        }
        markObsolete();
        return cleanUp();
    }
}
