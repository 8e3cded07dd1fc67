package io.whatnot.samples.demo;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Finds endpoints on loopback at which nobody listens, nor at the port after each. */
final class FreeEndpoints {
    /** Below the ports that systems give to outgoing connections, which could take one before an instance starts. */
    private static final int PORT_MIN = 20_000;

    private static final int PORT_MAX = 30_000;

    private FreeEndpoints() {}

    static List<String> find(int count) throws IOException {
        List<String> endpoints = new ArrayList<>();
        for (int port = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX); endpoints.size() < count; port += 2) {
            if (isFree(port) && isFree(port + 1)) {
                endpoints.add("127.0.0.1:" + port);
            }
        }
        return endpoints;
    }

    private static boolean isFree(int port) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (BindException e) {
            return false;
        }
    }
}
