package io.whatnot.cli.locks;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.Namespace;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a program while a lock is held, and ends it before another client can have the lock. */
@Command(
        name = "lock",
        mixinStandardHelpOptions = true,
        description = {
            "Runs a command while holding a lock. $WHATNOT_TOKEN has the fencing token.",
            "Put the options of this command before COMMAND. Everything after it belongs to the command.",
            "If the cluster does not answer, the command and all processes that it started get"
                    + " SIGTERM, and after --grace SIGKILL, before another client can get the lock. If an"
                    + " operator revokes the lock, they get SIGKILL at once.",
            "Exit codes: that of the command; 127 if the command can't be started; 75 if the lock was"
                    + " not granted in time; 76 if the lock was lost."
        })
public final class LockCommand extends HoldingCommand {
    @Option(names = "--prefix", description = "Also lock everything below PATH.")
    private boolean prefix;

    @Option(names = "--shared", description = "Share the lock with other clients that use --shared.")
    private boolean shared;

    @Override
    LeaseContext acquire(Namespace namespace, Optional<Duration> atMost) throws InterruptedException {
        LeaseRequest request = namespace.lease(path).label(label);
        request = prefix ? request.prefix() : request;
        request = shared ? request.shared() : request;
        request = atMost.map(request::waitTimeout).orElse(request);
        return request.onQueued(position -> err().println("waiting, number " + position.position() + " behind "
                        + position.blockedBy().stream()
                                .map(blocker -> blocker.id() + " of " + blocker.holder())
                                .distinct()
                                .toList()))
                .acquire();
    }

    @Override
    String what(LeaseContext held) {
        return "the lock on " + path;
    }
}
