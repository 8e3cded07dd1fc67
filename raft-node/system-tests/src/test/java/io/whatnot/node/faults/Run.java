package io.whatnot.node.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A cluster, clients, faults for a while, then the judgement. */
interface Run {
    /** Everything that the run leaves behind. */
    Path folder();

    FaultsRun.Outcome run() throws IOException, InterruptedException;

    /** Nothing is left of a run in which nothing was violated. */
    default void discard() throws IOException {
        try (Stream<Path> files = Files.walk(folder())) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** What a failure is looked into with: besides the nodes' logs and the histories, what was broken and how to do it again. */
    default void writeReport(FaultsRun.Outcome outcome, String command, List<String> printed) throws IOException {
        List<String> report = new ArrayList<>();
        report.add(outcome.summary());
        report.add("again: " + command);
        report.addAll(outcome.violations());
        report.add("");
        report.addAll(printed);
        Files.write(folder().resolve("report.txt"), report);
    }
}
