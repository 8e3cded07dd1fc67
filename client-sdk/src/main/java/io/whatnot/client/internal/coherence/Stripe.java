package io.whatnot.client.internal.coherence;

import io.whatnot.client.LeaseStamp;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * What a reader knows about the writes of one stripe. It knows only hashes, so it does not remove entries. It records in which term
 * it learnt of a write, and each entry compares its own term with that. Keys that share a slot are dropped together.
 */
final class Stripe {
    /**
     * A time under one lease, in which the reader learns of no write of the stripe.
     *
     * @param number the time of its beginning, or later. It is positive, and grows
     * @param oldestKept entries of earlier terms are outdated
     */
    record Term(long number, LeaseStamp stamp, long oldestKept) {}

    private final int slots;

    private volatile Term term = new Term(0, () -> false, 0);
    /** For each slot, the first term after its latest write. Null until the first write. */
    private volatile @Nullable AtomicLongArray firstTermAfterWrite;
    /** The notes at the beginning of the term; null if they are unknown. */
    private @Nullable Reading reading;

    /** @param slots a power of two */
    Stripe(int slots) {
        this.slots = slots;
    }

    Term term() {
        return term;
    }

    /** Whether no write of the key is known since the term of an entry. */
    boolean keeps(int bits, long entryTerm, Term now) {
        AtomicLongArray first = firstTermAfterWrite;
        return entryTerm >= now.oldestKept && (first == null || entryTerm >= first.get(slot(bits)));
    }

    /**
     * Begins the next term. Returns whether that has dropped all entries of an earlier term.
     *
     * @param found the notes under this lease; null if they could not be read
     */
    synchronized boolean begin(LeaseStamp stamp, @Nullable Reading found, long now) {
        boolean isFirst = term.number == 0;
        long number = Math.max(term.number + 1, now);
        List<Notes.Write> writes = reading == null || found == null ? null : found.writesSince(reading);
        if (writes != null) {
            writes.forEach(write -> drop(write.bits(), number));
        }
        reading = found;
        long oldestKept = writes == null ? number : term.oldestKept;
        term = new Term(number, stamp, oldestKept); // last: it publishes the drops
        return writes == null && !isFirst;
    }

    /** Outdates the entries of a key, and its running loads. */
    synchronized void forget(int bits, long now) {
        if (term.number > 0) {
            long number = Math.max(term.number + 1, now);
            drop(bits, number);
            term = new Term(number, term.stamp, term.oldestKept);
        }
    }

    /** Outdates all entries and running loads. */
    synchronized void forgetAll(long now) {
        if (term.number > 0) {
            long number = Math.max(term.number + 1, now);
            term = new Term(number, term.stamp, number);
        }
    }

    private void drop(int bits, long number) {
        AtomicLongArray first = firstTermAfterWrite;
        if (first == null) {
            first = new AtomicLongArray(slots);
            firstTermAfterWrite = first;
        }
        first.set(slot(bits), number);
    }

    private int slot(int bits) {
        return bits & (slots - 1);
    }
}
