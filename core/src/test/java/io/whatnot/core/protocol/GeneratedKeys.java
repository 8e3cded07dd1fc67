package io.whatnot.core.protocol;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Value;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Random operations on keys, and their results. */
final class GeneratedKeys {
    private final SplittableRandom random;
    private final Supplier<Value> values;

    GeneratedKeys(SplittableRandom random, Supplier<Value> values) {
        this.random = random;
        this.values = values;
    }

    KeyOperation operation(int depth) {
        return switch (random.nextInt(depth == 0 ? 3 : 5)) {
            case 0 -> new KeyOperation.Put(key(1), values.get(), random.nextLong(), flag(), flag(), flag());
            case 1 -> new KeyOperation.Delete(range(), flag());
            case 2 ->
                new KeyOperation.Get(
                        range(),
                        random.nextLong(Long.MAX_VALUE),
                        random.nextLong(Long.MAX_VALUE),
                        new KeyOperation.Order(oneOf(KeyOperation.Order.Field.values()), flag()),
                        oneOf(KeyOperation.Content.values()),
                        new KeyOperation.Bounds(
                                random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong()));
            default ->
                new KeyOperation.Branch(
                        few(this::comparison), few(() -> operation(depth - 1)), few(() -> operation(depth - 1)));
        };
    }

    KeyResult result(int depth) {
        return switch (random.nextInt(depth == 0 ? 6 : 9)) {
            case 0 -> new KeyResult.Found(random.nextLong(), few(this::record), random.nextLong(), flag());
            case 1 -> new KeyResult.Stored(random.nextLong(), flag() ? record() : null);
            case 2 -> new KeyResult.Deleted(random.nextLong(), random.nextLong(), few(this::record));
            case 3 -> new KeyResult.Alive(random.nextLong(), random.nextLong());
            case 4 -> new KeyResult.Done();
            case 5 -> oneOf(KeyResult.Problem.values());
            default -> new KeyResult.Branched(flag(), few(() -> result(depth - 1)));
        };
    }

    private KeyComparison comparison() {
        return new KeyComparison(
                range(),
                oneOf(KeyComparison.Field.values()),
                oneOf(KeyComparison.Relation.values()),
                random.nextLong(),
                values.get());
    }

    private KeyRecord record() {
        return new KeyRecord(
                key(1), values.get(), random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong());
    }

    private KeyRange range() {
        return new KeyRange(key(0), key(0));
    }

    private Key key(int bytesMin) {
        byte[] bytes = new byte[random.nextInt(bytesMin, 5)];
        random.nextBytes(bytes);
        return Key.wrap(bytes);
    }

    private boolean flag() {
        return random.nextBoolean();
    }

    private <T> List<T> few(Supplier<T> one) {
        return Stream.generate(one).limit(random.nextInt(3)).toList();
    }

    private <T> T oneOf(T[] all) {
        return all[random.nextInt(all.length)];
    }
}
