package io.whatnot.node.members.fixed.folder;

/**
 * Tracks the size of each log entry (four bytes per entry) and the sum. Single-threaded, except for reading the sum.
 */
final class EntrySizes {
    private int[] ring = new int[1024];
    private long first = 1;
    private long last;
    private volatile long sum;

    /** Adds the next entry. After {@link #clear}, any index is allowed. */
    void append(long index, int size) {
        if (last < first) {
            first = index;
            last = index - 1;
        }
        if (index != last + 1) {
            throw new IllegalStateException("entry " + index + " can't follow entry " + last);
        }
        if (index - first >= ring.length) {
            int[] larger = new int[ring.length * 2];
            for (long i = first; i <= last; i++) {
                larger[(int) (i & (larger.length - 1))] = ring[slot(i)];
            }
            ring = larger;
        }
        last = index;
        ring[slot(index)] = size;
        add(size);
    }

    /** Drops the entries before an index. */
    void dropBefore(long index) {
        for (; first < index && first <= last; first++) {
            add(-ring[slot(first)]);
        }
    }

    /** Drops the entries after an index. */
    void dropAfter(long index) {
        for (; last > index && last >= first; last--) {
            add(-ring[slot(last)]);
        }
    }

    void clear() {
        ring = new int[1024];
        first = 1;
        last = 0;
        sum = 0;
    }

    long sum() {
        return sum;
    }

    private void add(int size) {
        long before = sum;
        sum = before + size;
    }

    private int slot(long index) {
        return (int) (index & (ring.length - 1));
    }
}
