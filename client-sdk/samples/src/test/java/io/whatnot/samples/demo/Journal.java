package io.whatnot.samples.demo;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What the instances of {@link Counter} were told by the cluster. All append to one file, so it outlives them. */
final class Journal {
    private final Path file;

    /** An increment that the cluster confirmed, with the time of its first attempt and of the confirmation. */
    record Increment(long value, long beganMillis, long endedMillis) {
        long millis() {
            return endedMillis - beganMillis;
        }
    }

    Journal(Path folder) {
        this.file = folder.resolve("journal");
    }

    void counted(String instance, long value, long beganMillis) throws IOException {
        append("counted " + value + " " + beganMillis + " " + System.currentTimeMillis() + " " + instance);
    }

    void failed(String instance, WhatnotException why) throws IOException {
        append((why.outcome() == Outcome.UNKNOWN ? "unknown " : "refused ") + instance + " " + why.getMessage());
    }

    private void append(String line) throws IOException {
        Files.writeString(file, line + "\n", CREATE, APPEND);
    }

    List<Increment> increments() throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith("counted "))
                .map(line -> line.split(" ", -1))
                .map(words ->
                        new Increment(Long.parseLong(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3])))
                .toList();
    }

    /** The number of attempts that failed, but may have taken effect. */
    long unknownOutcomes() throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith("unknown "))
                .count();
    }
}
