package io.whatnot.client;

import io.whatnot.client.internal.peers.DnsPeers;
import io.whatnot.core.platform.Platform;
import java.time.Duration;

/**
 * How the instances of a service find each other. Implement it for a platform that is not built in. The built-in ones are
 * immutable: each option returns a new value. They accept at most 1,000 instances.
 */
public interface Peers extends Platform {
    /**
     * The instances are the addresses of one DNS name. It must list all instances that run, also those that are not ready.
     * DNS can't prove that an instance has ended. So an operator founds the cluster, and lets it go on after the loss of a
     * majority, unless you set {@link Dns#trustAfter}. Run at least three instances.
     *
     * <p>An instance's own address is the one in the list that belongs to its machine, or else the one that routes to the
     * list. If the name has no address yet, it is the machine's only address. {@code WHATNOT_ADDRESS} overrides it.
     *
     * @param nameAndPort such as {@code shop.internal:7400}. Each instance listens on this port and the next
     * @throws IllegalArgumentException if this is not a host name and a port
     */
    static Dns dns(String nameAndPort) {
        return DnsPeers.of(nameAndPort);
    }

    /** The instances behind a DNS name. */
    interface Dns extends Peers {
        /**
         * Counts an instance as ended when the name has not listed it for this time. The cluster then needs no operator.
         * <b>If DNS leaves out a running instance for so long, there can be two clusters.</b>
         *
         * <p>The time must be longer than DNS takes to list a new instance, including the ttl of its records. The time for
         * which this JVM caches addresses is added: 30 s, unless {@code networkaddress.cache.ttl} is set. Set that security
         * property before the JVM's first lookup; the JVM ignores a later change.
         *
         * @param time from 1 second to 1 day
         * @throws IllegalStateException if this JVM caches addresses for ever
         */
        Dns trustAfter(Duration time);
    }
}
