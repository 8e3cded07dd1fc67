package io.whatnot.client.internal.embedded;

import io.whatnot.client.Peers;
import io.whatnot.client.internal.peers.SelfListedPeers;
import io.whatnot.client.internal.peers.UnknownAddressException;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Adds what an elastic node takes from the environment and the platform. A setting in the code comes first. */
final class ElasticSettings {
    static final String ENDPOINT = "endpoint";
    static final String PEER_PORT = "peerPort";
    static final String SECRET = "tls.secret";

    private static final String INSECURE = "insecure";

    private ElasticSettings() {}

    /**
     * Returns the settings with their defaults.
     *
     * @throws IllegalArgumentException if a variable or the platform's endpoint is invalid
     * @throws UncheckedIOException if the platform does not know this instance's endpoint
     */
    static Map<String, String> complete(Map<String, String> given, Peers peers, Map<String, String> environment) {
        Map<String, String> settings = new LinkedHashMap<>(given);
        if (!given.containsKey("tls.certificate")) {
            secretIn(environment).ifPresent(secret -> settings.putIfAbsent(SECRET, secret));
        }
        String insecure = variable(environment, "WHATNOT_INSECURE");
        if (!insecure.isEmpty() && !given.containsKey(INSECURE)) {
            if (!insecure.matches("(?i)true|false")) {
                throw new IllegalArgumentException(
                        "the variable WHATNOT_INSECURE is \"" + insecure + "\"; write true or false");
            }
            settings.put(INSECURE, insecure.toLowerCase(Locale.ROOT));
        }
        InstanceAddress address = address(given, peers, environment);
        settings.put(ENDPOINT, address.endpoint());
        if (given.containsKey(PEER_PORT)) {
            throw new IllegalArgumentException(
                    "the setting " + PEER_PORT + " is unknown; write the address as host:port/port");
        }
        if (address.peerPort() != 0) {
            if (!(peers instanceof SelfListedPeers)) {
                throw new IllegalArgumentException(
                        "the address " + address.endpoint() + "/" + address.peerPort()
                                + " has two separate ports, but only Peers.jdbc and Peers.directory can tell the other instances the second. Use a port and the next one");
            }
            settings.put(PEER_PORT, Integer.toString(address.peerPort()));
        }
        return settings;
    }

    /** An empty secret is passed on, and refused: it is a mistake, and must not turn TLS off. */
    static Optional<String> secretIn(Map<String, String> environment) {
        return Optional.of(ClusterSecret.VARIABLE)
                .filter(environment::containsKey)
                .map(name -> variable(environment, name));
    }

    /** Whether the user leaves TLS open, in settings that have their defaults. */
    static boolean saysNothingOfTls(Map<String, String> settings) {
        return !settings.containsKey(SECRET)
                && !settings.containsKey("tls.certificate")
                && !settings.getOrDefault(INSECURE, "").strip().equalsIgnoreCase("true");
    }

    /** Whether the platform finds the endpoint, because the user names none. */
    static boolean saysNothingOfAddress(Map<String, String> given, Map<String, String> environment) {
        return !given.containsKey(ENDPOINT)
                && variable(environment, "WHATNOT_ADDRESS").isEmpty();
    }

    private static InstanceAddress address(Map<String, String> given, Peers peers, Map<String, String> environment) {
        String inCode = given.get(ENDPOINT);
        if (inCode != null) {
            return checked(inCode, "the address of this instance");
        }
        String variable = variable(environment, "WHATNOT_ADDRESS");
        if (!variable.isEmpty()) {
            return checked(variable, "the variable WHATNOT_ADDRESS");
        }
        try {
            return checked(
                    String.valueOf(peers.ownEndpoint()), "the address of this instance among " + peers.service());
        } catch (IOException e) {
            String wayOut = e instanceof UnknownAddressException
                    ? ""
                    : ". If only its address is unknown, set the variable WHATNOT_ADDRESS to its host:port";
            throw new UncheckedIOException("this instance can't start: " + e.getMessage() + wayOut, e);
        }
    }

    private static InstanceAddress checked(String endpoint, String origin) {
        InstanceAddress address;
        try {
            address = InstanceAddress.parse(endpoint);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(origin + " is wrong: " + e.getMessage(), e);
        }
        String checked = address.endpoint();
        if (checked.startsWith("0.0.0.0:") || checked.startsWith("[::]:")) {
            throw new IllegalArgumentException(origin + " is wrong: other instances can't connect to \"" + endpoint
                    + "\"; write the address at which they reach this instance");
        }
        return address;
    }

    /** The value without a byte order mark, blanks and quotes around it, which files of variables leave; or empty. */
    private static String variable(Map<String, String> environment, String name) {
        String value = environment.getOrDefault(name, "").replace("\uFEFF", "").strip();
        boolean isQuoted = value.matches("(?s)\".*\"|'.*'");
        return isQuoted ? value.substring(1, value.length() - 1).strip() : value;
    }
}
