package io.whatnot.cli;

import io.whatnot.cli.command.ConnectedCommand;
import java.io.IOException;
import java.io.PrintWriter;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs many commands over one connection. */
@Command(
        name = "shell",
        mixinStandardHelpOptions = true,
        description = {
            "Starts a shell that runs commands over one connection, so that each command answers at once.",
            "If the input is not a terminal, it runs the lines as a script, and stops at the first command that fails."
        })
final class ShellCommand extends ConnectedCommand {
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (connection().shell != null) {
            throw new IllegalArgumentException("this is a shell already");
        }
        PrintWriter out = spec.commandLine().getOut();
        Terminal terminal = terminal();
        try (Shell shell = new Shell(spec.root(), out, err(), terminal != null)) {
            if (terminal == null) {
                return shell.runScript(System.in);
            }
            try (terminal) {
                new ShellTerminal(terminal, shell, ShellTerminal.usualHistory()).run();
                return 0;
            }
        }
    }

    /** The terminal that somebody types at; null if the input comes from elsewhere. */
    private static @Nullable Terminal terminal() throws IOException {
        try {
            return TerminalBuilder.builder().dumb(false).build();
        } catch (IllegalStateException e) {
            return null;
        }
    }
}
