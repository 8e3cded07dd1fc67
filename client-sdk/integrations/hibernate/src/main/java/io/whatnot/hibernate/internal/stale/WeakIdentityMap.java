package io.whatnot.hibernate.internal.stale;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe map that neither keeps its keys alive nor calls their {@code equals}. Every loaded entity passes through it, and most
 * die young. A reference queue and a table of references would cost the collector more than the load itself, so the entries are
 * appended to a list, and the hash table contains only their positions.
 */
final class WeakIdentityMap<V> {
    private static final int STRIPES = 16;

    private final List<Stripe<V>> stripes =
            Stream.generate(Stripe<V>::new).limit(STRIPES).toList();

    private static final class Entry<V> extends WeakReference<Object> {
        final int hash;
        V value;

        /** The position of the next entry in its bucket, plus one. */
        int next;

        Entry(Object key, int hash, V value) {
            super(key);
            this.hash = hash;
            this.value = value;
        }
    }

    private static final class Stripe<V> {
        private List<Entry<V>> entries = new ArrayList<>();

        /** The position of each bucket's first entry, plus one. */
        private int[] buckets = new int[16];

        /** A collection clears it. */
        private WeakReference<Object> canary = new WeakReference<>(new Object());

        private int sweepAfter;

        synchronized @Nullable V get(Object key, int hash) {
            Entry<V> entry = find(key, hash);
            return entry == null ? null : entry.value;
        }

        synchronized void put(Object key, int hash, V value) {
            if (entries.size() >= buckets.length || (--sweepAfter < 0 && canary.refersTo(null))) {
                sweep();
            }
            add(new Entry<>(key, hash, value)); // it hides an older entry; a search for that would double the cost
        }

        private @Nullable Entry<V> find(Object key, int hash) {
            for (int next = buckets[hash & (buckets.length - 1)]; next > 0; next = entries.get(next - 1).next) {
                if (entries.get(next - 1).refersTo(key)) {
                    return entries.get(next - 1);
                }
            }
            return null;
        }

        private void add(Entry<V> entry) {
            int bucket = entry.hash & (buckets.length - 1);
            entries.add(entry);
            entry.next = buckets[bucket];
            buckets[bucket] = entries.size();
        }

        /** Drops the dead and the hidden entries. The puts until the next sweep pay for those that remain. */
        private void sweep() {
            List<Entry<V>> all = entries;
            entries = new ArrayList<>();
            buckets = new int[Integer.highestOneBit(all.size() + 8) * 2];
            for (Entry<V> entry : all) {
                Object key = entry.get();
                Entry<V> hidden = key == null ? null : find(key, entry.hash);
                if (hidden != null) {
                    hidden.value = entry.value;
                } else if (key != null) {
                    add(entry);
                }
            }
            canary = new WeakReference<>(new Object());
            sweepAfter = entries.size() / 8;
        }
    }

    @Nullable
    V get(Object key) {
        int hash = System.identityHashCode(key);
        return stripes.get(hash & (STRIPES - 1)).get(key, hash / STRIPES);
    }

    void put(Object key, V value) {
        int hash = System.identityHashCode(key);
        stripes.get(hash & (STRIPES - 1)).put(key, hash / STRIPES, value);
    }
}
