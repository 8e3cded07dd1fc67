package io.whatnot.compare;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The options of {@code scripts/compare}, and the times that follow from them. */
record Options(boolean quick, boolean disk, List<Trial> trials, List<Contender> contenders) {
    /** @throws IllegalArgumentException with a message for the user */
    static Options parse(List<String> words) {
        boolean quick = false;
        boolean disk = words.contains("--disk");
        List<Trial> trials = Arrays.stream(Trial.values())
                .filter(trial -> !disk || trial.isUsualOnDisk())
                .toList();
        List<Contender> possible = Arrays.stream(Contender.values())
                .filter(contender -> !disk || contender.hasLogOnDisk())
                .toList();
        List<Contender> contenders =
                possible.stream().filter(contender -> !contender.isRelease()).toList();
        Deque<String> rest = new ArrayDeque<>(words);
        while (!rest.isEmpty()) {
            String word = rest.remove();
            switch (word) {
                case "--quick" -> quick = true;
                case "--disk" -> {}
                case "--only" -> trials = select(word, rest.poll(), List.of(Trial.values()), Trial::id);
                case "--systems" -> contenders = select(word, rest.poll(), possible, Contender::id);
                default ->
                    throw new IllegalArgumentException(
                            "\"" + word + "\" is no option of scripts/compare; see its --help.");
            }
        }
        Options options = new Options(quick, disk, trials, contenders);
        if (trials.stream().allMatch(trial -> options.cells(trial).isEmpty())) {
            throw new IllegalArgumentException(
                    "None of these systems has one of these rows. Change --only or --systems.");
        }
        return options;
    }

    private static <T> List<T> select(String option, @Nullable String names, List<T> all, Function<T, String> id) {
        List<String> known = all.stream().map(id).toList();
        List<String> chosen = List.of((names == null ? "" : names).strip().split("\\s*,\\s*", -1));
        for (String name : chosen) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException(option + " has the name \"" + name
                        + "\"; write some of these, separated by commas: " + String.join(",", known));
            }
        }
        return all.stream().filter(each -> chosen.contains(id.apply(each))).toList();
    }

    List<Cell> cells(Trial trial) {
        List<Cell> cells = new ArrayList<>();
        for (Row row : trial.rows) {
            row.contenders.stream()
                    .filter(contenders::contains)
                    .forEach(contender -> cells.add(new Cell(row, contender)));
        }
        return cells;
    }

    /** A quick run does everything in a twentieth of the time. */
    Duration time(Duration full) {
        return quick ? full.dividedBy(20) : full;
    }

    /** The load on each system before the first row. */
    Duration warmUp() {
        return time(Duration.ofSeconds(disk ? 26 : 40));
    }

    /** The rows share what the starts and the warm-up have left of this time. */
    Duration total() {
        return time(Duration.ofSeconds(disk ? 330 : 1_400));
    }
}
