package io.whatnot.node.faults;

import io.whatnot.node.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.core.ConditionTimeoutException;

/** The process of an instance, from its start to its end. Several faults may hit it at once. */
final class FaultyInstance {
    private final String name;
    private final String address;
    private final NodeProcess process;
    private final AtomicBoolean doomed = new AtomicBoolean();
    private volatile boolean ready;
    private volatile boolean killed;

    FaultyInstance(String name, String address, NodeProcess process) {
        this.name = name;
        this.address = address;
        this.process = process;
    }

    String address() {
        return address;
    }

    NodeProcess process() {
        return process;
    }

    /** Reserves it for a fault that ends it. Returns false if another fault has. */
    boolean doom() {
        return doomed.compareAndSet(false, true);
    }

    boolean isDoomed() {
        return doomed.get();
    }

    void kill() {
        killed = true;
        process.close();
    }

    boolean wasKilled() {
        return killed;
    }

    boolean hasPrinted(String words) {
        return process.output().contains(words);
    }

    /** Whether its own manager has had an answer from the cluster. */
    boolean isReady() {
        return ready;
    }

    void becameReady() {
        ready = true;
    }

    /** Sends SIGSTOP or SIGCONT, unless another fault has ended the process. */
    void setPaused(boolean paused) throws InterruptedException {
        try {
            if (!process.isAlive()) {
                return;
            }
            if (paused) {
                process.pause();
            } else {
                process.resume();
            }
        } catch (IOException | AssertionError | ConditionTimeoutException e) {
            if (!isDoomed()) {
                throw new IllegalStateException(name + " takes no signal", e);
            }
        }
    }

    String lastWords() {
        List<String> lines = process.output().lines().toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - 15), lines.size()));
    }

    @Override
    public String toString() {
        return name;
    }
}
