package io.whatnot.node.etcd.oracle;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Draws keys, ranges, values and revisions. There are few of each, so that requests meet each other. */
final class Operands {
    /** With the keys of the lock and the election, these are 12. etcd keeps the order of ties only up to this number. */
    private static final int KEYS = 10;

    /** Their order as bytes, as signed bytes and as paths differs. */
    private static final List<String> PIECES =
            List.of("/", "/", "/", "a", "a", "b", "-", "\0", "\u00ff", "%", ".", "~");

    private static final List<String> VALUES = List.of("", "x", "x", "y", "xy", "\0", "\u0080", "\u00fb\u00ff\u00fe");

    private final Dice dice;
    private final Revisions revisions;
    private final List<ByteString> keys = new ArrayList<>();

    Operands(Dice dice, Revisions revisions) {
        this.dice = dice;
        this.revisions = revisions;
        drawOtherKeys();
    }

    /** Call it only while the store is empty. */
    void drawOtherKeys() {
        keys.clear();
        keys.add(bytes("/a"));
        while (keys.size() < KEYS) {
            ByteString key = (dice.oneIn(3) ? ByteString.EMPTY : dice.pick(keys)).concat(bytes(dice.pick(PIECES)));
            key = dice.oneIn(2) ? key.concat(bytes(dice.pick(PIECES))) : key;
            if (!keys.contains(key)) {
                keys.add(key);
            }
        }
    }

    ByteString validKey() {
        return dice.pick(keys);
    }

    ByteString key() {
        return dice.oneIn(300) ? ByteString.EMPTY : validKey();
    }

    /** One key, a prefix, or a range that may be empty or have no end. */
    Span span() {
        ByteString key = key();
        return switch (dice.below(10)) {
            case 0, 1, 2 -> new Span(key, ByteString.EMPTY);
            case 3, 4 -> prefix(key.substring(0, Math.min(key.size(), 1 + dice.below(3))));
            case 5 -> new Span(key, validKey());
            case 6 ->
                new Span(
                        key.concat(Span.ZERO),
                        dice.oneIn(2) ? Span.ZERO : validKey().concat(Span.ZERO));
            case 7 -> new Span(key, Span.ZERO);
            default -> Span.ALL;
        };
    }

    /** Mostly one key, so that deletes leave some. */
    Span narrowSpan() {
        return dice.oneIn(4) ? span() : new Span(key(), ByteString.EMPTY);
    }

    private static Span prefix(ByteString key) {
        byte[] end = key.toByteArray();
        for (int i = end.length - 1; i >= 0; i--) {
            if (++end[i] != 0) {
                return new Span(key, ByteString.copyFrom(end, 0, i + 1));
            }
        }
        return new Span(key, Span.ZERO);
    }

    ByteString value() {
        return bytes(dice.oneIn(50) ? "long".repeat(dice.below(100)) : dice.pick(VALUES));
    }

    /** Mostly a recent revision; else one around the compaction, in the future, or not positive. */
    long revision() {
        long current = revisions.current();
        return switch (dice.below(16)) {
            case 0 -> dice.oneOf(0, -1, -7, 1, Revisions.FAR_FUTURE, Long.MAX_VALUE);
            // With gaps, nobody knows which revision the next write will get.
            case 1 -> revisions.hasGaps() ? current : current + dice.between(1, 3);
            case 2, 3 -> Math.min(current, revisions.compacted() + dice.between(-1, 1));
            case 4, 5, 6 -> dice.between(revisions.compacted(), current);
            default -> Math.max(1, current - dice.below(12));
        };
    }

    static ByteString bytes(String latin1) {
        return ByteString.copyFrom(latin1, StandardCharsets.ISO_8859_1);
    }
}
