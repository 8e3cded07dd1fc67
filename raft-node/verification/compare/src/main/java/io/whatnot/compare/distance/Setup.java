package io.whatnot.compare.distance;

import io.whatnot.compare.Contender;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A column: a system, and where its caller is. */
enum Setup {
    FOLLOWER("Whatnot, a follower of 3", 3, null),
    LEADER("the leader of 3", 3, null),
    FIVE("a follower of 5", 5, null),
    RELEASE("the last release, a follower of 3", 3, null),
    HAZELCAST("Hazelcast CP, a follower of 3", 3, null),
    INFINISPAN("Infinispan, one of 3", 3, null),
    SERVERS("Whatnot", 2, Contender.WHATNOT),
    ETCD("etcd", 2, Contender.ETCD),
    ZOOKEEPER("ZooKeeper", 2, Contender.ZOOKEEPER),
    HAZELCAST_SERVERS("Hazelcast CP", 2, Contender.HAZELCAST),
    REDISSON("Redisson, one server", 2, Contender.REDISSON);

    final String title;

    /** The instances, or the clients of the servers. */
    final int processes;

    /** Null if the system runs inside the instances. */
    final @Nullable Contender servers;

    Setup(String title, int processes, @Nullable Contender servers) {
        this.title = title;
        this.processes = processes;
        this.servers = servers;
    }

    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
