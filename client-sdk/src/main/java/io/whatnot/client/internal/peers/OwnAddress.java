package io.whatnot.client.internal.peers;

import io.whatnot.core.wire.Endpoints;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Chooses an endpoint for an instance whose platform gives it none. */
final class OwnAddress {
    private static final int PORT_MIN = 7400;
    private static final int PORT_MAX = 7599;

    private OwnAddress() {}

    /** @throws IllegalArgumentException if the user's text is no host */
    static String checkedHost(String name) {
        String stripped = Objects.requireNonNull(name, "host must not be null").strip();
        String bracketed = stripped.contains(":") && !stripped.startsWith("[") ? "[" + stripped + "]" : stripped;
        if (!Endpoints.isOne(bracketed + ":1")) {
            throw new IllegalArgumentException("the host is \"" + name + "\". Write a name or an IP address without a"
                    + " port, such as 127.0.0.1. To choose the port too, set WHATNOT_ADDRESS to host:port");
        }
        return Endpoints.host(Endpoints.checked(bracketed + ":1"));
    }

    /** The address of the default route. Without one it is any address that other machines may reach, or else loopback. */
    static String host(Network network) throws IOException {
        // These are reserved for examples, so only a default route leads to them.
        Stream<InetAddress> routed = Stream.of(
                        InetAddress.getByName("203.0.113.1"), InetAddress.getByName("2001:db8::1"))
                .flatMap(target -> network.sourceFor(target).stream());
        Stream<InetAddress> others =
                network.ownAddresses().stream().sorted(Comparator.comparing(each -> !(each instanceof Inet4Address)));
        return Stream.concat(routed, others)
                .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
                .findFirst()
                .orElse(InetAddress.getLoopbackAddress())
                .getHostAddress()
                .replaceFirst("%.*", ""); // the name of its interface means nothing on another machine
    }

    /** After the first pair of ports the order is random, so that instances that start together rarely meet twice. */
    static String withFreePorts(String host) throws IOException {
        List<String> endpoints = new ArrayList<>();
        for (int port = PORT_MIN; port < PORT_MAX; port += 2) {
            endpoints.add(Instances.endpoint(host.replaceAll("[\\[\\]]", ""), port));
        }
        Collections.shuffle(endpoints.subList(1, endpoints.size()));
        InetAddress address = InetAddress.getByName(host);
        if (address.isAnyLocalAddress() || address.isMulticastAddress()) {
            throw new UnknownAddressException(
                    "other instances can't connect to " + host + ". Name one address of this machine", null);
        }
        try {
            bind(address, 0);
        } catch (IOException e) {
            throw new UnknownAddressException(
                    "it can't listen at " + host + " (" + e.getMessage() + "). Name a host of this machine", e);
        }
        return endpoints.stream()
                .filter(OwnAddress::isFree)
                .findFirst()
                .orElseThrow(() -> new UnknownAddressException(
                        "no two ports from " + PORT_MIN + " to " + PORT_MAX + " are free at " + host
                                + ". Set the variable WHATNOT_ADDRESS to host:port, where the port and the next are free",
                        null));
    }

    /** Whether {@link #takenPorts} finds the instances that are set up like this one. Those with addresses of their own may be anywhere. */
    static boolean isUsualOnLoopback(String endpoint) {
        int port = Endpoints.port(endpoint);
        return endpoint.matches("(127\\.0\\.0\\.1|localhost|\\[::1]):.*") && port >= PORT_MIN && port < PORT_MAX;
    }

    /** The first of each pair of ports in which an instance may listen. */
    static Set<Integer> takenPorts(String host) {
        return IntStream.iterate(PORT_MIN, port -> port < PORT_MAX, port -> port + 2)
                .filter(port -> !isFree(Instances.endpoint(host.replaceAll("[\\[\\]]", ""), port)))
                .boxed()
                .collect(Collectors.toSet());
    }

    /** Tries the second port first, because a running instance never lets go of that one. */
    private static boolean isFree(String endpoint) {
        try {
            InetAddress address = InetAddress.getByName(Endpoints.host(endpoint));
            bind(address, Endpoints.port(endpoint) + 1);
            bind(address, Endpoints.port(endpoint));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    private static void bind(InetAddress address, int port) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(address, port));
        }
    }
}
