package io.whatnot.cli;

import io.whatnot.cli.admin.AccessCommands;
import io.whatnot.cli.admin.AdminCommands;
import io.whatnot.cli.admin.BackupCommands;
import io.whatnot.cli.admin.CertsCommand;
import io.whatnot.cli.admin.FoundCommand;
import io.whatnot.cli.admin.MemberCommands;
import io.whatnot.cli.admin.SecretCommand;
import io.whatnot.cli.admin.StatusCommand;
import io.whatnot.cli.bench.BenchCommand;
import io.whatnot.cli.command.Connection;
import io.whatnot.cli.elements.ElementCommands;
import io.whatnot.cli.elements.ListingCommands;
import io.whatnot.cli.elements.NamespacesCommand;
import io.whatnot.cli.elements.PruneCommands;
import io.whatnot.cli.elements.TransactCommand;
import io.whatnot.cli.elements.TransferCommands;
import io.whatnot.cli.elements.WatchCommand;
import io.whatnot.cli.etcd.CopyEtcdCommand;
import io.whatnot.cli.io.HarmlessText;
import io.whatnot.cli.io.StandardOutput;
import io.whatnot.cli.locks.ClaimCommand;
import io.whatnot.cli.locks.LockCommand;
import io.whatnot.cli.locks.LockListings;
import io.whatnot.cli.locks.PoolCommands;
import io.whatnot.cli.locks.SessionCommand;
import io.whatnot.cli.locks.SessionsCommand;
import io.whatnot.cli.locks.TopCommand;
import io.whatnot.cli.locks.WhyCommand;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.wire.BuildVersion;
import io.whatnot.core.wire.SharedThreads;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The command {@code whatnot}. Exit codes: 0 done, 1 refused or failed, 2 wrong usage; {@code lock} and {@code claim} return those of the
 * command that they run.
 */
@Command(
        name = "whatnot",
        mixinStandardHelpOptions = true,
        versionProvider = Whatnot.Version.class,
        description = "The command-line client of Whatnot clusters.")
public final class Whatnot {
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"whatnot " + BuildVersion.TEXT};
        }
    }

    /** In the order of the help. */
    private static final List<Class<?>> COMMANDS = List.of(
            StatusCommand.class,
            ElementCommands.Get.class,
            ElementCommands.Put.class,
            ElementCommands.Register.class,
            ElementCommands.Remove.class,
            ListingCommands.Children.class,
            ListingCommands.Tree.class,
            NamespacesCommand.class,
            TransactCommand.class,
            WatchCommand.class,
            LockCommand.class,
            ClaimCommand.class,
            LockListings.Leases.class,
            LockListings.Queue.class,
            WhyCommand.class,
            TopCommand.class,
            SessionCommand.class,
            SessionsCommand.class,
            PoolCommands.class,
            PruneCommands.Set.class,
            PruneCommands.Policies.class,
            PruneCommands.Touch.class,
            TransferCommands.Export.class,
            TransferCommands.Import.class,
            BackupCommands.Backup.class,
            BackupCommands.Restore.class,
            CopyEtcdCommand.class,
            AccessCommands.OfUsers.class,
            AccessCommands.OfRoles.class,
            AccessCommands.Grant.class,
            AccessCommands.WhoAmI.class,
            AccessCommands.CanI.class,
            AdminCommands.class,
            MemberCommands.class,
            FoundCommand.class,
            BenchCommand.class,
            CertsCommand.class,
            SecretCommand.class,
            CompletionCommand.class,
            ShellCommand.class);

    private static final int FAILED = 1;
    static final int WRONG_USAGE = 2;
    private static final int INTERRUPTED = 130; // as in shells

    @Mixin(name = Connection.MIXIN)
    final Connection connection = new Connection();

    Whatnot() {}

    /** Runs one command. */
    public static void main(String[] arguments) {
        if (System.getProperty("org.slf4j.simpleLogger.defaultLogLevel") == null) {
            System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
        }
        SharedThreads.use(); // for good: a process that is about to exit need not wait for its threads
        StandardOutput output = new StandardOutput();
        PrintWriter out = new PrintWriter(output, true, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        Optional<String> unreadable = unreadable(List.of(arguments), System.getProperty("sun.jnu.encoding", "UTF-8"));
        if (unreadable.isPresent()) {
            new PrintWriter(new HarmlessText(err), true).println(unreadable.get());
            System.exit(WRONG_USAGE);
        }
        int code = run(out, err, List.of(arguments));
        out.flush();
        if (output.problem().isPresent()) {
            String why = String.valueOf(output.problem().get().getMessage());
            if (!why.contains("Broken pipe")) { // as when the output is piped into "head", which has read enough
                err.println("the output can't be written: " + why);
            }
            System.exit(FAILED);
        }
        System.exit(code);
    }

    /**
     * Why these arguments can't be taken as they are. Java decodes them by the locale; where that is not UTF-8 a path that is not
     * ASCII becomes another path, on which a lock protects nothing.
     */
    static Optional<String> unreadable(List<String> arguments, String encoding) {
        boolean utf8 = encoding.equalsIgnoreCase("UTF-8");
        return arguments.stream()
                .filter(argument -> argument.indexOf('\uFFFD') >= 0
                        || (!utf8 && !argument.chars().allMatch(character -> character < 128)))
                .findFirst()
                .map(argument -> utf8
                        ? "the argument \"" + argument + "\" is not valid UTF-8"
                        : "the argument \"" + argument
                                + "\" has characters that are not ASCII, which this locale does not support ("
                                + encoding + "); set LC_ALL=C.UTF-8 or another UTF-8 locale");
    }

    /** For all commands: their help, and what completes them. */
    static CommandLine withAllCommands() {
        return withCommands(new Whatnot(), List.of());
    }

    /**
     * For the commands whose names are among the arguments, or for all if there is none. Picocli takes longer to set up all commands than most of them
     * take to run.
     */
    private static CommandLine withCommands(Whatnot whatnot, List<String> arguments) {
        CommandLine commandLine = new CommandLine(whatnot);
        List<Class<?>> named = COMMANDS.stream()
                .filter(command ->
                        arguments.contains(command.getAnnotation(Command.class).name()))
                .toList();
        for (Class<?> command : named.isEmpty() ? COMMANDS : named) {
            commandLine.addSubcommand(command);
        }
        return commandLine;
    }

    /** Runs one command; returns its exit code. */
    static int run(PrintWriter out, PrintWriter errors, List<String> arguments) {
        PrintWriter err = new PrintWriter(new HarmlessText(errors), true); // messages quote what users wrote
        Profile profile;
        try {
            profile = Profile.of(arguments, System.getenv());
        } catch (IllegalArgumentException e) {
            err.println(e.getMessage());
            return WRONG_USAGE;
        }
        return new Whatnot().run(profile, out, err, arguments);
    }

    /** The same with values for the options that the arguments don't have. */
    int run(@Nullable IDefaultValueProvider defaults, PrintWriter out, PrintWriter err, List<String> arguments) {
        CommandLine commandLine = withCommands(this, arguments);
        commandLine.setDefaultValueProvider(defaults);
        commandLine.setOut(out);
        commandLine.setErr(err);
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.setExpandAtFiles(false); // a value, or an argument of a command to run, may begin with @
        Handlers handlers = new Handlers(err);
        commandLine.setExecutionStrategy(handlers);
        commandLine.setParameterExceptionHandler(handlers);
        commandLine.setExecutionExceptionHandler(handlers);
        return commandLine.execute(arguments.toArray(String[]::new));
    }

    /** Of two namespaces, one before and one after the command's name, one would be ignored. */
    private static void refuseRepeated(ParseResult parsed) {
        Set<String> given = new HashSet<>();
        for (CommandLine level : parsed.asCommandLineList()) {
            for (OptionSpec option : level.getParseResult().matchedOptions()) {
                if (!option.isMultiValue() && !given.add(option.longestName())) {
                    throw new ParameterException(level, option.longestName() + " is set twice");
                }
            }
        }
    }

    /**
     * What picocli calls to run a command, and when one fails. Not lambdas: because of them, Java would leave picocli's largest class out of the archive
     * that lets commands start faster.
     */
    private final class Handlers implements IExecutionStrategy, IParameterExceptionHandler, IExecutionExceptionHandler {
        private final PrintWriter err;

        Handlers(PrintWriter err) {
            this.err = err;
        }

        @Override
        public int execute(ParseResult parsed) {
            refuseRepeated(parsed);
            if (connection.shell != null) {
                Shell.refuseItsOptions(parsed);
            }
            return new CommandLine.RunLast().execute(parsed);
        }

        /** Says what is wrong in a line or two: the whole help would push it off the screen. */
        @Override
        public int handleParseException(ParameterException wrong, String[] arguments) {
            CommandLine command = wrong.getCommandLine();
            // Picocli tells of an argument that is missing rather than of the mistyped option.
            List<String> unknown = wrong instanceof UnmatchedArgumentException unmatched
                    ? unmatched.getUnmatched()
                    : command.getUnmatchedArguments();
            err.println(
                    unknown.isEmpty() ? wrong.getMessage() : UnknownWord.explain(command.getCommandSpec(), unknown));
            if (command.getDefaultValueProvider() instanceof Profile profile) {
                profile.originOf(wrong).ifPresent(err::println);
            }
            if (connection.shell == null) {
                err.println("See: " + command.getCommandSpec().qualifiedName() + " --help");
            }
            return WRONG_USAGE;
        }

        @Override
        public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) {
            if (failure instanceof CompletionException && failure.getCause() instanceof Exception cause) {
                return handleExecutionException(cause, command, parsed);
            }
            if (failure instanceof InterruptedException) {
                return INTERRUPTED; // by Ctrl-C in a shell, whose user knows
            }
            switch (failure) {
                case WhatnotException _, IllegalArgumentException _ -> err.println(failure.getMessage());
                case NoSuchFileException missing -> err.println(missing.getFile() + ": no such file");
                case IOException _ -> err.println(failure.getMessage());
                default -> failure.printStackTrace(err);
            }
            return failure instanceof IllegalArgumentException ? WRONG_USAGE : FAILED;
        }
    }
}
