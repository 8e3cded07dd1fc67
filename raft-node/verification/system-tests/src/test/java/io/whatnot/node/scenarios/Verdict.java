package io.whatnot.node.scenarios;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Judges the folder of a scenario. It has the output of each {@link CountingInstance} in {@code NAME.out}, and a file {@code
 * events} with the lines {@code time start|stop|kill|end NAME}. All times come from the clock of one machine.
 */
public final class Verdict {
    private record Increment(String instance, long asked, long done, long value, long token) {}

    private record Event(long time, String what) {}

    private final List<Increment> increments = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();
    private long stallMillis;
    private long startMillis;
    private long closeMillis;
    private int neverServed;
    private int neverClosed;
    private long lost;
    private long doubled;
    private long oldTokens;

    /** The arguments are the folder, the limits of a stall and of a start in seconds, and "none" or "allowed" for losses. */
    public static void main(String[] arguments) throws IOException {
        Verdict verdict = new Verdict(Path.of(arguments[0]));
        verdict.lines.forEach(System.out::println);
        System.out.println(verdict.summary());
        boolean passes = verdict.passes(
                Long.parseLong(arguments[1]) * 1_000,
                Long.parseLong(arguments[2]) * 1_000,
                arguments[3].equals("allowed"));
        System.exit(passes ? 0 : 1);
    }

    Verdict(Path run) throws IOException {
        Map<String, Event> starts = new LinkedHashMap<>();
        Map<String, Event> ends = new HashMap<>();
        for (String line : Files.readAllLines(run.resolve("events"))) {
            String[] words = line.split(" ", -1);
            (words[1].equals("start") ? starts : ends).put(words[2], new Event(Long.parseLong(words[0]), words[1]));
        }
        long zero = starts.values().iterator().next().time();
        for (Map.Entry<String, Event> start : starts.entrySet()) {
            String name = start.getKey();
            Event end = ends.get(name);
            if (end == null) {
                throw new IOException(run.resolve("events") + " has no end of " + name);
            }
            readInstance(name, Files.readString(run.resolve(name + ".out")), zero, start.getValue(), end);
        }
        compareIncrements();
    }

    private void readInstance(String name, String output, long zero, Event start, Event end) {
        List<Long> successes = new ArrayList<>();
        String closed = "";
        // kill -9 can cut the last line short.
        for (String line :
                output.substring(0, output.lastIndexOf('\n') + 1).lines().toList()) {
            String[] words = line.split(" ", -1);
            if (words[0].equals("OK")) {
                Increment increment = new Increment(
                        name,
                        Long.parseLong(words[1]),
                        Long.parseLong(words[2]),
                        Long.parseLong(words[3]),
                        Long.parseLong(words[4]));
                increments.add(increment);
                successes.add(increment.done());
            } else if (words[0].equals("CLOSED")) {
                closeMillis = Math.max(closeMillis, Long.parseLong(words[1]));
                closed = ", closed in " + words[1] + " ms";
            }
        }
        neverClosed += end.what().equals("stop") && closed.isEmpty() ? 1 : 0;
        String life = "  " + name + " from " + seconds(start.time() - zero) + " to " + seconds(end.time() - zero) + " ("
                + end.what() + closed + "): ";
        if (successes.isEmpty()) {
            neverServed++;
            lines.add(life + "never served");
            return;
        }
        successes.add(end.time()); // a stall that never ends counts too
        int longest = 0;
        for (int i = 1; i < successes.size() - 1; i++) {
            longest = gapAfter(successes, i) > gapAfter(successes, longest) ? i : longest;
        }
        stallMillis = Math.max(stallMillis, gapAfter(successes, longest));
        startMillis = Math.max(startMillis, successes.get(0) - start.time());
        lines.add(life + "served after " + seconds(successes.get(0) - start.time()) + ", longest stall "
                + gapAfter(successes, longest) + " ms at " + seconds(successes.get(longest) - zero));
    }

    private static long gapAfter(List<Long> times, int index) {
        return times.get(index + 1) - times.get(index);
    }

    /** Each increment must have a higher value and token than all that were done before it was asked for. */
    private void compareIncrements() {
        List<Increment> byEnd = increments.stream()
                .sorted(Comparator.comparingLong(Increment::done))
                .toList();
        increments.sort(Comparator.comparingLong(Increment::asked));
        long highestValue = 0;
        Increment highestToken = new Increment("", 0, 0, 0, 0);
        int next = 0;
        for (Increment increment : increments) {
            for (; next < byEnd.size() && byEnd.get(next).done() < increment.asked(); next++) {
                Increment earlier = byEnd.get(next);
                highestValue = Math.max(highestValue, earlier.value());
                highestToken = earlier.token() > highestToken.token() ? earlier : highestToken;
            }
            lost += increment.value() <= highestValue ? 1 : 0;
            // An owner that locks again before its release has arrived keeps its token.
            boolean isKept = increment.token() == highestToken.token()
                    && increment.instance().equals(highestToken.instance());
            oldTokens += increment.token() > highestToken.token() || isKept ? 0 : 1;
        }
        doubled = increments.size()
                - increments.stream().mapToLong(Increment::value).distinct().count();
    }

    boolean passes(long stallMillisMax, long startMillisMax, boolean mayLose) {
        return neverServed == 0
                && neverClosed == 0
                && oldTokens == 0
                && (mayLose || lost + doubled == 0)
                && stallMillis <= stallMillisMax
                && startMillis <= startMillisMax;
    }

    String summary() {
        return increments.size() + " increments, " + lost + " after a loss, " + doubled + " doubled, " + oldTokens
                + " with an old token; longest stall " + stallMillis + " ms, start " + seconds(startMillis) + ", close "
                + seconds(closeMillis)
                + (neverServed == 0 ? "" : "; " + neverServed + " never served")
                + (neverClosed == 0 ? "" : "; " + neverClosed + " never closed");
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", millis / 1e3);
    }
}
