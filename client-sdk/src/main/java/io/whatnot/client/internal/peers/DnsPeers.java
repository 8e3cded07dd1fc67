package io.whatnot.client.internal.peers;

import io.whatnot.client.Peers;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.wire.Endpoints;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The instances are the addresses of one name. */
public final class DnsPeers implements Peers.Dns {
    private static final Duration TRUST_MIN = Duration.ofSeconds(1);
    private static final Duration TRUST_MAX = Duration.ofDays(1);

    /** The JDK has one exception for all failures. These are the words of glibc, musl, macOS, Windows and its hosts file. */
    private static final Pattern NO_ADDRESS =
            Pattern.compile("not known|No address|does not resolve|no usable address|No such host|in hosts file");

    private final String name;
    private final int port;
    private final Network network;
    private final @Nullable Duration trustedAfter;

    private DnsPeers(String name, int port, Network network, @Nullable Duration trustedAfter) {
        this.name = name;
        this.port = port;
        this.network = network;
        this.trustedAfter = trustedAfter;
    }

    /** See {@link Peers#dns}. */
    public static Peers.Dns of(String nameAndPort) {
        return of(nameAndPort, new SystemNetwork());
    }

    static Peers.Dns of(String nameAndPort, Network network) {
        String endpoint = Endpoints.checked(Objects.requireNonNull(nameAndPort, "nameAndPort must not be null")
                .strip());
        return new DnsPeers(
                Endpoints.host(endpoint).toLowerCase(Locale.ROOT),
                Instances.checkedPort(Endpoints.port(endpoint)),
                network,
                null);
    }

    @Override
    public Peers.Dns trustAfter(Duration time) {
        Objects.requireNonNull(time, "time must not be null");
        if (time.compareTo(TRUST_MIN) < 0 || time.compareTo(TRUST_MAX) > 0) {
            throw new IllegalArgumentException(
                    "trustAfter is " + ReadableDuration.of(time)
                            + ", but must be from 1 second to 1 day. Choose a time that is longer than DNS takes to list a new instance");
        }
        // The last answer that leaves an instance out may be as old as the cache allows.
        return new DnsPeers(name, port, network, time.plus(network.cacheTime()));
    }

    @Override
    public Duration listAge() {
        try {
            return network.cacheTime();
        } catch (IllegalStateException cachesForEver) {
            return ChronoUnit.FOREVER.getDuration();
        }
    }

    @Override
    public Optional<Duration> trustedAfter() {
        return Optional.ofNullable(trustedAfter);
    }

    @Override
    public String service() {
        return "the addresses of " + name.replaceFirst("\\.$", "") + ":" + port;
    }

    @Override
    public List<String> endpoints() throws IOException {
        return addresses().stream()
                .map(address -> Instances.endpoint(address.getHostAddress(), port))
                .sorted()
                .toList();
    }

    @Override
    public String ownEndpoint() throws IOException {
        List<InetAddress> own = network.ownAddresses();
        List<InetAddress> listed;
        try {
            listed = addresses();
        } catch (UnknownHostException e) {
            // A platform often lists its first instance only some seconds after the start.
            return theOnly(
                    own.stream()
                            .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                            .toList(),
                    e.getMessage() + ". This machine has");
        }
        List<InetAddress> ownListed = listed.stream().filter(own::contains).toList();
        if (!ownListed.isEmpty()) {
            return theOnly(ownListed, "On this machine, " + name + " has");
        }
        return theOnly(
                listed.stream()
                        .flatMap(address -> network.sourceFor(address).stream())
                        .distinct()
                        .toList(),
                name + " does not list this machine. To reach the listed ones, it has");
    }

    /** The endpoint of the only IPv4 address, or else of the only IPv6 address. */
    private String theOnly(List<InetAddress> candidates, String whoHas) throws IOException {
        List<InetAddress> ipv4 = ipv4(candidates);
        List<String> endpoints = (ipv4.isEmpty() ? candidates : ipv4)
                .stream()
                        .map(address -> Instances.endpoint(address.getHostAddress(), port))
                        .toList();
        if (endpoints.size() != 1) {
            throw new UnknownAddressException(
                    "Can't find the address of this instance. " + whoHas
                            + (endpoints.isEmpty()
                                    ? " no address"
                                    : " several addresses: " + String.join(", ", endpoints))
                            + ". Set WHATNOT_ADDRESS to the host:port at which the other instances reach this one",
                    null);
        }
        return endpoints.get(0);
    }

    /** Never empty and never cut short: with {@code trustAfter}, an instance that is left out counts as ended. */
    private List<InetAddress> addresses() throws IOException {
        List<InetAddress> all;
        try {
            all = network.resolve(name).stream().distinct().toList();
        } catch (UnknownHostException e) {
            throw explained(e);
        }
        List<InetAddress> addresses = isDualStack(all) ? ipv4(all) : all;
        if (addresses.size() > Instances.COUNT_MAX) {
            throw new IOException(name + " has " + addresses.size() + " addresses, but the limit is "
                    + Instances.COUNT_MAX + ". Use a name that lists only the instances of this service");
        }
        return addresses;
    }

    /** Whether the name lists each instance twice. An instance listens only on its IPv4 address then. */
    private boolean isDualStack(List<InetAddress> listed) throws IOException {
        if (2 * ipv4(listed).size() != listed.size()) {
            return false;
        }
        List<InetAddress> ownListed =
                network.ownAddresses().stream().filter(listed::contains).toList();
        return ownListed.size() == 2 && ipv4(ownListed).size() == 1;
    }

    private static List<InetAddress> ipv4(List<InetAddress> addresses) {
        return addresses.stream().filter(Inet4Address.class::isInstance).toList();
    }

    private UnknownHostException explained(UnknownHostException failure) {
        String reason = Objects.requireNonNullElse(failure.getMessage(), name);
        String checkName = "the name is right, and that it lists instances that are not ready"
                + " (in Kubernetes: a headless Service with publishNotReadyAddresses). " + Instances.ON_A_LAPTOP;
        String message;
        if (reason.equals(name)) { // the JVM caches a failure without its reason
            message = name + " did not resolve at the last lookup. Check that DNS answers, that " + checkName;
        } else if (NO_ADDRESS.matcher(reason).find()) {
            message = "DNS has no address for " + name + " (" + reason + "). Check that " + checkName;
        } else {
            message = "The lookup of " + name + " failed (" + reason
                    + "). Check that this machine reaches its DNS server";
        }
        UnknownHostException explained = new UnknownHostException(message);
        explained.initCause(failure);
        return explained;
    }

    @Override
    public String toString() {
        return service();
    }
}
