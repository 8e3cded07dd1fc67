package io.whatnot.cli;

import io.whatnot.client.Consistency;
import picocli.CommandLine.Option;

/** The option of commands that only read. */
final class ReadOptions {
    @Option(
            names = "--consistency",
            description =
                    "The consistency: ${COMPLETION-CANDIDATES}; NODE works without a leader. Default: LINEARIZABLE.")
    Consistency consistency = Consistency.LINEARIZABLE;
}
