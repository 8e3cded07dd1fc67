package io.whatnot.node.faults.elastic;

import io.whatnot.node.cluster.NodeProcess;
import java.io.IOException;
import java.util.ArrayList;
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
    private volatile boolean paused;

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

    boolean isPaused() {
        return paused;
    }

    /** Sends SIGSTOP or SIGCONT, unless another fault has ended the process. */
    void setPaused(boolean paused) throws InterruptedException {
        this.paused = paused;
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

    /** Signals all at the same moment. Some may have ended. */
    static void signal(List<FaultyInstance> instances, String signal) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("kill", "-" + signal));
        instances.stream()
                .filter(instance -> instance.process.isAlive())
                .forEach(instance -> command.add(Long.toString(instance.process.pid())));
        try {
            new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new IllegalStateException("kill can't be run", e);
        }
    }

    /** Writes a line to its input, unless another fault has ended the process. */
    void tell(String line) {
        try {
            process.tell(line);
        } catch (IOException e) {
            if (!isDoomed()) {
                throw new IllegalStateException(name + " takes no input", e);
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
