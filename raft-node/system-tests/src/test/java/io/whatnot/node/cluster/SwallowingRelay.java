package io.whatnot.node.cluster;

import io.whatnot.core.wire.Endpoints;
import java.io.Closeable;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** A NAT that can forget its connections: it then swallows their bytes, and notifies neither side. */
final class SwallowingRelay implements AutoCloseable {
    private final Map<String, String> targets = new ConcurrentHashMap<>();
    private final Map<String, ServerSocket> servers = new ConcurrentHashMap<>();
    private final Queue<Closeable> sockets = new ConcurrentLinkedQueue<>();
    /** The endpoint at which each connection was accepted. */
    private final Map<Socket, String> fronts = new ConcurrentHashMap<>();

    private final AtomicInteger accepted = new AtomicInteger();
    private final AtomicInteger open = new AtomicInteger();
    private volatile int forgottenUpTo;

    private interface Work {
        void run() throws IOException;
    }

    /** Listens at {@code endpoint}, and passes each connection to {@code target}. */
    void forward(String endpoint, String target) throws IOException {
        targets.put(endpoint, target);
        ServerSocket server = new ServerSocket();
        sockets.add(server);
        servers.put(endpoint, server);
        server.bind(Endpoints.address(endpoint));
        inThread(() -> {
            while (!server.isClosed()) {
                Socket front = server.accept();
                fronts.put(front, endpoint);
                int number = accepted.incrementAndGet();
                inThread(() -> serve(front, target, number));
            }
        });
    }

    String target(String endpoint) {
        return Objects.requireNonNull(targets.get(endpoint));
    }

    /** Forgets all present connections. Later ones work. */
    void forget() {
        forgottenUpTo = accepted.get();
    }

    /** Forgets all present and all later connections, like a machine that has vanished. */
    void vanish() {
        forgottenUpTo = Integer.MAX_VALUE;
    }

    /** Closes the present connections to an endpoint, like a proxy that restarts. Later ones work. */
    void reset(String endpoint) throws IOException {
        for (Map.Entry<Socket, String> front : fronts.entrySet()) {
            if (front.getValue().equals(endpoint)) {
                front.getKey().close();
            }
        }
    }

    /** Closes the present connections to an endpoint, and refuses later ones. */
    void refuse(String endpoint) throws IOException {
        Objects.requireNonNull(servers.get(endpoint)).close();
        reset(endpoint);
    }

    /** The number of connections so far. */
    int accepted() {
        return accepted.get();
    }

    /** The number of connections that the connecting side has not closed. */
    int open() {
        return open.get();
    }

    private void serve(Socket front, String target, int number) throws IOException {
        open.incrementAndGet();
        Socket back = new Socket();
        sockets.add(front);
        sockets.add(back);
        try (front) {
            back.connect(Endpoints.address(target));
            inThread(() -> pass(back, front, number));
            pass(front, back, number);
        } finally {
            open.decrementAndGet();
        }
    }

    private void pass(Socket from, Socket to, int number) throws IOException {
        byte[] bytes = new byte[16 << 10];
        try {
            to.setTcpNoDelay(true);
            for (int count = 0; count >= 0; count = from.getInputStream().read(bytes)) {
                if (number > forgottenUpTo) {
                    to.getOutputStream().write(bytes, 0, count);
                }
            }
        } finally {
            if (number > forgottenUpTo) {
                to.close();
            }
        }
    }

    private static void inThread(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        // one side has closed its socket
                    }
                },
                "test-relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
    }
}
