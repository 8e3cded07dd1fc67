package io.whatnot.cli;

import io.whatnot.cli.command.Connection;
import io.whatnot.cli.command.SharedClients;
import io.whatnot.cli.io.Decoded;
import io.whatnot.cli.io.Seconds;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.input.Inputs;
import io.whatnot.core.input.LineReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;

/** Runs one command after the other, over the same connections and with the options that the shell was started with. */
final class Shell implements SharedClients, IDefaultValueProvider, AutoCloseable {
    /** What a shell has besides the commands of {@code whatnot}. */
    static final List<String> OWN_COMMANDS = List.of("use", "help", "exit");

    private static final String HELP = """
            In this shell there are also:
              use NAMESPACE  Work in this namespace from now on.
              help COMMAND   Show the options of a command.
              exit           Leave the shell, as Ctrl-D does. Ctrl-C ends only the command that runs.""";

    /** Options of all commands that each line may have. */
    private static final Set<String> OF_COMMANDS = Set.of("--namespace", "--output");

    private final CommandSpec started;
    private final Connection connection;
    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean isInteractive;
    private final KeptConnections connections = new KeptConnections();
    private String namespace;
    private boolean isEnded;

    /**
     * A shell.
     *
     * @param started the command {@code whatnot} as it was started, with its options
     * @param isInteractive whether its output goes to a terminal, which would obey control characters
     */
    Shell(CommandSpec started, PrintWriter out, PrintWriter err, boolean isInteractive) {
        this.started = started;
        this.connection = Connection.of(started);
        this.out = out;
        this.err = err;
        this.isInteractive = isInteractive;
        this.namespace = connection.namespace;
    }

    @Override
    public boolean isInteractive() {
        return isInteractive;
    }

    /** The namespace that commands work in. */
    String namespace() {
        return namespace;
    }

    /** Whether somebody has asked it to end. */
    boolean isEnded() {
        return isEnded;
    }

    @Override
    public NamespaceManager keep(String name, Supplier<NamespaceManager> connect) {
        return connections.get(name, connect);
    }

    @Override
    public NamespaceManager manager() {
        return keep("", connection::openAlone);
    }

    /** Runs the lines up to the first that fails, or to the end; returns the exit code. */
    int runScript(InputStream script) throws IOException {
        LineReader lines = new LineReader(script, Inputs.STANDARD_INPUT, LineReader.VALUE_LINE_BYTES_MAX);
        while (!isEnded) {
            int code;
            try {
                String line = lines.next();
                if (line == null) {
                    break;
                }
                code = run(line);
            } catch (IllegalArgumentException e) {
                err.println(e.getMessage());
                code = Whatnot.WRONG_USAGE;
            }
            if (code != 0) {
                err.println("line " + lines.number() + " failed; the lines after it were not run");
                return code;
            }
        }
        return 0;
    }

    /** Runs a line that the terminal has decoded by the locale. */
    void runTyped(String line) {
        try {
            run(Decoded.require("the line", line));
        } catch (IllegalArgumentException e) {
            err.println(e.getMessage());
        }
    }

    /** Runs a line; returns its exit code. */
    int run(String line) {
        ShellWords parsed = ShellWords.of(line);
        if (parsed.isOpen()) {
            err.println("a quote is not closed: " + line);
            return Whatnot.WRONG_USAGE;
        }
        List<String> words = parsed.words();
        if (words.isEmpty()) {
            return 0;
        }
        return switch (words.get(0)) {
            case "exit" -> {
                isEnded = true;
                yield 0;
            }
            case "use" -> use(words.subList(1, words.size()));
            case "help" -> help(words.subList(1, words.size()));
            default -> runCommand(words);
        };
    }

    private int use(List<String> names) {
        try {
            if (names.size() != 1) {
                throw new IllegalArgumentException("name one namespace, such as: use default");
            }
            manager().namespace(names.get(0)); // checks the name
            namespace = names.get(0);
            return 0;
        } catch (IllegalArgumentException e) {
            err.println(e.getMessage());
            return Whatnot.WRONG_USAGE;
        }
    }

    private int help(List<String> command) {
        List<String> words = new ArrayList<>(command);
        words.add("--help");
        int code = runCommand(words);
        if (command.isEmpty()) {
            out.println(HELP);
        }
        return code;
    }

    private int runCommand(List<String> words) {
        Whatnot whatnot = new Whatnot();
        whatnot.connection.shell = this;
        return whatnot.run(this, out, err, words);
    }

    /** Commands share the shell's connection, so options that describe another one would be ignored. */
    static void refuseItsOptions(ParseResult parsed) {
        for (CommandLine level : parsed.asCommandLineList()) {
            for (OptionSpec option : level.getParseResult().matchedOptions()) {
                if (isItsOwn(option)) {
                    throw new ParameterException(
                            level, option.longestName() + " belongs to the shell: leave it, and start one with that");
                }
            }
        }
    }

    /** Whether an option can only be given to the shell itself. */
    static boolean isItsOwn(OptionSpec option) {
        return option.scopeType() == ScopeType.INHERIT && !OF_COMMANDS.contains(option.longestName());
    }

    /** What a command's line does not say about the connection is as the shell has it. */
    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return null;
        }
        if (option.longestName().equals("--namespace")) {
            return namespace;
        }
        OptionSpec own = started.findOption(option.longestName());
        return own == null || own.scopeType() != ScopeType.INHERIT || own.getValue() == null
                ? null
                : Seconds.asArgument(own.getValue());
    }

    @Override
    public void close() {
        connections.close();
    }
}
