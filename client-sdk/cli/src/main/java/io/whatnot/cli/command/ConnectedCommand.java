package io.whatnot.cli.command;

import io.whatnot.cli.io.HarmlessText;
import io.whatnot.cli.io.Json;
import io.whatnot.cli.io.JsonLines;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that talks to the cluster. */
public abstract class ConnectedCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    /** The options that say where the cluster is; they may stand before the command's name or after it. */
    public Connection connection() {
        return Connection.of(spec);
    }

    /** The class whose {@code main} runs commands, for a command that starts another process. */
    public Class<?> mainClass() {
        return spec.root().userObject().getClass();
    }

    /** Whether the command line has this option, before the command's name or after it. */
    public boolean isGiven(String option) {
        return spec.root().commandLine().getParseResult().asCommandLineList().stream()
                .anyMatch(level -> level.getParseResult().hasMatchedOption(option));
    }

    /** Where the command says something in words. */
    public PrintWriter out() {
        PrintWriter out = spec.commandLine().getOut();
        if (connection().isJson()) {
            return new PrintWriter(new JsonLines(out), true);
        }
        SharedClients shell = connection().shell;
        boolean isForPrograms = isExact() && (shell == null || !shell.isInteractive());
        return isForPrograms ? out : new PrintWriter(new HarmlessText(out), true);
    }

    /** Whether values are to be printed as they are, for another program to read. */
    public boolean isExact() {
        return false;
    }

    /** Shows something as JSON, if that is wanted; else the command has to put it into words. */
    public boolean isShownAsJson(Object view) {
        if (connection().isJson()) {
            jsonOut().println(Json.of(view));
        }
        return connection().isJson();
    }

    /** Where the command prints JSON. */
    public PrintWriter jsonOut() {
        return spec.commandLine().getOut();
    }

    /** Tells the terminal to do something. */
    public void control(String sequence) {
        spec.commandLine().getOut().print(sequence);
    }

    /** The failure for an argument that breaks a rule. */
    public ParameterException wrongArgument(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    public PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
