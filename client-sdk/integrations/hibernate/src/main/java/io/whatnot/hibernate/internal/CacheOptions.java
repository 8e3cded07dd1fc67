package io.whatnot.hibernate.internal;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.cache.internal.WaitLimit;
import io.whatnot.client.Namespace;
import io.whatnot.core.input.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.hibernate.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** The settings below {@code hibernate.cache.whatnot}, checked. */
public final class CacheOptions {
    static final String PREFIX = "hibernate.cache.whatnot.";

    /** A {@link Namespace}, or a {@link Supplier} that is asked for one when the {@link Host} has started. */
    public static final String NAMESPACE = PREFIX + "namespace";

    /** A {@link Host}. */
    public static final String HOST = PREFIX + "host";

    private static final Pattern OF_REGION =
            Pattern.compile("(?:regions\\.(.+)\\.)?(maximum[-_]size|expire[-_]after[-_](write|access))");
    private static final Pattern OF_OTHER_PROVIDER = Pattern.compile(
            "(hibernate\\.(javax\\.cache|cache\\.(infinispan|hazelcast|redisson|ehcache))|net\\.sf\\.ehcache)\\..*");
    private static final Pattern MISSPELLED = // the two exceptions are followed by the name of a class
            Pattern.compile("(?i)hibernate\\.(?!classcache\\.|collectioncache\\.)(\\w+\\.){0,2}whatnot\\..*");
    private static final String ALL_REGIONS = "";
    private static final Duration NEVER = ChronoUnit.FOREVER.getDuration();

    final Supplier<Namespace> namespace;

    final Host host;

    volatile WaitLimit waitLimit = new WaitLimit(PREFIX + "waiting_max");
    boolean hasOwnWaitLimit;
    Duration readerTimeout = Duration.ofMillis(2_500);
    Duration replicaLag = Duration.ZERO;

    private final Map<String, Long> sizes = new HashMap<>();
    private final Map<String, Duration> expiries = new HashMap<>();
    private final Map<String, Duration> idleTimes = new HashMap<>();

    CacheOptions(Map<String, Object> settings) {
        this.namespace = namespaceOf(settings.get(NAMESPACE));
        this.host = settings.get(HOST) instanceof Host around ? around : Host.NONE;
        Map<String, String> given = new HashMap<>();
        Set<String> ofOthers = new TreeSet<>();
        settings.forEach((written, value) -> {
            String name = clean(written);
            if (name.equals(NAMESPACE) || value instanceof Host) {
                return;
            }
            if (OF_OTHER_PROVIDER.matcher(name).matches()) {
                ofOthers.add(name);
            } else if (name.startsWith(PREFIX)) {
                try {
                    String other = given.putIfAbsent(name.replace('-', '_'), name);
                    if (other != null && !name.contains(".regions.")) {
                        throw new IllegalArgumentException("it is also set as " + other);
                    }
                    set(name.substring(PREFIX.length()), value);
                } catch (IllegalArgumentException e) {
                    throw new CacheException(name + " is wrong: " + e.getMessage() + ". Correct it, or leave it out");
                }
            } else if (MISSPELLED.matcher(name).matches()) {
                throw new CacheException(
                        name + " would have no effect. The cache's settings begin with exactly " + PREFIX);
            }
        });
        if (!ofOthers.isEmpty() && expiries.isEmpty() && idleTimes.isEmpty()) {
            throw new CacheException(
                    ofOthers + " would have no effect, because the second-level cache is Whatnot's. Move the"
                            + " sizes and expiry times to " + PREFIX + "maximum_size and " + PREFIX
                            + "expire_after_write, or remove them");
        }
    }

    /** Java reads the byte order mark of a properties file as part of its first name, and as Latin-1. */
    private static String clean(String text) {
        return text.replaceAll("^\u00EF\u00BB\u00BF|[\u00A0\u200B\uFEFF]", "").strip();
    }

    private static Supplier<Namespace> namespaceOf(@Nullable Object value) {
        if (value instanceof Namespace given) {
            return () -> given;
        } else if (value instanceof Supplier<?> later) {
            return () -> namespaceOf(later.get()).get();
        }
        throw new CacheException(
                NAMESPACE + " is "
                        + (value == null ? "not set" : "a " + value.getClass().getName())
                        + ", but must be the object that NamespaceManager.namespace(name) returns. Pass it in the map of properties. In Spring Boot, set whatnot.namespace instead, which needs either whatnot-all or whatnot-spring-boot-starter");
    }

    private void set(String name, Object value) {
        String text = clean(String.valueOf(value));
        Matcher ofRegion = OF_REGION.matcher(name);
        if (ofRegion.matches()) {
            String region = Objects.requireNonNullElse(ofRegion.group(1), ALL_REGIONS);
            if (ofRegion.group(2).endsWith("size")) {
                sizes.put(region, (long) count(text));
            } else {
                (ofRegion.group(3).equals("write") ? expiries : idleTimes)
                        .put(region, text.equalsIgnoreCase("never") || NEVER.equals(value) ? NEVER : duration(value));
            }
            return;
        }
        switch (name.replace('-', '_')) {
            case "reader_timeout" -> {
                readerTimeout = duration(value);
                if (readerTimeout.toMillis() < 500 || readerTimeout.toMillis() > 20_000) {
                    throw new IllegalArgumentException("\"" + text + "\" is not from 500ms to 20s");
                }
            }
            case "replica_lag" -> {
                replicaLag = duration(value);
                if (replicaLag.compareTo(Duration.ofHours(1)) > 0) {
                    throw new IllegalArgumentException("\"" + text + "\" is not from 0s to 1h");
                }
            }
            case "waiting_max" -> {
                waitLimit.waitingMax(count(text));
                hasOwnWaitLimit = true;
            }
            default ->
                throw new IllegalArgumentException(
                        "there is no such setting. After " + PREFIX
                                + " may follow namespace, reader_timeout, replica_lag, waiting_max, maximum_size, expire_after_write and expire_after_access, the last three also after regions.NAME");
        }
    }

    private static int count(String text) {
        if (!text.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException("\"" + text + "\" is no whole number from 0 to 999999999");
        }
        return Integer.parseInt(text);
    }

    private static Duration duration(Object value) {
        return Durations.parse(
                value instanceof Duration time
                        ? TimeUnit.MILLISECONDS.convert(time) + "ms"
                        : clean(String.valueOf(value)));
    }

    long sizeOf(String region) {
        return sizes.getOrDefault(region, sizes.getOrDefault(ALL_REGIONS, 10_000L));
    }

    boolean hasOwnExpiry(String region) {
        return expiries.containsKey(region) || expiries.containsKey(ALL_REGIONS);
    }

    Caffeine<Object, Object> storeOf(String region) {
        Caffeine<Object, Object> store = Caffeine.newBuilder().maximumSize(sizeOf(region));
        Duration expiry = expiries.getOrDefault(region, expiries.getOrDefault(ALL_REGIONS, NEVER));
        Duration idle = idleTimes.getOrDefault(region, idleTimes.getOrDefault(ALL_REGIONS, NEVER));
        if (!expiry.equals(NEVER)) {
            store.expireAfterWrite(expiry);
        }
        return idle.equals(NEVER) ? store : store.expireAfterAccess(idle);
    }

    /** Those that have settings of their own. */
    Set<String> regions() {
        Set<String> names = new TreeSet<>(sizes.keySet());
        names.addAll(expiries.keySet());
        names.addAll(idleTimes.keySet());
        names.remove(ALL_REGIONS);
        return names;
    }
}
