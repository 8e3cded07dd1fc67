package io.whatnot.client.internal.peers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The network as the JDK sees it. */
final class SystemNetwork implements Network {
    private static final int CACHE_SECONDS_DEFAULT = 30;
    private static final int ANY_PORT = 9;

    @Override
    public List<InetAddress> resolve(String name) throws UnknownHostException {
        return List.of(InetAddress.getAllByName(name));
    }

    @Override
    public Duration cacheTime() {
        return cacheTime(Security::getProperty, System::getProperty);
    }

    /** The JDK has no API for its cache, so this reads the same properties. A stale answer may follow a fresh one. */
    static Duration cacheTime(Function<String, @Nullable String> security, Function<String, @Nullable String> system) {
        int fresh = number(security.apply("networkaddress.cache.ttl"), Integer::valueOf)
                .or(() -> number(system.apply("sun.net.inetaddr.ttl"), Integer::decode))
                .orElse(CACHE_SECONDS_DEFAULT);
        if (fresh < 0) {
            throw new IllegalStateException(
                    "trustAfter needs current answers from DNS, but this JVM caches addresses for"
                            + " ever. Set the security property networkaddress.cache.ttl to a few seconds");
        }
        int stale = number(security.apply("networkaddress.cache.stale.ttl"), Integer::valueOf)
                .or(() -> number(system.apply("sun.net.inetaddr.stale.ttl"), Integer::decode))
                .orElse(0);
        return Duration.ofSeconds(fresh).plusSeconds(fresh == 0 ? 0 : Math.max(0, stale));
    }

    private static Optional<Integer> number(@Nullable String text, Function<String, Integer> parser) {
        try {
            return Optional.ofNullable(text).map(parser);
        } catch (NumberFormatException e) {
            return Optional.empty(); // the JDK ignores it, too
        }
    }

    @Override
    public List<InetAddress> ownAddresses() throws IOException {
        List<InetAddress> addresses = new ArrayList<>();
        for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            if (each.isUp()) {
                addresses.addAll(Collections.list(each.getInetAddresses()));
            }
        }
        return addresses;
    }

    @Override
    public Optional<InetAddress> sourceFor(InetAddress target) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(target, ANY_PORT)); // only chooses the route
            return Optional.of(socket.getLocalAddress()).filter(source -> !source.isAnyLocalAddress());
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }
}
