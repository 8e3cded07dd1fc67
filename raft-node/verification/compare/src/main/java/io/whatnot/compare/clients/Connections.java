package io.whatnot.compare.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** What the clients of one workload have opened. Closing it leaves no session that could slow down the next workload. */
public final class Connections {
    private final Queue<AutoCloseable> open = new ConcurrentLinkedQueue<>();

    public <T extends AutoCloseable> T add(T connection) {
        open.add(connection);
        return connection;
    }

    /** Closes all at the same time, because a client of ZooKeeper needs 100 ms, and there can be a thousand. */
    public void close() throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (AutoCloseable connection : open) {
            threads.add(new Thread(() -> close(connection)));
        }
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private static void close(AutoCloseable connection) {
        try {
            connection.close();
        } catch (Exception e) {
            System.err.println("A client could not be closed: " + e);
        }
    }
}
