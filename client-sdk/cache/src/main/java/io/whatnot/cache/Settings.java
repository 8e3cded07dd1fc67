package io.whatnot.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.client.Namespace;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The options of a builder, checked. A cache reads them only while it is built. */
final class Settings {
    private static final Duration WAIT_MAX = Duration.ofDays(1);

    final Namespace namespace;
    final String path;
    long maximumSize = 10_000;
    Duration readWait = Duration.ofMillis(50);
    Duration writeWait = Duration.ofMinutes(1);
    Duration readerTimeout = Duration.ofMillis(2_500);
    final SortedMap<String, Function<Object, ? extends @Nullable Object>> groupings = new TreeMap<>();
    Function<Object, String> keyText = KeyText::of;

    boolean announcesChanges;

    @Nullable
    Duration replicaLag;

    @Nullable
    Duration expireAfterWrite;

    private @Nullable Duration expireAfterAccess;

    Settings(Namespace namespace, String path) {
        this.namespace = Objects.requireNonNull(namespace, "the namespace is null");
        this.path = Objects.requireNonNull(path, "the path is null");
    }

    void maximumSize(long entries) {
        require(entries >= 0, "maximumSize", entries, "0 or more");
        maximumSize = entries;
    }

    void expireAfterWrite(Duration time) {
        Objects.requireNonNull(time, "expireAfterWrite is null");
        require(!time.isNegative(), "expireAfterWrite", time, "0 or more");
        expireAfterWrite = time;
    }

    void expireAfterAccess(Duration time) {
        Objects.requireNonNull(time, "expireAfterAccess is null");
        require(!time.isNegative(), "expireAfterAccess", time, "0 or more");
        expireAfterAccess = time;
    }

    void readWait(Duration time) {
        Objects.requireNonNull(time, "readWait is null");
        require(!time.isNegative() && time.compareTo(WAIT_MAX) <= 0, "readWait", time, "from 0 to a day");
        readWait = time;
    }

    void writeWait(Duration time) {
        Objects.requireNonNull(time, "writeWait is null");
        boolean isInRange = time.compareTo(Duration.ofMillis(1)) >= 0 && time.compareTo(WAIT_MAX) <= 0;
        require(isInRange, "writeWait", time, "from 1 ms to a day");
        writeWait = time;
    }

    void readerTimeout(Duration time) {
        Objects.requireNonNull(time, "readerTimeout is null");
        boolean isInRange = time.compareTo(Duration.ofMillis(500)) >= 0 && time.compareTo(Duration.ofHours(1)) <= 0;
        require(isInRange, "readerTimeout", time, "from 500 ms to an hour");
        readerTimeout = time;
    }

    void replicaLag(Duration time) {
        Objects.requireNonNull(time, "replicaLag is null");
        require(
                !time.isNegative() && time.compareTo(Duration.ofHours(1)) <= 0,
                "replicaLag",
                time,
                "from 0 to an hour");
        replicaLag = time;
    }

    void groupBy(String name, Function<Object, ? extends @Nullable Object> group) {
        if (groupings.containsKey(Objects.requireNonNull(name, "the name of groupBy is null"))) {
            throw new IllegalArgumentException(
                    "groupBy has got the name \"" + name + "\" twice; give each function a name of its own");
        }
        groupings.put(name, Objects.requireNonNull(group, "the function of groupBy is null"));
    }

    void keyText(Function<Object, String> text) {
        keyText = Objects.requireNonNull(text, "keyText is null");
    }

    private void require(boolean holds, String option, Object value, String rule) {
        if (!holds) {
            throw new IllegalArgumentException(
                    option + " of the cache " + path + " is " + value + ", but must be " + rule);
        }
    }

    Caffeine<Object, Object> caffeine() {
        Caffeine<Object, Object> caffeine = Caffeine.newBuilder().maximumSize(maximumSize);
        if (expireAfterWrite != null && !expireAfterWrite.equals(ChronoUnit.FOREVER.getDuration())) {
            caffeine = caffeine.expireAfterWrite(expireAfterWrite);
        }
        if (expireAfterAccess != null) {
            caffeine = caffeine.expireAfterAccess(expireAfterAccess);
        }
        return caffeine;
    }
}
