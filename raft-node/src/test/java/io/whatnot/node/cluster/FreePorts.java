package io.whatnot.node.cluster;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Ports that nobody listens at, chosen by the system. */
final class FreePorts {
    private FreePorts() {}

    static List<String> endpoints(int count) throws IOException {
        return endpoints("127.0.0.1", count);
    }

    /** Endpoints at an address of this machine. */
    static List<String> endpoints(String host, int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        List<String> endpoints = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(host));
                sockets.add(socket);
                endpoints.add(host + ":" + socket.getLocalPort());
            }
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
        return endpoints;
    }

    /** Endpoints after each of which the next port is free too. */
    static List<String> pairs(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        List<String> endpoints = new ArrayList<>();
        InetAddress host = InetAddress.getLoopbackAddress();
        try {
            while (endpoints.size() < count) {
                ServerSocket socket = new ServerSocket(0, 1, host);
                sockets.add(socket);
                try {
                    sockets.add(new ServerSocket(socket.getLocalPort() + 1, 1, host));
                    endpoints.add("127.0.0.1:" + socket.getLocalPort());
                } catch (BindException | IllegalArgumentException e) {
                    // Somebody has the next one, or there is none: another pair.
                }
            }
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
        return endpoints;
    }
}
