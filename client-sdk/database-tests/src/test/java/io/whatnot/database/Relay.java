package io.whatnot.database;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;

/** The way from one instance to the cluster. While it is cut, no byte passes and no connection ends, as in a partition. */
final class Relay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private volatile CompletableFuture<Void> healed = CompletableFuture.completedFuture(null);

    @FunctionalInterface
    private interface Work {
        void run() throws IOException;
    }

    Relay(int port) throws IOException {
        inThread(() -> {
            while (!listener.isClosed()) {
                Socket near = listener.accept();
                Socket far = new Socket(InetAddress.getLoopbackAddress(), port);
                inThread(() -> copy(near, far));
                inThread(() -> copy(far, near));
            }
        });
    }

    private void copy(Socket from, Socket to) throws IOException {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] bytes = new byte[8_192];
            for (int count = 0; count >= 0; count = from.getInputStream().read(bytes)) {
                healed.join();
                to.getOutputStream().write(bytes, 0, count);
            }
        }
    }

    private static void inThread(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException closed) {
                // The process or the relay has ended.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    String endpoint() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    void cut() {
        if (healed.isDone()) {
            healed = new CompletableFuture<>();
        }
    }

    void heal() {
        healed.complete(null);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        heal();
    }
}
