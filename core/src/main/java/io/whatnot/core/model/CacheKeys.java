package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;

/**
 * What the cluster learns of the keys of a coherent cache: a list of hashes. An item has six bytes: its {@link Kind}, its stripe, and
 * four more bytes of its hash. That format can never change. Whatever is too long or unreadable stands for all keys, which is safe.
 */
@Internal
public final class CacheKeys {
    public static final int STRIPES = 256;

    /** So many fit into a value of the default size. */
    public static final int ITEMS_MAX = 10_000;

    public static final CacheKeys NONE = new CacheKeys(new long[0]);
    public static final CacheKeys ALL = new CacheKeys(new long[] {item(Kind.ALL, 0, 0)});

    private static final int ITEM_BYTES = 6;
    private static final Kind[] KINDS = Kind.values();

    /** What an item stands for. The code 4 is reserved, because stored data of 0.6 has it. Like any unknown code, it stands for all keys. */
    public enum Kind {
        ALL(0),
        KEY(1),
        GROUP(2),
        /** The rules by which the writer has named the groups of the list. */
        GROUPING(3);

        private final long code;

        Kind(long code) {
            this.code = code;
        }
    }

    private final long[] items;

    private CacheKeys(long[] items) {
        this.items = items;
    }

    public static long item(Kind kind, int stripe, int bits) {
        return kind.code << 40 | (long) stripe << 32 | Integer.toUnsignedLong(bits);
    }

    public static Kind kindOf(long item) {
        int code = (int) (item >>> 40);
        return code < KINDS.length ? KINDS[code] : Kind.ALL;
    }

    public static int stripeOf(long item) {
        return (int) (item >>> 32) & (STRIPES - 1);
    }

    /** Leaves out repetitions. */
    public static CacheKeys of(long... items) {
        long[] sorted = items.clone();
        Arrays.sort(sorted);
        int count = 0;
        for (long item : sorted) {
            if (kindOf(item) == Kind.ALL) {
                return ALL;
            }
            if (count == 0 || sorted[count - 1] != item) {
                sorted[count++] = item;
            }
        }
        return count > ITEMS_MAX ? ALL : new CacheKeys(Arrays.copyOf(sorted, count));
    }

    public static CacheKeys of(Collection<Long> items) {
        return of(items.stream().mapToLong(Long::longValue).toArray());
    }

    public static CacheKeys union(List<CacheKeys> lists) {
        if (lists.size() == 1) {
            return lists.get(0);
        }
        int count = 0;
        for (CacheKeys keys : lists) {
            count += keys.size();
        }
        LongBuffer all = LongBuffer.allocate(count);
        lists.forEach(keys -> all.put(keys.items));
        return of(all.array());
    }

    public CacheKeys and(CacheKeys more) {
        return union(List.of(this, more));
    }

    public static CacheKeys decode(ByteBuffer bytes) {
        if (bytes.remaining() % ITEM_BYTES != 0 || bytes.remaining() > ITEMS_MAX * ITEM_BYTES) {
            return ALL;
        }
        long[] items = new long[bytes.remaining() / ITEM_BYTES];
        for (int i = 0; i < items.length; i++) {
            items[i] = (long) bytes.getChar() << 32 | Integer.toUnsignedLong(bytes.getInt());
        }
        return of(items);
    }

    public byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(items.length * ITEM_BYTES);
        for (long item : items) {
            bytes.putChar((char) (item >>> 32)).putInt((int) item);
        }
        return bytes.array();
    }

    public int size() {
        return items.length;
    }

    public long get(int index) {
        return items[index];
    }

    public List<Long> items() {
        return Arrays.stream(items).boxed().toList();
    }

    public boolean contains(long item) {
        return Arrays.binarySearch(items, item) >= 0;
    }

    /** Those items whose kinds pass the test. */
    public CacheKeys only(Predicate<Kind> test) {
        return items.length == 0
                ? NONE
                : new CacheKeys(Arrays.stream(items)
                        .filter(item -> test.test(kindOf(item)))
                        .toArray());
    }

    public boolean has(Kind kind) {
        for (long item : items) {
            if (kindOf(item) == kind) {
                return true;
            }
        }
        return false;
    }

    /** The stripes in which it may have keys. A group may have some in each. */
    public BitSet stripes() {
        BitSet stripes = new BitSet(STRIPES);
        for (long item : items) {
            switch (kindOf(item)) {
                case KEY -> stripes.set(stripeOf(item));
                case ALL, GROUP, GROUPING -> stripes.set(0, STRIPES);
            }
        }
        return stripes;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CacheKeys keys && Arrays.equals(items, keys.items);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(items);
    }

    @Override
    public String toString() {
        return HexFormat.of().formatHex(encode());
    }
}
