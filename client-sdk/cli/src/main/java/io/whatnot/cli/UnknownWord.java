package io.whatnot.cli;

import io.whatnot.core.input.Typos;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** A word that a command does not know, and what was probably meant. Picocli suggests only options with the same first letters. */
final class UnknownWord {
    private UnknownWord() {}

    /**
     * Explains it in a sentence or two.
     *
     * @param command the command that was given the words
     * @param words the first that it has no use for, and those after it; at least one
     */
    static String explain(CommandSpec command, List<String> words) {
        boolean isTop = command.parent() == null;
        Optional<String> option =
                words.stream().filter(word -> word.matches("--?[^-].*")).findFirst();
        boolean isOption = option.isPresent()
                && (command.subcommands().isEmpty() || words.get(0).startsWith("-"));
        if (isOption) {
            String name = option.get().split("=", 2)[0];
            return "\"" + name + "\" is not an option of " + command.qualifiedName()
                    + suggestion(name, command.optionsMap().keySet());
        }
        String word = words.get(0);
        if (command.subcommands().isEmpty()) {
            return "\"" + word + "\" is one argument too many for " + command.qualifiedName();
        }
        CommandSpec complete = isTop ? Whatnot.withAllCommands().getCommandSpec() : command;
        List<String> commands = complete.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(each -> !each.usageMessage().hidden())
                .map(CommandSpec::name)
                .toList();
        return "\"" + word + "\" is not a command" + (isTop ? "" : " of " + command.qualifiedName())
                + suggestion(word, commands);
    }

    private static String suggestion(String word, Collection<String> known) {
        int most = Math.max(1, word.length() / 3); // more is another word, not a mistyped one
        return known.stream()
                .filter(name -> name.length() > 2 || !name.startsWith("-")) // options of a letter resemble each other
                .filter(name -> Typos.between(word, name) <= most)
                .min(Comparator.comparingInt(name -> Typos.between(word, name)))
                .map(name -> ". Did you mean " + name + "?")
                .orElse("");
    }
}
