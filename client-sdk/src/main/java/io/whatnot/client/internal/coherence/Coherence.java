package io.whatnot.client.internal.coherence;

import io.whatnot.client.Namespace;
import io.whatnot.core.model.AbsolutePath;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The part that one process takes in a coherent cache. Safe for any number of threads.
 *
 * <p>To read, serve a stored {@link Entry} if it is current. Otherwise {@link #cover} the key, wait for that as long as you like, and
 * check the entry again. Then {@link #beginLoad}, load, and store the filled entry, if you got one.
 */
public final class Coherence {
    /** The pauses of a stripe that gets no lease that it can keep. There is none after the first failure. */
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    private static final int DOUBLINGS_MAX = 7;
    private static final int SLOTS_MIN = 64;
    private static final int SLOTS_MAX = 8_192;

    /** Hears what makes the cache slow, on a thread of the client. Must not block. */
    public interface Listener {
        /** The cluster has refused the lease or the notes of a stripe, or has not answered. */
        default void failed(Throwable why) {}

        /**
         * The client covers the keys of a stripe.
         *
         * @param droppedStripe whether the notes did not prove which keys were written, so that all earlier entries are outdated
         */
        default void termBegan(boolean droppedStripe) {}
    }

    /**
     * An attempt to cover the keys of a stripe.
     *
     * @param done completes with whether the attempt has succeeded; never fails
     */
    public record Attempt(long startNanos, CompletableFuture<Boolean> done) {}

    private final Place place;
    private final LongSupplier clockNanos;
    private final LongSupplier random;
    private final Listener listener;
    private final List<Line> lines;

    /**
     * Sends no request.
     *
     * @param entriesMax how many entries the cache holds; larger caches get more memory to tell their keys apart
     * @param random differs from process to process
     */
    public Coherence(
            Namespace namespace,
            String path,
            long entriesMax,
            LongSupplier clockNanos,
            LongSupplier random,
            Listener listener) {
        this.place = new Place(namespace, AbsolutePath.parse(path));
        this.clockNanos = clockNanos;
        this.random = random;
        this.listener = listener;
        long wanted = Math.max(SLOTS_MIN, Math.min(SLOTS_MAX, entriesMax / KeyHash.STRIPES * 4));
        int slots = Integer.highestOneBit((int) wanted);
        this.lines = IntStream.range(0, KeyHash.STRIPES)
                .mapToObj(number -> new Line(number, new Stripe(slots)))
                .toList();
    }

    // ---- reading

    /** Whether the client holds the lease of the key's stripe, and has read its notes. */
    public boolean covers(KeyHash key) {
        return lines.get(key.stripe()).stripe.term().stamp().isValid();
    }

    /** Whether the client has covered the key without a break since this time of its clock. */
    public boolean coversSince(KeyHash key, long nanos) {
        Stripe.Term term = lines.get(key.stripe()).stripe.term();
        return term.beganNanos() - nanos < 0 && term.stamp().isValid();
    }

    /**
     * Asks for the lease of the key's stripe, unless the client holds it or has asked already. Returns the latest attempt, which has
     * ended during a pause after failures.
     */
    public Attempt cover(KeyHash key) {
        return lines.get(key.stripe()).cover();
    }

    /** Returns the entry for a load that begins after this call; null if the key is not covered, and the value must not be stored. */
    public <V extends @Nullable Object> @Nullable Entry<V> beginLoad(KeyHash key) {
        Stripe stripe = lines.get(key.stripe()).stripe;
        Stripe.Term term = stripe.term();
        return term.stamp().isValid() ? new Entry<>(stripe, key.bits(), term.number()) : null;
    }

    // ---- writing

    /**
     * Begins a write of some keys, at least one.
     *
     * @param owner that of its lease. A write inside another must have the same, or it may wait for the outer one
     * @param wait how long it waits for readers and other writers
     */
    public Write write(Collection<KeyHash> keys, String owner, Duration wait) {
        return new Write(place, new Written.Keys(keys, random), owner, wait);
    }

    /** Begins a write of all keys. */
    public Write writeAll(String owner, Duration wait) {
        return new Write(place, new Written.AllKeys(), owner, wait);
    }

    @Override
    public String toString() {
        return place.toString();
    }

    /** Lets a stripe have one attempt at a time. Calls the client only outside its monitor, because the client may call back. */
    private final class Line {
        final Stripe stripe;

        private final int number;
        private @Nullable Attempt latest;
        private boolean isAsking;
        private int failures;
        private long failedNanos;

        Line(int number, Stripe stripe) {
            this.number = number;
            this.stripe = stripe;
        }

        Attempt cover() {
            Stripe.Term term = stripe.term();
            boolean isCovered = term.stamp().isValid();
            Attempt next;
            synchronized (this) {
                boolean isNeedless = isCovered || stripe.term().number() != term.number();
                if (latest != null && (isAsking || isNeedless || isPaused())) {
                    return latest;
                }
                next = new Attempt(clockNanos.getAsLong(), new CompletableFuture<>());
                latest = next;
                isAsking = true;
            }
            CompletableFuture.completedFuture(number) // so that an exception also ends the attempt
                    .thenCompose(asked -> Renewal.ask(place, asked, random.getAsLong()))
                    .whenComplete((renewal, failure) -> end(next, renewal, failure));
            return next;
        }

        private boolean isPaused() {
            return failures > 1 && clockNanos.getAsLong() - failedNanos < FIRST_PAUSE_NANOS << (failures - 2);
        }

        private void end(Attempt attempt, @Nullable Renewal renewal, @Nullable Throwable failure) {
            // If the lease has ended meanwhile, the notes may show a write that is still running.
            boolean hasSucceeded = renewal != null && renewal.stamp().isValid();
            if (renewal != null && hasSucceeded) {
                listener.termBegan(stripe.begin(renewal.stamp(), renewal.reading(), clockNanos.getAsLong()));
            }
            synchronized (this) {
                isAsking = false;
                failures = hasSucceeded ? 0 : Math.min(failures + 1, DOUBLINGS_MAX + 2);
                failedNanos = clockNanos.getAsLong();
            }
            attempt.done.complete(hasSucceeded);
            Throwable why = renewal == null ? failure : renewal.unread();
            if (why != null) {
                listener.failed(Write.causeOf(why));
            }
        }
    }
}
