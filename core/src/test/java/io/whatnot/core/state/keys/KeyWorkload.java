package io.whatnot.core.state.keys;

import static io.whatnot.core.state.keys.KeyClient.NAMESPACE;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Bounds;
import io.whatnot.core.model.KeyOperation.Content;
import io.whatnot.core.model.KeyOperation.Order;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.Value;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Random key commands and reads, on so few keys, leases and revisions that they meet all the time. */
final class KeyWorkload {
    private static final byte[] LETTERS = {0, '-', '/', 'a', (byte) 0xff};
    private static final long[] LEASES = {1, 2, -3, Long.MIN_VALUE};

    private final SplittableRandom random;
    private final LongSupplier revision;
    /** Some runs compact and delete seldom, so that the history and the map get long. */
    private final int rarely;

    KeyWorkload(SplittableRandom random, LongSupplier revision) {
        this.random = random;
        this.revision = revision;
        this.rarely = random.nextBoolean() ? 1 : 20;
    }

    KeyCommand command() {
        return switch (random.nextInt(20)) {
            case 0, 1 -> new KeyCommand.Grant(NAMESPACE, "", lease(), 2 + random.nextInt(20));
            case 2 -> new KeyCommand.KeepAlive(NAMESPACE, "", lease());
            case 3 -> new KeyCommand.Revoke(NAMESPACE, "", lease());
            case 4 -> new KeyCommand.Compact(NAMESPACE, "", oneIn(rarely) ? revision() : random.nextInt(3) - 1);
            default -> new KeyCommand.Write(NAMESPACE, "", operation(true, 0));
        };
    }

    KeyOperation read() {
        return operation(false, 0);
    }

    private KeyOperation operation(boolean writes, int depth) {
        if (depth < 3 && oneIn(4)) {
            return new KeyOperation.Branch(
                    upTo(2, this::comparison),
                    upTo(4, () -> operation(writes, depth + 1)),
                    upTo(3, () -> operation(writes, depth + 1)));
        }
        if (!writes || oneIn(6)) {
            return get();
        }
        if (oneIn(6)) {
            return new KeyOperation.Delete(oneIn(rarely) ? range() : KeyRange.of(key()), oneIn(2));
        }
        return new KeyOperation.Put(key(), value(), oneIn(4) ? lease() : 0, oneIn(12), oneIn(12), oneIn(2));
    }

    private KeyOperation get() {
        return new KeyOperation.Get(
                range(),
                oneIn(2) ? 0 : revision(),
                random.nextInt(5),
                oneIn(2) ? Order.BY_KEY : new Order(any(Order.Field.values()), oneIn(2)),
                oneIn(2) ? Content.ALL : any(Content.values()),
                new Bounds(bound(), bound(), bound(), bound()));
    }

    private KeyComparison comparison() {
        KeyComparison.Field field = any(KeyComparison.Field.values());
        long number = oneIn(2) ? random.nextInt(3) : field == KeyComparison.Field.LEASE ? lease() : revision();
        return new KeyComparison(range(), field, any(KeyComparison.Relation.values()), number, value());
    }

    private KeyRange range() {
        return switch (random.nextInt(5)) {
            case 0 -> KeyRange.withPrefix(key());
            case 1 -> new KeyRange(key(), key());
            case 2 -> new KeyRange(key(), Key.FIRST);
            default -> KeyRange.of(key());
        };
    }

    private Key key() {
        return Key.wrap(bytes(1 + random.nextInt(3)));
    }

    private Value value() {
        return Value.of(bytes(random.nextInt(3)), oneIn(10) ? "text/plain" : "");
    }

    private byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++) {
            bytes[i] = LETTERS[random.nextInt(LETTERS.length)];
        }
        return bytes;
    }

    private long lease() {
        return LEASES[random.nextInt(LEASES.length)];
    }

    private long revision() {
        return Math.max(0, revision.getAsLong() + 1 - random.nextInt(oneIn(2) ? 10 : 150));
    }

    private long bound() {
        return oneIn(8) ? revision() - 1 : 0;
    }

    private <T> List<T> upTo(int most, Supplier<T> item) {
        return Stream.generate(item).limit(random.nextInt(most + 1)).toList();
    }

    private <T> T any(T[] values) {
        return values[random.nextInt(values.length)];
    }

    private boolean oneIn(int number) {
        return random.nextInt(number) == 0;
    }
}
