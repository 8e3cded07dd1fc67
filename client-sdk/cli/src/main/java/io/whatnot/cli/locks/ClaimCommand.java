package io.whatnot.cli.locks;

import io.whatnot.client.ClaimRequest;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a program while slots of a semaphore pool are claimed, and ends it before others can have them. */
@Command(
        name = "claim",
        mixinStandardHelpOptions = true,
        description = {
            "Runs a command while holding slots of the semaphore pool that serves PATH."
                    + " $WHATNOT_TOKEN has the claim's fencing token.",
            "Put the options of this command before COMMAND. Everything after it belongs to the command.",
            "If the claim is lost, the command is stopped as with \"whatnot lock\".",
            "Exit codes: that of the command; 127 if the command can't be started; 75 if the slots"
                    + " were not granted in time; 76 if the claim was lost."
        })
public final class ClaimCommand extends HoldingCommand {
    @Option(
            names = "--slots",
            paramLabel = "N",
            defaultValue = "1",
            description = "The number of slots; default: ${DEFAULT-VALUE}.")
    private long slots;

    @Override
    LeaseContext acquire(Namespace namespace, Optional<Duration> atMost) throws InterruptedException {
        ClaimRequest request = namespace.pool(path).claim(slots).label(label);
        request = atMost.map(request::waitTimeout).orElse(request);
        return request.onQueued(position -> err().println("waiting, number " + position.position()))
                .acquire();
    }

    @Override
    String what(LeaseContext held) {
        return "the claim of " + held;
    }
}
