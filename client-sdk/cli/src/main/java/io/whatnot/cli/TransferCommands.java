package io.whatnot.cli;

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

/** Namespaces as files of JSON lines. */
final class TransferCommands {
    private TransferCommands() {}

    /** Writes a namespace down. */
    @Command(
            name = "export",
            mixinStandardHelpOptions = true,
            description = "Writes the elements of a namespace at one revision, as JSON lines. Leaves out ephemeral"
                    + " elements and locks.")
    static final class Export extends ConnectedCommand {
        @Option(names = "--file", description = "The file to write; default: standard output.")
        private Optional<Path> file = Optional.empty();

        @Override
        public Integer call() throws Exception {
            long count;
            try (NamespaceManager manager = connection().open()) {
                if (file.isPresent()) {
                    try (OutputStream out = Files.newOutputStream(file.get())) {
                        count = connection().namespace(manager).exportTo(out);
                    }
                } else {
                    // System.out would hide that something could not be written.
                    count = connection().namespace(manager).exportTo(new FileOutputStream(FileDescriptor.out));
                }
            }
            err().println(count + " elements exported");
            return 0;
        }
    }

    /** Reads it back. */
    @Command(
            name = "import",
            mixinStandardHelpOptions = true,
            description = "Writes the elements of an export, and overwrites existing ones.")
    static final class Import extends ConnectedCommand {
        @Option(names = "--file", description = "The file to read; default: standard input.")
        private Optional<Path> file = Optional.empty();

        @Override
        public Integer call() throws Exception {
            long count;
            try (NamespaceManager manager = connection().open()) {
                if (file.isPresent()) {
                    try (InputStream in = Files.newInputStream(file.get())) {
                        count = connection().namespace(manager).importFrom(in);
                    }
                } else {
                    count = connection().namespace(manager).importFrom(System.in);
                }
            }
            err().println(count + " elements imported");
            return 0;
        }
    }
}
