package io.whatnot.core.wire;

import io.whatnot.core.grpc.GrpcChannel;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses node endpoints: {@code host:port}. The host is a name, an IPv4 address, or an IPv6 address in brackets. Each
 * address has one canonical form, so that endpoints can be compared as text.
 */
public final class Endpoints {
    private static final Pattern ENDPOINT =
            Pattern.compile("(?:\\[([0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*)(%[A-Za-z0-9._]+)?]|([A-Za-z0-9._-]+)):([0-9]{1,5})");

    private static final Pattern IPV6_WITHOUT_BRACKETS =
            Pattern.compile("([0-9A-Fa-f]*:[0-9A-Fa-f:.]*:[0-9A-Fa-f.]*):([0-9]+)");

    private static final int PORT_MAX = 65_535;
    private static final int IPV6_GROUPS = 8;

    private Endpoints() {}

    /** Whether the text is a valid endpoint, canonical or not. */
    public static boolean isOne(String text) {
        return problem(text) == null;
    }

    /** A message that explains why an endpoint is invalid and how to fix it; null if it is valid. */
    public static @Nullable String problem(String text) {
        String why = why(text);
        return why == null ? null : "\"" + text + "\" is not an endpoint: " + why;
    }

    private static @Nullable String why(String text) {
        String example = "write host:port, such as 10.0.0.5:7400 or [2001:db8::5]:7400";
        int scheme = text.indexOf("://");
        if (scheme >= 0) {
            return "leave out \"" + text.substring(0, scheme + 3) + "\"; " + example;
        }
        Matcher bare = IPV6_WITHOUT_BRACKETS.matcher(text);
        if (bare.matches()) {
            return "an IPv6 address needs brackets; write [" + bare.group(1) + "]:" + bare.group(2);
        }
        Matcher matcher = ENDPOINT.matcher(text);
        if (!matcher.matches()) {
            return example;
        }
        int port = Integer.parseInt(matcher.group(4));
        if (port < 1 || port > PORT_MAX) {
            return "a port is a number from 1 to " + PORT_MAX;
        }
        String name = matcher.group(3);
        if (name == null) {
            return ipv6(matcher.group(1)) == null ? "its IPv6 address is not valid; " + example : null;
        }
        // gRPC parses the host as part of a URI, and URIs have stricter rules for names than DNS.
        if (name.contains("_")) {
            return "gRPC does not accept a host name with an underscore; use another name or the IP address";
        }
        try {
            return new URI("//" + text).getHost() == null ? "its host name is not valid; " + example : null;
        } catch (URISyntaxException e) {
            return example;
        }
    }

    /** Parses an IPv6 literal that has no zone. Does no DNS lookup. */
    private static @Nullable InetAddress ipv6(String literal) {
        try {
            return InetAddress.getByName("[" + literal + "]");
        } catch (UnknownHostException e) {
            return null;
        }
    }

    /**
     * The canonical form of an endpoint: IPv6 addresses follow RFC 5952, and IPv4-mapped addresses become IPv4.
     *
     * @throws IllegalArgumentException if the endpoint is invalid; the message says how to fix it
     */
    public static String checked(String text) {
        String problem = problem(text);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        Matcher matcher = ENDPOINT.matcher(text);
        if (!matcher.matches()) {
            throw new AssertionError(text);
        }
        int port = Integer.parseInt(matcher.group(4));
        if (matcher.group(3) != null) {
            return matcher.group(3) + ":" + port;
        }
        InetAddress address = Objects.requireNonNull(ipv6(matcher.group(1)));
        if (address instanceof Inet4Address) {
            return address.getHostAddress() + ":" + port;
        }
        String zone = matcher.group(2) == null ? "" : matcher.group(2);
        return "[" + shortest(address.getAddress()) + zone + "]:" + port;
    }

    /** Formats an IPv6 address in hexadecimal groups. Omits the longest run of zeros (the first one, on a tie). */
    private static String shortest(byte[] address) {
        int zeros = 0;
        int zerosAt = 0;
        for (int i = 0; i < IPV6_GROUPS; i++) {
            int end = i;
            while (end < IPV6_GROUPS && group(address, end) == 0) {
                end++;
            }
            if (end - i > zeros) {
                zeros = end - i;
                zerosAt = i;
            }
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < IPV6_GROUPS; i++) {
            if (zeros > 1 && i == zerosAt) {
                text.append("::");
                i += zeros - 1;
            } else {
                text.append(text.isEmpty() || text.charAt(text.length() - 1) == ':' ? "" : ":")
                        .append(Integer.toHexString(group(address, i)));
            }
        }
        return text.toString();
    }

    private static int group(byte[] address, int index) {
        return (address[2 * index] & 0xff) << 8 | (address[2 * index + 1] & 0xff);
    }

    /** The host of an endpoint, an IPv6 address in its brackets. */
    public static String host(String endpoint) {
        return endpoint.substring(0, endpoint.lastIndexOf(':'));
    }

    /** The port of an endpoint. */
    public static int port(String endpoint) {
        return Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
    }

    /** Whether the endpoint has a loopback address. Resolves the host name. */
    public static boolean isLoopback(String endpoint) {
        try {
            return InetAddress.getByName(host(endpoint)).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** The address to listen on or connect to. Resolves the host name; the result is unresolved if that fails. */
    public static InetSocketAddress address(String endpoint) {
        return new InetSocketAddress(host(endpoint), port(endpoint));
    }

    /**
     * Returns a channel to an endpoint, without connecting.
     *
     * @throws IllegalArgumentException if the endpoint is invalid
     */
    public static GrpcChannel channel(String endpoint, GrpcChannel.Options options) {
        String canonical = checked(endpoint);
        return new GrpcChannel(host(canonical), port(canonical), options);
    }
}
