package io.whatnot.cli.command;

import io.whatnot.client.Consistency;
import picocli.CommandLine.Option;

/** The option of commands that only read. */
public final class ReadOptions {
    @Option(
            names = "--consistency",
            description =
                    "The consistency: ${COMPLETION-CANDIDATES}; NODE works without a leader. Default: LINEARIZABLE.")
    public Consistency consistency = Consistency.LINEARIZABLE;
}
