package io.whatnot.cli.locks;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.cli.io.Decoded;
import io.whatnot.cli.io.Seconds;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ReadableDuration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A command that runs another while something is held. Its own options end where the other command begins. */
abstract class HoldingCommand extends ConnectedCommand {
    private static final Duration SILENCE = Duration.ofSeconds(10);
    private static final Duration GRACE_MAX = Duration.ofSeconds(2_000);
    private static final int TERMINATED = 143;

    String path = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The command to run, with its options. You can write -- before it.")
    private List<String> command = List.of();

    @Option(
            names = "--wait",
            converter = Seconds.class,
            paramLabel = "DURATION",
            description = "The maximum time to wait; default: 1d.")
    private Optional<Duration> waitAtMost = Optional.empty();

    @Option(names = "--label", defaultValue = "", description = "A text that others see in the queue.")
    String label = "";

    @Option(
            names = "--grace",
            converter = Seconds.class,
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "The time between SIGTERM and SIGKILL; default: ${DEFAULT-VALUE}.")
    private Duration grace = Duration.ZERO;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "PATH")
    final void path(String value) {
        path = value;
        // The next word that is no option begins the command to run: everything after it belongs to that.
        spec.parser().stopAtPositional(true);
    }

    /**
     * Asks for what is to be held, and waits.
     *
     * @param atMost how long, if that is bounded
     */
    abstract LeaseContext acquire(Namespace namespace, Optional<Duration> atMost) throws InterruptedException;

    /** What is held, in words. */
    abstract String what(LeaseContext held);

    @Override
    public Integer call() throws Exception {
        if (grace.compareTo(GRACE_MAX) > 0) {
            throw new IllegalArgumentException("--grace is " + ReadableDuration.of(grace) + ", but must be from 0 to "
                    + GRACE_MAX.toSeconds() + " s");
        }
        Decoded.requirePassable(command, Decoded.locale());
        CommandUnderLease run = new CommandUnderLease(command, grace, err());
        // Heartbeats come at each third of the ttl, so two thirds are sure: the grace, and some time without an answer.
        NamespaceManager manager =
                connection().open(SILENCE.plus(grace.multipliedBy(3).dividedBy(2)));
        // The command ends first. Then the session does, and with it the lease or the place in the queue.
        try (EndOnce end = new EndOnce(() -> {
            try {
                run.stop();
            } finally {
                manager.close();
            }
        })) {
            try {
                manager.namespaces(); // if the cluster can't be reached, say so instead of waiting for the lock
                LeaseContext held = acquire(connection().namespace(manager), waitAtMost);
                return run.run(held, what(held));
            } catch (LockTimeoutException e) {
                err().println(e.getMessage());
                return CommandUnderLease.NOT_GRANTED;
            } catch (WhatnotException e) {
                if (end.isDone()) {
                    return TERMINATED; // a signal came, and the client was closed
                }
                throw e;
            }
        }
    }
}
