package io.whatnot.cli.elements;

import io.whatnot.cli.command.InNamespace;
import io.whatnot.cli.command.ReadOptions;
import io.whatnot.cli.io.Progress;
import io.whatnot.cli.io.Seconds;
import io.whatnot.client.Namespace;
import io.whatnot.core.input.Inputs;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.PruneView;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands about elements. */
public final class ElementCommands {
    private ElementCommands() {}

    /** Shows a value. */
    @Command(
            name = "get",
            mixinStandardHelpOptions = true,
            description = "Prints an element's value. Exit code 1 if the element does not exist.")
    public static final class Get extends InNamespace {
        @Parameters(paramLabel = "PATH")
        private String path = "";

        @Option(
                names = {"-l", "--long"},
                description = "Print all details, not only the value.")
        private boolean everything;

        @Mixin
        private ReadOptions reading = new ReadOptions();

        @Override
        public boolean isExact() {
            return !everything;
        }

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
            Optional<ElementView> found = namespace.get(path, reading.consistency);
            if (found.isEmpty()) {
                return missing(path);
            }
            ElementView element = found.get();
            if (isShownAsJson(element)) {
                return 0;
            }
            if (everything) {
                out.println("path        " + element.path());
                out.println("version     " + element.version());
                out.println("created     " + element.createRevision());
                out.println("changed     " + element.modRevision() + " by " + element.actor());
                out.println("ttl         "
                        + (element.ttlMillis() == 0 ? "none" : ReadableDuration.ofMillis(element.ttlMillis())));
                out.println("ephemeral   "
                        + (element.ephemeralSession() == 0 ? "no" : "with session " + element.ephemeralSession()));
                PruneView prune = element.prune();
                out.println("pruned      " + (prune == null ? "never" : PruneCommands.words(prune)));
                out.println("type        " + element.value().contentType());
                out.println("bytes       " + element.value().size());
            }
            String text = element.value().text();
            out.println(text);
            if (!Arrays.equals(
                    text.getBytes(StandardCharsets.UTF_8), element.value().bytes())) {
                err().println(
                                "warning: the value is not UTF-8, so some bytes are replaced; --output json has them all");
            }
            return 0;
        }
    }

    /** Writes a value. */
    @Command(
            name = "put",
            mixinStandardHelpOptions = true,
            description = "Writes an element's value, and registers the element if necessary.")
    public static final class Put extends InNamespace {
        @Parameters(index = "0", paramLabel = "PATH")
        private String path = "";

        @Parameters(index = "1", arity = "0..1", paramLabel = "TEXT", description = "The value; or use --file.")
        private Optional<String> text = Optional.empty();

        @Option(names = "--file", description = "Read the value from this file; - for standard input.")
        private Optional<String> file = Optional.empty();

        @Option(
                names = "--ttl",
                converter = Seconds.class,
                paramLabel = "DURATION",
                description = "Delete the element after this time, unless it is put again; for example 500ms or 5d.")
        private Optional<Duration> ttl = Optional.empty();

        @Option(names = "--if-absent", description = "Only if the element does not exist.")
        private boolean ifAbsent;

        @Option(names = "--if-present", description = "Only if the element exists.")
        private boolean ifPresent;

        @Option(
                names = "--if-version",
                description = "Only if the element has this version; 0 means that it does not exist.")
        private Optional<Long> ifVersion = Optional.empty();

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException, IOException {
            io.whatnot.client.Put how = io.whatnot.client.Put.with();
            how = ttl.map(how::ttl).orElse(how);
            how = ifAbsent ? how.ifAbsent() : how;
            how = ifPresent ? how.ifPresent() : how;
            how = ifVersion.map(how::ifVersion).orElse(how);
            Result.Written written = namespace.put(path, value(), how);
            if (!isShownAsJson(written)) {
                out.println("version " + written.version() + " at revision " + written.revision());
            }
            return 0;
        }

        private Value value() throws IOException {
            if (text.isPresent() && file.isPresent()) {
                throw new IllegalArgumentException("give a value or --file, not both");
            }
            if (text.isPresent()) {
                return Value.of(text.get());
            }
            if (file.isEmpty()) {
                throw new IllegalArgumentException(
                        "the value is missing: write it after the path, or name a file that has it by --file");
            }
            byte[] bytes = file.get().equals("-")
                    ? Inputs.bytes(System.in, Inputs.STANDARD_INPUT, ElementCommand.VALUE_BYTES_MAX)
                    : Inputs.bytes(Path.of(file.get()), ElementCommand.VALUE_BYTES_MAX);
            return Value.of(bytes, "");
        }
    }

    /** Registers. */
    @Command(
            name = "register",
            mixinStandardHelpOptions = true,
            description =
                    "Registers an element. With --unique, registers a child with a unique name, and prints its path.")
    public static final class Register extends InNamespace {
        @Parameters(paramLabel = "PATH")
        private String path = "";

        @Option(
                names = "--unique",
                description = "Register a child of PATH with a unique name. Later names sort after earlier ones.")
        private boolean unique;

        @Option(
                names = "--ttl",
                converter = Seconds.class,
                paramLabel = "DURATION",
                description = "With --unique: delete the child after this time.")
        private Optional<Duration> ttl = Optional.empty();

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
            if (unique) {
                io.whatnot.client.Put how = io.whatnot.client.Put.with();
                String registered = namespace
                        .registerUnique(path, Value.NONE, ttl.map(how::ttl).orElse(how))
                        .path()
                        .toString();
                if (!isShownAsJson(Map.of("path", registered))) {
                    out.println(registered);
                }
                return 0;
            }
            if (ttl.isPresent()) {
                throw new IllegalArgumentException(
                        "--ttl needs --unique; to let " + path + " itself expire, use put --ttl");
            }
            Revision revision = namespace.register(path);
            if (!isShownAsJson(Map.of("revision", revision))) {
                out.println("registered at revision " + revision);
            }
            return 0;
        }
    }

    /** Deletes. */
    @Command(name = "rm", mixinStandardHelpOptions = true, description = "Deletes an element.")
    public static final class Remove extends InNamespace {
        @Parameters(paramLabel = "PATH")
        private String path = "";

        @Option(
                names = {"-r", "--recursive"},
                description = "Also delete everything below it.")
        private boolean recursive;

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
            if (recursive) {
                long deleted;
                try (Progress progress = Progress.of("elements deleted")) {
                    deleted = namespace.deleteTree(path, progress::set);
                }
                if (!isShownAsJson(Map.of("deleted", deleted))) {
                    out.println(deleted + " deleted");
                }
                return 0;
            }
            Revision revision = namespace.delete(path);
            if (!isShownAsJson(Map.of("revision", revision))) {
                out.println("deleted at revision " + revision);
            }
            return 0;
        }
    }
}
