package io.whatnot.client.internal.peers;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A network of made-up addresses, to which nothing is sent. */
final class FakeNetwork implements Network {
    List<InetAddress> listed = List.of();
    List<InetAddress> own = List.of();
    List<InetAddress> sources = List.of();
    String failure = "Unable to resolve host shop.test in hosts file hosts";

    static List<InetAddress> addresses(String... literals) throws UnknownHostException {
        List<InetAddress> addresses = new ArrayList<>();
        for (String literal : literals) {
            addresses.addAll(List.of(InetAddress.getAllByName(literal)));
        }
        return addresses;
    }

    @Override
    public List<InetAddress> resolve(String name) throws UnknownHostException {
        if (listed.isEmpty()) {
            throw new UnknownHostException(failure);
        }
        return listed;
    }

    @Override
    public Duration cacheTime() {
        return Duration.ofSeconds(7);
    }

    @Override
    public List<InetAddress> ownAddresses() {
        return own;
    }

    @Override
    public Optional<InetAddress> sourceFor(InetAddress target) {
        return sources.stream().findFirst();
    }
}
