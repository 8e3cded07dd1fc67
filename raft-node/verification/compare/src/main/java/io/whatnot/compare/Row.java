package io.whatnot.compare;

import static io.whatnot.compare.Contender.ADVISORY;
import static io.whatnot.compare.Contender.CAFFEINE;
import static io.whatnot.compare.Contender.ELASTIC;
import static io.whatnot.compare.Contender.ELASTIC_RELEASE;
import static io.whatnot.compare.Contender.ETCD;
import static io.whatnot.compare.Contender.FLOOR;
import static io.whatnot.compare.Contender.HAZELCAST;
import static io.whatnot.compare.Contender.INFINISPAN;
import static io.whatnot.compare.Contender.REDIS;
import static io.whatnot.compare.Contender.REDISSON;
import static io.whatnot.compare.Contender.TABLE;
import static io.whatnot.compare.Contender.WHATNOT;
import static io.whatnot.compare.Contender.ZOOKEEPER;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The rows of the table, in its order, with the systems that have such a thing. {@link ClientMain} has the load of each. */
enum Row {
    LOCKS_1(
            "lock and release, per second",
            1,
            WHATNOT,
            ETCD,
            ZOOKEEPER,
            HAZELCAST,
            REDIS,
            REDISSON,
            ADVISORY,
            TABLE,
            FLOOR),
    LOCKS_16(
            "lock and release, per second",
            16,
            WHATNOT,
            ETCD,
            ZOOKEEPER,
            HAZELCAST,
            REDIS,
            REDISSON,
            ADVISORY,
            TABLE,
            FLOOR),
    LOCKS_64(
            "lock and release, per second",
            64,
            WHATNOT,
            ETCD,
            ZOOKEEPER,
            HAZELCAST,
            REDIS,
            REDISSON,
            ADVISORY,
            TABLE,
            FLOOR),
    LOCKS_256("lock and release, per second", 256, WHATNOT, ETCD, ZOOKEEPER, HAZELCAST, REDIS, REDISSON, FLOOR),
    THREADS_1("the same with blocking calls of platform threads, in one client", 1, WHATNOT),
    THREADS_64("the same with blocking calls of platform threads, in one client", 64, WHATNOT),
    THREADS_256("the same with blocking calls of platform threads, in one client", 256, WHATNOT),
    VIRTUAL_256("the same with virtual threads", 256, WHATNOT),
    ELASTIC_1("lock and release in an elastic instance, with Java's default flags", 1, ELASTIC, ELASTIC_RELEASE),
    ELASTIC_64("lock and release in an elastic instance, with Java's default flags", 64, ELASTIC, ELASTIC_RELEASE),
    CACHED_1("cached lock and release, per second", 1, WHATNOT),
    OWN_PATHS("locks per second on 10,000 paths, 95 % on the own paths of 4 clients", 64),
    OWN_PATHS_CACHED("the same, cached", 64, WHATNOT),
    TURNS("locks per second of two clients in strict turns", 1, WHATNOT),
    TURNS_CACHED("the same, cached", 1, WHATNOT),
    HAND_OVERS("hand-overs of one lock per second", 64),
    REFUSALS("refusals of `tryAcquire` per second", 16, WHATNOT),
    NEW_HAND_OVERS("hand-overs per second, 20 s after the start", 64),
    FIRST_LOCKS("lock and release, per second, in the first 20 s of a new cluster", 1, WHATNOT, ETCD, ZOOKEEPER),
    WARM_UP("seconds until a new cluster has 80 % of its rate of locks (lower is better)", 64),
    PUTS_1("new elements of 128 bytes per second", 1, WHATNOT, ETCD, ZOOKEEPER, REDIS),
    PUTS_64("new elements of 128 bytes per second", 64, WHATNOT, ETCD, ZOOKEEPER, REDIS),
    PUTS_256("new elements of 128 bytes per second", 256, WHATNOT, ETCD, ZOOKEEPER, REDIS),
    READS("linearizable reads per second", 256, WHATNOT, ETCD, ZOOKEEPER, HAZELCAST, REDIS),
    EVENT("µs until a watcher on a follower has an event, p50 (lower is better)", 1, WHATNOT, ETCD, ZOOKEEPER, FLOOR),
    DELIVERIES("deliveries to 1,000 watchers per second", 16, WHATNOT, ETCD, ZOOKEEPER),
    CACHE_HITS("hits per second in a cache with a million entries", 1, WHATNOT, CAFFEINE),
    ONE_CACHE("hits per second in a cache with 100,000 entries", 1, WHATNOT),
    MANY_CACHES("the same in 100 caches with 1,000 entries each", 1, WHATNOT),
    CACHEABLE("hits of a `@Cacheable` method per second, with 1,000 entries", 1, WHATNOT, REDIS, REDISSON, CAFFEINE),
    CACHEABLE_COPY("the same with a copy of a mutable object of 20 fields", 1, WHATNOT),
    MIX_3_1("cache operations per second, 3 instances, 1 % writes", 12, WHATNOT, REDISSON, INFINISPAN),
    MIX_3_10("cache operations per second, 3 instances, 10 % writes", 12, WHATNOT, REDISSON, INFINISPAN),
    MIX_12_1("cache operations per second, 12 instances, 1 % writes", 12, WHATNOT, REDISSON, INFINISPAN),
    MIX_12_10("cache operations per second, 12 instances, 10 % writes", 12, WHATNOT, REDISSON, INFINISPAN),
    LOADS("loads in 10,000 operations, 12 instances, 1 % writes (lower is better)", 12, WHATNOT, REDISSON, INFINISPAN),
    STALE("stale reads per second, 3 instances, 1 % writes, loads of 1 ms", 12, WHATNOT, REDISSON, INFINISPAN),
    READERS_10("µs for an `invalidate` with 10 readers, p50 (lower is better)", 1, WHATNOT),
    READERS_50("µs for an `invalidate` with 50 readers, p50 (lower is better)", 1, WHATNOT),
    UPDATE("µs for an `update` with 10 readers, p50 (lower is better)", 1, WHATNOT),
    LOCK_TIME("µs for a plain lock and release, p50 (lower is better)", 1, WHATNOT);

    final String title;
    final int workers;

    @SuppressWarnings("ImmutableEnumChecker")
    final List<Contender> contenders;

    /** A row of all systems that have locks. */
    Row(String title, int workers) {
        this(title, workers, WHATNOT, ETCD, ZOOKEEPER, HAZELCAST, REDIS, REDISSON);
    }

    Row(String title, int workers, Contender... contenders) {
        this.title = title;
        this.workers = workers;
        this.contenders = Stream.of(contenders)
                .flatMap(each -> each == WHATNOT ? Stream.of(WHATNOT, Contender.RELEASE) : Stream.of(each))
                .toList();
    }

    /** A load before the rounds, for rows with code that no earlier row has run. Without it they measure Java's compiler. */
    Duration warmUp() {
        return Duration.ofSeconds(
                switch (this) {
                    case OWN_PATHS_CACHED, ELASTIC_64 -> 40;
                    case MIX_3_1 -> 30;
                    case UPDATE, THREADS_256, VIRTUAL_256 -> 15;
                    case HAND_OVERS, REFUSALS, CACHEABLE, CACHEABLE_COPY, MIX_12_1, LOADS, READERS_10 -> 6;
                    default -> 0;
                });
    }
}
