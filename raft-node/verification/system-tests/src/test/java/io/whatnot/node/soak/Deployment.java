package io.whatnot.node.soak;

import io.whatnot.node.cluster.NodeProcess;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/** The applications that come and go. Each has a new name. */
final class Deployment implements AutoCloseable {
    interface Starter {
        NodeProcess start(int number) throws IOException;
    }

    private final Starter starter;
    private final Deque<NodeProcess> running = new ArrayDeque<>();
    private int started;

    Deployment(Starter starter) {
        this.starter = starter;
    }

    void add() throws IOException {
        running.add(starter.start(++started));
    }

    /** A new one is ready before an old one stops. */
    void update() throws IOException, InterruptedException {
        for (int left = running.size(); left > 0; left--) {
            add();
            oldest().terminate();
        }
    }

    void crash() throws IOException, InterruptedException {
        oldest().kill();
        add();
    }

    private NodeProcess oldest() {
        NodeProcess oldest = running.remove();
        if (!oldest.isAlive()) {
            throw new IllegalStateException("an application has ended by itself; it printed:\n" + oldest.output());
        }
        return oldest;
    }

    @Override
    public void close() {
        running.forEach(NodeProcess::close);
    }
}
