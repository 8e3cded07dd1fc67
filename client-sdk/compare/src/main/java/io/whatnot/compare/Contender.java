package io.whatnot.compare;

import java.util.Locale;

/** A system in the comparison, and a column of its table. */
enum Contender {
    WHATNOT("Whatnot"),
    ETCD("etcd"),
    ZOOKEEPER("ZooKeeper"),
    HAZELCAST("Hazelcast CP"),
    REDIS("Redis"),
    REDISSON("Redisson"),
    /** A cache in one process, without servers. */
    CAFFEINE("Caffeine");

    final String title;

    Contender(String title) {
        this.title = title;
    }

    /** Its name for {@code --systems}. */
    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Hazelcast's open-source edition keeps its log only in memory. */
    boolean hasLogOnDisk() {
        return this != HAZELCAST && this != CAFFEINE;
    }
}
