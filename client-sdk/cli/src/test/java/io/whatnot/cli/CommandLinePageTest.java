package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** docs/servers/cli.md agrees with the commands and options of the command line. */
final class CommandLinePageTest {
    private static final Path PAGE = Path.of("..", "..", "docs", "servers", "cli.md");
    private static final Pattern OPTION = Pattern.compile("(?<=[ `\\[])--?[a-z][a-z-]*");

    private final CommandSpec whatnot = Whatnot.withAllCommands().getCommandSpec();

    @Test
    void thePageNamesEveryCommand() throws IOException {
        String page = Files.readString(PAGE);
        List<String> names = below(whatnot)
                .map(command -> command.qualifiedName().replaceFirst("whatnot ", ""))
                .toList();

        assertThat(names).contains("status", "admin set", "bench storm");
        assertThat(names.stream()
                        .filter(name -> !Pattern.compile("`" + name + "[ `]")
                                .matcher(page)
                                .find()))
                .as("commands that the page lacks")
                .isEmpty();
    }

    @Test
    void thePageNamesEveryGlobalOptionAndNoOptionThatIsUnknown() throws IOException {
        List<String> shown = OPTION.matcher(Files.readString(PAGE))
                .results()
                .map(MatchResult::group)
                .toList();
        List<String> global = whatnot.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .flatMap(option -> Stream.of(option.names()))
                .toList();
        List<String> known = below(whatnot)
                .flatMap(command -> command.optionsMap().keySet().stream())
                .toList();

        assertThat(global).contains("--connect");
        assertThat(shown).containsAll(global).isSubsetOf(known);
    }

    private static Stream<CommandSpec> below(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden())
                .flatMap(command -> Stream.concat(Stream.of(command), below(command)));
    }
}
