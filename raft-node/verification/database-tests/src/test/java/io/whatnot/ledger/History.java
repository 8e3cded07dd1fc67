package io.whatnot.ledger;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the workers have printed. They share the machine's monotonic clock. */
final class History {
    private final List<List<String>> lines = new ArrayList<>();

    History(List<Path> logs) throws IOException {
        for (Path log : logs) {
            Files.readAllLines(log, StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith("> ") && line.endsWith(" <"))
                    .forEach(line -> lines.add(
                            List.of(line.substring(2, line.length() - 2).split(" ", -1))));
        }
    }

    List<List<String>> all(String kind) {
        return lines.stream().filter(line -> line.get(0).equals(kind)).toList();
    }

    /** The latest counts of one worker: for entities and collections, for natural ids, and for queries. */
    List<Long> hits() {
        List<List<String>> all = all("hits");
        return all.isEmpty()
                ? List.of(0L, 0L, 0L)
                : all.get(all.size() - 1).stream().skip(1).map(Long::valueOf).toList();
    }

    /** Compares each read with the commits, given the number of each committed change by its stamp. */
    List<String> violations(Map<String, Integer> numbers) {
        List<List<String>> events = new ArrayList<>(all("read"));
        events.addAll(all("committed"));
        events.sort(Comparator.comparingLong(line -> Long.parseLong(line.get(2))));
        Map<String, Integer> returned = new HashMap<>();
        List<String> violations = new ArrayList<>();
        for (List<String> event : events) {
            if (event.get(0).equals("committed")) {
                returned.merge(event.get(1), numbers.get(event.get(3)), Math::max);
            } else {
                check(event, returned.getOrDefault(event.get(1), 0), numbers).ifPresent(violations::add);
            }
        }
        return violations;
    }

    private static Optional<String> check(List<String> read, int returned, Map<String, Integer> numbers) {
        int seen = 0;
        for (String part : read.subList(3, read.size())) {
            Integer number = numbers.get(part.substring(part.indexOf('=') + 1));
            if (number == null) {
                return Optional.of("uncommitted: " + part + " in " + read);
            } else if (number < returned) {
                return Optional.of("stale: " + part + " is change " + number + ", but " + returned
                        + " had returned before " + read);
            } else if (number < seen) {
                return Optional.of("half a transaction: " + part + " is change " + number + ", but follows " + seen
                        + " in " + read);
            }
            seen = number;
        }
        return Optional.empty();
    }
}
