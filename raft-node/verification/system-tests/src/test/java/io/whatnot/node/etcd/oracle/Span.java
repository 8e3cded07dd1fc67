package io.whatnot.node.etcd.oracle;

import com.google.protobuf.ByteString;
import java.util.Comparator;

/** A {@code key} and a {@code range_end}. */
record Span(ByteString key, ByteString end) {
    /** The smallest key. As an end, it stands for no end. */
    static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    static final Span ALL = new Span(ZERO, ZERO);

    boolean isEndless() {
        return end.equals(ZERO);
    }

    boolean contains(ByteString other) {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        return end.isEmpty()
                ? other.equals(key)
                : order.compare(key, other) <= 0 && (isEndless() || order.compare(other, end) < 0);
    }
}
