package io.whatnot.node.soak;

import io.whatnot.node.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;

/** The processes of a run, and what happens to them. Each method returns when the service is whole again. */
interface Life extends AutoCloseable {
    /** Starts all processes, and returns the probes of those that never restart. */
    List<Probe> begin() throws IOException, InterruptedException;

    /** Stops and replaces each of the other processes, one after the other. */
    void update() throws IOException, InterruptedException;

    /** Kills one of the other processes, and replaces it. */
    void crash() throws IOException, InterruptedException;

    /** The member of the cluster that never restarts. */
    NodeProcess steadyMember();

    @Override
    void close();
}
