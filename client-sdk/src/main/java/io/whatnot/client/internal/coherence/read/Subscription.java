package io.whatnot.client.internal.coherence.read;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.LossReason;
import io.whatnot.client.Namespace;
import io.whatnot.client.internal.base.Backoff;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Futures;
import io.whatnot.client.internal.base.Problems;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.lease.LeaseKeeper;
import io.whatnot.client.internal.lease.cached.KeptLease;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ErrorCode;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's right to serve the entries of one cache. It needs a SHARED lease on all stripes, which tells the leader whom writers must
 * wait for, and recent answers from the {@link ChangePoller}. Entries outlast the lease, if the leader can tell what was written
 * meanwhile. Guarded by the client lock.
 */
public final class Subscription implements ChangePoller.Subscriber {
    @SuppressWarnings("UnnecessaryLambda") // rights are compared by identity
    private static final LongPredicate NO_RIGHT = nanos -> false;

    private static final Backoff PAUSES = new Backoff(20, 5_000);
    private static final Backoff PAUSES_IN_OUTAGE = new Backoff(20, 200);

    /** Each refusal is logged, and rights seldom change. */
    private static final long DENIED_MILLIS = TimeUnit.MINUTES.toMillis(1);

    /** A few are normal beside a lease on a prefix of the cache. */
    private static final int QUIET_FAILURES = 8;

    private enum State {
        /** The next miss subscribes. */
        IDLE,
        /** It has a lease, or asks for one. */
        ACTIVE,
        /** It becomes idle after a pause. */
        PAUSED,
        /** It subscribes after a pause, so that it is back before the leader has forgotten what it has missed. */
        RECONNECTING,
        CLOSED
    }

    private final Namespace namespace;
    private final CachePaths cache;
    private final KnownWrites writes = new KnownWrites();
    private final LeaseKeeper leases;
    private final ChangePoller poller;
    private final ClientContext context;
    private final RestartableTimer pause;
    private final Problems.Entry health;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private volatile State state = State.IDLE;
    private volatile LongPredicate right = NO_RIGHT;
    private @Nullable KeptLease lease;

    /** The shortest that a cache object has asked for. It never grows, so it is at most that of the lease's label. */
    private long timeoutMillis = Long.MAX_VALUE;

    private long position;
    private int failures;
    private boolean hasWarned;
    private boolean hasLeft;

    public Subscription(Namespace namespace, CachePaths cache, LeaseKeeper leases, ChangePoller poller) {
        this.namespace = namespace;
        this.cache = cache;
        this.leases = leases;
        this.poller = poller;
        this.context = leases.sessions().context();
        this.pause = context.timer(this::pauseIsOver);
        this.health = context.problems().of(cache.toString());
    }

    /** For one more cache object, which must keep the result. */
    public WriteTimes open(long entriesMax, long readerTimeoutMillis, LongSupplier clockNanos) {
        WriteTimes shared = writes.times.get();
        if (shared == null) {
            shared = new WriteTimes(this::mayServeAt, leases.sessions()::leaseNanos, clockNanos);
            writes.times = new WeakReference<>(shared);
        }
        shared.growFor(entriesMax);
        timeoutMillis = Math.min(timeoutMillis, readerTimeoutMillis);
        return shared;
    }

    /** See {@code Coherence.beginLoad}. Needs no lock. */
    public <V extends @Nullable Object> @Nullable Entry<V> beginLoad(
            WriteTimes times, long key, long @Nullable [] groups) {
        if (!mayServe()) {
            return null;
        }
        // First, because a mark is known before the generation of its keys begins.
        long generation = poller.generations.current();
        if (writes.isMarked(key, groups)) {
            return null;
        }
        times.loadBegins(key);
        return new Entry<>(times, key, groups, generation);
    }

    /** Needs no lock. */
    public boolean mayServe() {
        return mayServeAt(leases.sessions().leaseNanos());
    }

    /** The second look is for a thread that has stalled, while other caches have got later answers. */
    private boolean mayServeAt(long nanos) {
        LongPredicate now = right;
        return now.test(nanos) && now.equals(right);
    }

    /** See {@code Coherence.subscribe}. Needs no lock. */
    public CompletableFuture<Void> want() {
        if (state == State.IDLE) {
            context.lock().run(() -> {
                if (state == State.IDLE) {
                    acquire();
                }
            });
        }
        return started;
    }

    /** A successor for the same path would share the lease that is on its way. */
    public boolean isAcquiring() {
        return state == State.ACTIVE && lease == null;
    }

    @Override
    public KnownWrites writes() {
        return writes;
    }

    @Override
    public long position() {
        return position;
    }

    public void forgetPosition() {
        position = 0;
    }

    // ---- beginning

    /** It never waits in the queue, because later requests would have to wait behind it. */
    private void acquire() {
        if (hasLeft) {
            close();
            return;
        }
        state = State.ACTIVE;
        LeaseRequest request = namespace
                .lease(cache.resolve(CachePaths.STRIPES).toString())
                .prefix()
                .shared()
                .cached()
                .waitTimeout(Duration.ZERO)
                .label(CachePaths.subscriberLabel(timeoutMillis));
        context.lock()
                .later(() -> Futures.attempt(request::acquireAsync)
                        .whenComplete((use, failure) -> context.lock().run(() -> {
                            if (failure == null) {
                                granted(use);
                            } else {
                                failed(Futures.causeOf(failure));
                            }
                        })));
    }

    private void granted(LeaseContext use) {
        KeptLease kept = KeptLease.after(use, this::leaseEnded);
        lease = kept;
        if (kept == null) {
            failed(null);
        } else if (state == State.CLOSED) {
            release();
        } else {
            poller.add(kept.sequence(), this, timeoutMillis);
        }
    }

    @Override
    public void joined() {
        KeptLease kept = Objects.requireNonNull(lease);
        long timeoutNanos = (long) (TimeUnit.MILLISECONDS.toNanos(timeoutMillis)
                * (1 - context.options().drift()));
        right = nanos -> {
            kept.touch();
            return poller.isRecent(nanos, timeoutNanos);
        };
        failures = 0;
        hasWarned = false;
        health.clear();
        tellStarted();
    }

    private void tellStarted() {
        if (!started.isDone()) {
            context.lock().later(() -> started.complete(null));
        }
    }

    // ---- ending

    @Override
    public void suspendAt(long revision) {
        right = NO_RIGHT;
        position = revision;
    }

    private void leaseEnded(@Nullable LossReason why) {
        boolean hasServed = !right.equals(NO_RIGHT);
        release();
        if (why == LossReason.REVOKED) { // answers may have left out this cache before the client knew
            position = 0;
            state = State.IDLE;
            tellStarted();
        } else if (why != null) {
            pause(State.RECONNECTING, 0);
        } else if (hasServed) {
            state = State.IDLE;
        } else {
            failed(null);
        }
    }

    @Override
    public void failed(@Nullable Throwable why) {
        release();
        tellStarted();
        if (state == State.CLOSED || hasLeft) {
            close();
        } else if (why == null || Futures.hasCode(why, ErrorCode.LOCK_TIMEOUT)) {
            String lasting = leases.cache().whyNoneIsKept();
            if (lasting != null) {
                health.report("stores nothing, because " + lasting);
                warn(lasting);
            } else if (failures == QUIET_FAILURES) {
                log(
                        why != null
                                ? why.getMessage()
                                : "others keep recalling its lease, or cachedLeases of the client's builder leaves no room for it");
            }
            pause(State.PAUSED, PAUSES.millis(++failures, context.random()));
        } else if (Futures.hasCode(why, ErrorCode.PERMISSION_DENIED)) {
            health.report(
                    "stores nothing, because it would not hear of changes. Give its user the right to watch and to lock at that path. The refusal: "
                            + why.getMessage());
            warn(why.getMessage());
            pause(State.PAUSED, DENIED_MILLIS);
        } else if (Futures.hasCode(
                why, ErrorCode.UNAVAILABLE, ErrorCode.TIMEOUT, ErrorCode.RECOVERING, ErrorCode.SESSION_EXPIRED)) {
            warn(why.getMessage());
            pause(State.RECONNECTING, PAUSES_IN_OUTAGE.millis(++failures, context.random()));
        } else {
            health.report("stores nothing: " + why.getMessage());
            warn(why.getMessage());
            pause(State.PAUSED, PAUSES.millis(++failures, context.random()));
        }
    }

    private void warn(@Nullable String why) {
        if (!hasWarned) {
            hasWarned = true;
            log(why);
        }
    }

    private void log(@Nullable String why) {
        context.lock()
                .later(() -> context.logger(Subscription.class)
                        .warn("{} stays correct, but calls its loader for each read: {}", cache, why));
    }

    private void pause(State next, long millis) {
        if (hasLeft) {
            close();
        } else {
            state = next;
            pause.start(millis);
        }
    }

    /** What {@code health()} reports must be tried again, also if nobody reads. */
    private void pauseIsOver() {
        if (state == State.RECONNECTING || hasWarned) {
            acquire();
        } else {
            state = State.IDLE;
        }
    }

    private void release() {
        right = NO_RIGHT;
        if (lease != null) {
            KeptLease ending = lease;
            lease = null;
            poller.remove(ending.sequence());
            ending.release();
        }
    }

    /** The client is closing. A lease ends with its session. */
    public void stopRetrying() {
        hasLeft = true;
        if (lease == null) {
            close();
        }
    }

    public void close() {
        state = State.CLOSED;
        release();
        pause.stop();
        health.clear();
        tellStarted();
    }
}
