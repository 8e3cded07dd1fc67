package io.whatnot.client.internal.peers;

import io.whatnot.core.wire.Endpoints;

/** The rules for lists of instances, on all built-in platforms. */
final class Instances {
    static final String ON_A_LAPTOP =
            "On a laptop or in a test, use NamespaceManager.local(), or in Spring Boot whatnot.endpoints=local";

    static final int COUNT_MAX = 1_000;

    /** A table also has the record, and the keys of operators. */
    static final int ROWS_MAX = COUNT_MAX + 100;

    private static final int PORT_MAX = 65_534;

    private Instances() {}

    static int checkedPort(int port) {
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("the port is " + port + ", but must be from 1 to " + PORT_MAX
                    + ": an instance listens on this port and the next");
        }
        return port;
    }

    /** The canonical endpoint of an IP address. It has no IPv6 zone, because a zone is valid only on one machine. */
    static String endpoint(String address, int port) {
        String host = address.replaceFirst("%.*", "");
        return Endpoints.checked((host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    }
}
