package io.whatnot.client.internal.peers;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The names, addresses and routes that this machine knows. */
interface Network {
    /** The addresses of a name; at least one. */
    List<InetAddress> resolve(String name) throws UnknownHostException;

    /**
     * How long {@link #resolve} may repeat an answer.
     *
     * @throws IllegalStateException if there is no limit
     */
    Duration cacheTime();

    /** The addresses of the interfaces that are up. */
    List<InetAddress> ownAddresses() throws IOException;

    /** The own address from which packets go to the target; empty if there is no route. Sends nothing. */
    Optional<InetAddress> sourceFor(InetAddress target);
}
