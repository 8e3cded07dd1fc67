package io.whatnot.client.internal.coherence;

import io.whatnot.client.Namespace;
import io.whatnot.core.model.AbsolutePath;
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
    private final long originNanos;
    private final WritersWatch writers;
    private final Renewals renewals;
    private final Writing writing;
    private final Listener listener;
    private final List<Line> lines;

    /**
     * Sends no request.
     *
     * @param entriesMax how many entries the cache holds; larger caches get more memory to tell their keys apart
     */
    public Coherence(Namespace namespace, String path, long entriesMax, LongSupplier clockNanos, Listener listener) {
        this.place = new Place(namespace, AbsolutePath.parse(path));
        Site site = Sites.at(place);
        this.clockNanos = clockNanos;
        this.originNanos = clockNanos.getAsLong();
        this.writers = site.writers;
        this.renewals = new Renewals(site, place);
        this.writing = new Writing(site, place, this::forget);
        this.listener = listener;
        long wanted = Math.max(SLOTS_MIN, Math.min(SLOTS_MAX, entriesMax / KeyHash.STRIPES * 4));
        int slots = Integer.highestOneBit((int) wanted);
        this.lines = IntStream.rangeClosed(0, KeyHash.UNKNOWN.stripe())
                .mapToObj(number -> new Line(number, new Stripe(slots)))
                .toList();
        site.all.context.lock().run(() -> site.add(this));
    }

    /** The time that numbers the terms of stripes. */
    private long now() {
        return clockNanos.getAsLong() - originNanos;
    }

    // ---- reading

    /** Whether the client holds the lease of the key's stripe, and has read its notes. */
    public boolean covers(KeyHash key) {
        return lines.get(key.stripe()).stripe.term().stamp().isValid();
    }

    /** Whether leases and notes prove that no write of the key has run since this time of the clock. */
    public boolean isUnwrittenSince(KeyHash key, long nanos) {
        Stripe stripe = lines.get(key.stripe()).stripe;
        Stripe.Term term = stripe.term();
        return stripe.keeps(key.bits(), nanos - originNanos - 1, term)
                && term.stamp().isValid();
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
        return term.stamp().isValid() && !writers.isInterrupted()
                ? new Entry<>(stripe, key.bits(), term.number())
                : null;
    }

    // ---- writing

    public Writing writing() {
        return writing;
    }

    /** Outdates entries and running loads, in this process alone. */
    void forget(Written written) {
        long now = now();
        if (written instanceof Written.Keys some) {
            some.keys().forEach(key -> lines.get(key.stripe()).stripe.forget(key.bits(), now));
        } else {
            lines.forEach(line -> line.stripe.forgetAll(now));
        }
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
                boolean isNeedless = isCovered || !stripe.term().stamp().equals(term.stamp());
                if (latest != null && (isAsking || isNeedless || isPaused())) {
                    return latest;
                }
                next = new Attempt(clockNanos.getAsLong(), new CompletableFuture<>());
                latest = next;
                isAsking = true;
            }
            CompletableFuture.completedFuture(number) // so that an exception also ends the attempt
                    .thenCompose(renewals::ask)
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
                listener.termBegan(stripe.begin(renewal.stamp(), renewal.reading(), now()));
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
