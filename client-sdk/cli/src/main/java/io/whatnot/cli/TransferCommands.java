package io.whatnot.cli;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Namespaces as files of JSON lines. */
final class TransferCommands {
    private TransferCommands() {}

    /** A command about a whole namespace, which an argument may name. */
    private abstract static class Transfer extends ConnectedCommand {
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

        /** A file name is also a valid name of a namespace, so the mistake shows only in an empty result. */
        int report(long count, String verb, Optional<Path> file) {
            err().println(count + " elements " + verb);
            if (count == 0 && file.isEmpty() && argument.orElse("").contains(".")) {
                err().println("\"" + argument.get() + "\" was taken as a namespace; name a file with --file");
            }
            return 0;
        }
    }

    /** Writes a namespace down. */
    @Command(
            name = "export",
            mixinStandardHelpOptions = true,
            description = "Writes the elements of a namespace at one revision, as JSON lines. Leaves out ephemeral"
                    + " elements and locks.")
    static final class Export extends Transfer {
        @Option(names = "--file", description = "The file to write; default: standard output.")
        private Optional<Path> file = Optional.empty();

        @Override
        public Integer call() throws Exception {
            String name = namespace();
            long count;
            try (NamespaceManager manager = connection().open()) {
                Namespace namespace = manager.namespace(name); // checks the name before the file is replaced
                if (file.isPresent()) {
                    try (OutputStream out = Files.newOutputStream(file.get())) {
                        count = namespace.exportTo(out);
                    }
                } else {
                    // System.out would hide that something could not be written.
                    count = namespace.exportTo(new FileOutputStream(FileDescriptor.out));
                }
            }
            return report(count, "exported", file);
        }
    }

    /** Reads it back. */
    @Command(
            name = "import",
            mixinStandardHelpOptions = true,
            description = "Writes the elements of an export, and overwrites existing ones.")
    static final class Import extends Transfer {
        @Option(names = "--file", description = "The file to read; default: standard input.")
        private Optional<Path> file = Optional.empty();

        @Override
        public Integer call() throws Exception {
            String name = namespace();
            long count;
            try (NamespaceManager manager = connection().open()) {
                if (file.isPresent()) {
                    try (InputStream in = Files.newInputStream(file.get())) {
                        count = manager.namespace(name).importFrom(in);
                    }
                } else {
                    count = manager.namespace(name).importFrom(System.in);
                }
            }
            return report(count, "imported", file);
        }
    }
}
