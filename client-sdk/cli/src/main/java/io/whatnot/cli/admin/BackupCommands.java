package io.whatnot.cli.admin;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.cli.io.NamedInput;
import io.whatnot.cli.io.OutputFile;
import io.whatnot.cli.io.Progress;
import io.whatnot.client.Admin;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Saved;
import io.whatnot.core.input.Inputs;
import io.whatnot.core.input.LineReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jline.terminal.spi.SystemStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A whole cluster as a file. */
public final class BackupCommands {
    /** A cluster that has just started may have to get ready first. */
    private static final Duration RESTORE_TIMEOUT_MIN = Duration.ofSeconds(60);

    private BackupCommands() {}

    private static String inWords(Map<String, Long> counts) {
        return counts.isEmpty()
                ? "nothing"
                : counts.entrySet().stream()
                        .map(count -> count.getKey() + " " + count.getValue())
                        .collect(Collectors.joining(", "));
    }

    /** Writes a cluster down. */
    @Command(
            name = "backup",
            mixinStandardHelpOptions = true,
            description = {
                "Writes the data of the cluster: all namespaces with their elements, pools and pruning policies, the settings, and users with their roles.",
                "Not in the file: ephemeral elements, locks, claims, sessions and passwords. Whoever can read the file can read all values.",
                "Without a leader, it waits for --timeout, saves the newest data that a node has, and warns how old that may be."
            })
    public static final class Backup extends ConnectedCommand {
        @Option(
                names = "--file",
                description =
                        "The file to write. Only you can read it. An existing file is replaced when the backup is complete, but a backup from another cluster or from before a loss of data is kept as FILE.kept-TIME. A pipe or device is written to. Default: standard output.")
        private Optional<Path> file = Optional.empty();

        @Override
        public Integer call() throws Exception {
            Saved saved;
            try (NamespaceManager manager = connection().open();
                    Progress progress = Progress.of("lines written", SystemStream.Output, file.isEmpty())) {
                saved = OutputFile.PRIVATE.write(
                        file,
                        out -> manager.admin().backupNewest(progress.counting(out)),
                        (old, next) -> OldBackups.keepIfNeeded(old, next)
                                .ifPresent(warning -> err().println("warning: " + warning)));
            }
            saved.staleness().ifPresent(staleness -> err().println("warning: " + staleness));
            err().println("saved: " + inWords(saved.counts()));
            return 0;
        }
    }

    /** Puts it back. */
    @Command(
            name = "restore",
            mixinStandardHelpOptions = true,
            description = {
                "Restores a backup into a new cluster or into this one. Run it on the machine of a node.",
                "It overwrites existing elements, and deletes nothing. It checks the whole file before it changes anything.",
                "In another cluster, it first raises the tokens above those of the backup's cluster."
            })
    public static final class Restore extends ConnectedCommand {
        @Option(names = "--file", description = "The file to read. Default: standard input.")
        private Optional<Path> file = Optional.empty();

        @Override
        public Integer call() throws Exception {
            Admin.Restored restored;
            try (NamespaceManager manager = connection().openHere(RESTORE_TIMEOUT_MIN);
                    Progress progress = Progress.of("lines restored", SystemStream.Input, file.isEmpty())) {
                restored = restore(manager.admin(), progress);
            }
            if (!isShownAsJson(restored)) {
                out().println("restored: " + inWords(restored.counts()));
                restored.notes().forEach(out()::println);
            }
            if (file.isPresent() && Files.isRegularFile(file.get())) {
                for (Path kept : OldBackups.keptBeside(file.get())) {
                    err().println(
                                    "warning: " + kept
                                            + " is an earlier backup, which may have data that this one lacks. If so, restore it too. Otherwise delete it");
                }
            }
            return restored.complete() ? 0 : 1;
        }

        private Admin.Restored restore(Admin admin, Progress progress) throws IOException, InterruptedException {
            try {
                if (file.isEmpty()) {
                    return restoreCopy(System.in, admin, progress);
                }
                if (OutputFile.isPipeOrDevice(file.get())) {
                    try (InputStream in = Inputs.open(file.get())) {
                        return restoreCopy(in, admin, progress);
                    }
                }
                return admin.restore(file.get(), progress::set);
            } catch (IllegalArgumentException e) {
                throw NamedInput.refusal(file, e);
            }
        }

        /** A backup is read twice, so it has to be in a file. Copies by lines, to refuse an endless line early. */
        private static Admin.Restored restoreCopy(InputStream in, Admin admin, Progress progress)
                throws IOException, InterruptedException {
            Path copy = OutputFile.privateFile(Path.of(System.getProperty("java.io.tmpdir")), "whatnot-");
            try {
                LineReader lines = new LineReader(in, LineReader.VALUE_LINE_BYTES_MAX);
                try (Writer out = Files.newBufferedWriter(copy)) {
                    for (String line = lines.next(); line != null; line = lines.next()) {
                        out.append(line).append('\n');
                    }
                }
                return admin.restore(copy, progress::set);
            } finally {
                Files.deleteIfExists(copy);
            }
        }
    }
}
