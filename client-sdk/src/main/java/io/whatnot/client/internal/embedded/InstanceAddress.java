package io.whatnot.client.internal.embedded;

import io.whatnot.client.Raft;
import io.whatnot.core.wire.Endpoints;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where an instance is reached: {@code host:port}, or {@code host:port/port} if its two ports are not adjacent.
 *
 * @param endpoint for clients
 * @param peerPort for the other instances; 0 for the next port
 */
record InstanceAddress(String endpoint, int peerPort) {
    private static final Pattern TWO_PORTS = Pattern.compile("([^/]+:[0-9]+)/(.*)");

    /** @throws IllegalArgumentException if the text is no address */
    static InstanceAddress parse(String text) {
        Matcher two = TWO_PORTS.matcher(text);
        String endpoint = Endpoints.checked(two.matches() ? two.group(1) : text);
        int next = Endpoints.port(Raft.forNodes(endpoint));
        if (!two.matches()) {
            return new InstanceAddress(endpoint, 0);
        }
        String second = Endpoints.host(endpoint) + ":" + two.group(2);
        if (!Endpoints.isOne(second) || Endpoints.checked(second).equals(endpoint)) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" needs a second, different port after its slash, as in 10.0.0.5:31005/31877");
        }
        return new InstanceAddress(endpoint, Endpoints.port(second) == next ? 0 : Endpoints.port(second));
    }
}
