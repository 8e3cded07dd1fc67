package io.whatnot.compare;

import java.util.Locale;

/** A system in the comparison, and a column of its table. */
public enum Contender {
    WHATNOT("Whatnot"),
    /** Three elastic instances with Java's default flags. They have rows of their own, in Whatnot's column. */
    ELASTIC("Whatnot, elastic"),
    /** The nodes and the SDK of the latest release. Only {@code --systems} chooses it. */
    RELEASE("the last release"),
    /** Elastic instances of the latest release, in its column. Only {@code --systems} chooses them. */
    ELASTIC_RELEASE("the last release, elastic"),
    ETCD("etcd"),
    ZOOKEEPER("ZooKeeper"),
    HAZELCAST("Hazelcast CP"),
    REDIS("Redis"),
    REDISSON("Redisson"),
    ADVISORY("PostgreSQL, advisory"),
    /** A table of locks in PostgreSQL. */
    TABLE("PostgreSQL, a table"),
    /** Embedded caches in one process, without servers. */
    INFINISPAN("Infinispan"),
    /** Four processes that only pass bytes; see {@link FloorNode}. */
    FLOOR("the floor"),
    /** A cache in one process, without servers. */
    CAFFEINE("Caffeine");

    final String title;

    Contender(String title) {
        this.title = title;
    }

    /** Its name for {@code --systems}. */
    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean isWhatnot() {
        return this == WHATNOT || this == RELEASE;
    }

    boolean isElastic() {
        return this == ELASTIC || this == ELASTIC_RELEASE;
    }

    boolean isRelease() {
        return column() == RELEASE;
    }

    Contender column() {
        return switch (this) {
            case ELASTIC -> WHATNOT;
            case ELASTIC_RELEASE -> RELEASE;
            default -> this;
        };
    }

    /** Hazelcast's open-source edition keeps its log only in memory. */
    boolean hasLogOnDisk() {
        return this != HAZELCAST
                && this != CAFFEINE
                && !isElastic()
                && this != FLOOR
                && this != INFINISPAN
                && this != ADVISORY
                && this != TABLE;
    }
}
