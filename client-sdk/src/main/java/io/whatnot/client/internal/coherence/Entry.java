package io.whatnot.client.internal.coherence;

import org.jspecify.annotations.Nullable;

/**
 * The result of a load, and the proof of when the load began. An entry is created before its load, and is current until its key is
 * written. So it may be stored at any time, but served only if it {@linkplain #isCurrent is current}.
 */
public final class Entry<V extends @Nullable Object> {
    private final Stripe stripe;
    private final int bits;
    /** The latest term of the stripe in which it is known to have been current. */
    private volatile long term;

    @SuppressWarnings("NullAway.Init") // filled after the load
    private V value;

    Entry(Stripe stripe, int bits, long term) {
        this.stripe = stripe;
        this.bits = bits;
        this.term = term;
    }

    /** Sets the result of the load. Call it once, before you store the entry in a concurrent map. */
    public Entry<V> fill(V loaded) {
        value = loaded;
        return this;
    }

    public V value() {
        return value;
    }

    /**
     * Whether the client can prove that no write of the key has begun since the load did. Takes no lock. It can become true again
     * when the client has {@linkplain Coherence#cover covered} the key again.
     */
    public boolean isCurrent() {
        Stripe.Term now = stripe.term();
        long known = term;
        if (known != now.number()) {
            if (known > now.number() || !stripe.keeps(bits, known, now)) {
                return false;
            }
            term = now.number();
        }
        return now.stamp().isValid();
    }

    /** Whether it is certain that the entry will never be current again. */
    public boolean isOutdated() {
        return !stripe.keeps(bits, term, stripe.term());
    }
}
