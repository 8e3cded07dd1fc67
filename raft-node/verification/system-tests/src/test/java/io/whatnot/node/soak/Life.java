package io.whatnot.node.soak;

import io.whatnot.node.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The processes of a run, and what happens to them. Each method returns when the service is whole again. */
interface Life extends AutoCloseable {
    /** Long enough to lose the lead and an elastic instance's vote, and too short to lose the session. */
    long PAUSE_MILLIS = 5_000;

    /** Starts all processes, and returns the probes of those that never restart. */
    List<Probe> begin() throws IOException, InterruptedException;

    /** Stops and replaces each of the other processes, one after the other. */
    void update() throws IOException, InterruptedException;

    /** Kills one of the other processes, and replaces it. */
    void crash() throws IOException, InterruptedException;

    /** Pauses the members that never restart, so that they don't lead for ever. */
    void pause() throws IOException, InterruptedException;

    static void pause(NodeProcess process, long millis) throws IOException, InterruptedException {
        process.pause();
        TimeUnit.MILLISECONDS.sleep(millis);
        process.resume();
    }

    @Override
    void close();
}
