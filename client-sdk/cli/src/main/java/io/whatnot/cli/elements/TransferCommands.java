package io.whatnot.cli.elements;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.cli.io.NamedInput;
import io.whatnot.cli.io.OutputFile;
import io.whatnot.cli.io.Progress;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Saved;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.input.Inputs;
import io.whatnot.core.model.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import org.jline.terminal.spi.SystemStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Namespaces as files of JSON lines. */
public final class TransferCommands {
    private TransferCommands() {}

    /** A command about a whole namespace, which an argument may name. */
    abstract static class Transfer extends ConnectedCommand {
        @Parameters(
                paramLabel = "NAMESPACE",
                arity = "0..1",
                description = "The namespace; default: that of --namespace.")
        private Optional<String> argument = Optional.empty();

        /** The argument replaces only the default of the option, which may come from a variable, a profile or a shell. */
        String namespace() {
            String option = connection().namespace;
            String name = argument.orElse(option);
            if (!name.equals(option) && isGiven("--namespace")) {
                throw wrongArgument("the argument names the namespace \"" + name + "\", but --namespace names \""
                        + option + "\"; give only one of them");
            }
            return name;
        }

        int report(long count, String verb, Optional<Path> file) {
            err().println(count + " elements " + verb);
            if (count == 0) {
                pointOutFileName(file);
            }
            return 0;
        }

        /** A file name is also a valid name of a namespace, so the mistake shows only in an empty result. */
        void pointOutFileName(Optional<Path> file) {
            if (file.isEmpty() && argument.orElse("").contains(".")) {
                err().println("\"" + argument.get() + "\" was taken as a namespace; name a file with --file");
            }
        }
    }

    /** Writes a namespace down. */
    @Command(
            name = "export",
            mixinStandardHelpOptions = true,
            description = "Writes the elements of a namespace at one revision, as JSON lines. Leaves out ephemeral"
                    + " elements and locks. Without a leader it works as backup does.")
    public static final class Export extends Transfer {
        @Option(
                names = "--file",
                description =
                        "The file to write; it is replaced when the export is complete. Default: standard output.")
        private Optional<Path> file = Optional.empty();

        @Override
        public Integer call() throws Exception {
            String name = namespace();
            Saved saved;
            try (NamespaceManager manager = connection().open();
                    Progress progress = Progress.of("elements exported", SystemStream.Output, file.isEmpty())) {
                Namespace namespace = manager.namespace(name);
                saved = OutputFile.USUAL.write(file, out -> namespace.exportNewestTo(progress.counting(out)));
            } catch (WhatnotException e) {
                if (e.code() == ErrorCode.NO_SUCH_NAMESPACE) {
                    pointOutFileName(file);
                }
                throw e;
            }
            saved.staleness().ifPresent(staleness -> err().println("warning: " + staleness));
            return report(saved.counts().getOrDefault("elements", 0L), "exported", file);
        }
    }

    /** Reads it back. */
    @Command(
            name = "import",
            mixinStandardHelpOptions = true,
            description = "Writes the elements of an export, and overwrites existing ones.")
    public static final class Import extends Transfer {
        @Option(names = "--file", description = "The file to read; default: standard input.")
        private Optional<Path> file = Optional.empty();

        @Override
        public Integer call() throws Exception {
            String name = namespace();
            long count;
            try (NamespaceManager manager = connection().open()) {
                Namespace namespace = manager.namespace(name);
                if (file.isPresent()) {
                    try (InputStream in = Inputs.open(file.get())) {
                        count = read(in, namespace);
                    }
                } else {
                    count = read(System.in, namespace);
                }
            }
            return report(count, "imported", file);
        }

        private long read(InputStream in, Namespace namespace) throws IOException, InterruptedException {
            try (Progress progress = Progress.of("lines read", SystemStream.Input, file.isEmpty())) {
                return namespace.importFrom(progress.counting(in));
            } catch (IllegalArgumentException e) {
                throw NamedInput.refusal(file, e);
            }
        }
    }
}
