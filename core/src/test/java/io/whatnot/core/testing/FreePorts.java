package io.whatnot.core.testing;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports that stay free for a test, also while its node is down and other tests run in other JVMs.
 *
 * <p>A port that the system chooses can go to another server, or to an outgoing connection, as soon as it is closed. So these
 * ports are below the system's range, and below that of {@code scripts/cluster}. A JVM reserves a block of them by listening at
 * the block's first port, and hands out each of the others only once. {@link TestResources} checks that a test class frees them.
 */
public final class FreePorts {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int FIRST = 10_000;
    private static final int BLOCKS = 100;
    private static final int BLOCK_SIZE = 100;

    /** Open until this JVM ends. */
    private static final List<ServerSocket> reservations = new ArrayList<>();

    private static int next;
    private static int end;

    private FreePorts() {}

    /** An endpoint on loopback. */
    public static String endpoint() throws IOException {
        return endpoints(1).get(0);
    }

    /** Endpoints on loopback. */
    public static List<String> endpoints(int count) throws IOException {
        return endpoints(LOOPBACK, count);
    }

    /** Endpoints at an address of this machine. */
    public static List<String> endpoints(String host, int count) throws IOException {
        List<String> endpoints = new ArrayList<>();
        while (endpoints.size() < count) {
            endpoints.add(host + ":" + port(host));
        }
        return endpoints;
    }

    /** Endpoints on loopback after each of which the next port is free too. */
    public static synchronized List<String> pairs(int count) throws IOException {
        List<String> endpoints = new ArrayList<>();
        while (endpoints.size() < count) {
            int port = port(LOOPBACK);
            if (port(LOOPBACK) == port + 1) {
                endpoints.add(LOOPBACK + ":" + port);
            }
        }
        return endpoints;
    }

    /** A port at an address of this machine. */
    public static synchronized int port(String host) throws IOException {
        InetAddress address = InetAddress.getByName(host);
        while (true) {
            if (next == end) {
                reserveBlock();
            }
            try (ServerSocket probe = new ServerSocket(next++, 1, address)) {
                TestResources.handedOut(new InetSocketAddress(address, probe.getLocalPort()));
                return probe.getLocalPort();
            } catch (BindException e) {
                // Another program listens there. If no port works at this address, the system's choice fails too, and
                // says why.
                new ServerSocket(0, 1, address).close();
            }
        }
    }

    private static void reserveBlock() throws IOException {
        // Each JVM begins elsewhere, so that it rarely gets the ports of a JVM that has just ended.
        long start = ProcessHandle.current().pid();
        for (int i = 0; i < BLOCKS; i++) {
            int first = FIRST + (int) ((start + i) % BLOCKS) * BLOCK_SIZE;
            try {
                reservations.add(new ServerSocket(first, 1, InetAddress.getLoopbackAddress()));
                next = first + 1;
                end = first + BLOCK_SIZE;
                return;
            } catch (BindException e) {
                // The block is reserved already.
            }
        }
        throw new IOException("all ports from " + FIRST + " to " + (FIRST + BLOCKS * BLOCK_SIZE - 1)
                + " are reserved by tests; end other runs of the tests on this machine");
    }
}
