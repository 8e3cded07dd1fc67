package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What users write goes through the readers of {@code io.whatnot.core.input}, in all modules. */
final class SharedReadersTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final List<String> MODULES =
            List.of("core", "raft-node", "client-sdk", "client-sdk/cli", "client-sdk/integrations/spring");

    private static final Pattern OWN_READER = Pattern.compile(
            "Files\\.(readString|readAllLines|lines|newBufferedReader|newInputStream)\\(|\\.readAllBytes\\("
                    + "|new (InputStreamReader|FileInputStream|FileReader|Scanner)\\(|Double\\.parseDouble\\(");

    /** The readers themselves, and the classes that read what the system or the product has written. */
    private static final Set<String> ALLOWED = Set.of(
            "Inputs",
            "LineReader",
            "BuildVersion",
            "CheckedFile",
            "ClusterFolder",
            "Console",
            "DirectoryPeers",
            "FileRecord",
            "ProcessLock",
            "ProcessTree",
            "ProcessUsage",
            "RememberedUsers",
            "SnapshotFiles",
            "ThisProcess");

    @Test
    void noOtherClassReadsFilesByItself() throws IOException {
        List<String> reading = new ArrayList<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (OWN_READER.matcher(Files.readString(file)).find()) {
                        reading.add(file.getFileName().toString().replace(".java", ""));
                    }
                }
            }
        }
        assertThat(reading)
                .as("use Inputs, LineReader, Secrets or Durations for what users write")
                .contains("Inputs")
                .isSubsetOf(ALLOWED);
    }

    /** Picocli would read "5d" into a double as 5, and wants "PT5S" for a Duration. */
    @Test
    void noOptionTakesADurationWithoutOurConverter() {
        assertThat(options(Whatnot.withAllCommands().getCommandSpec())
                        .filter(option -> option.converters().length == 0)
                        .filter(option -> option.paramLabel().matches("SECONDS|MILLIS.*")
                                || Stream.of(option.auxiliaryTypes())
                                        .anyMatch(type -> type.getSimpleName().matches("[dD]ouble|Duration")))
                        .map(OptionSpec::longestName))
                .isEmpty();
    }

    private static Stream<OptionSpec> options(CommandSpec command) {
        return Stream.concat(
                command.options().stream(),
                command.subcommands().values().stream()
                        .map(CommandLine::getCommandSpec)
                        .flatMap(SharedReadersTest::options));
    }
}
