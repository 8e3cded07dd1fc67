package io.whatnot.compare;

import static io.whatnot.compare.Cell.ours;

import io.whatnot.compare.Results.Ratio;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Collectors;

/** The ratios that Whatnot wants to have, beside the measured ones, in Markdown. */
final class Targets {
    /** If the aim is below the limit, the ratio is one of times, and lower is better. */
    private record Target(String workload, String against, Cell ours, Cell theirs, double limit, double aim) {
        String line(Ratio ratio) {
            String range = ratio.rounds() == 1
                    ? "measured once"
                    : Table.ratio(ratio.min()) + " to " + Table.ratio(ratio.max()) + " in " + ratio.rounds()
                            + " rounds";
            String reached = reaches(ratio, aim) ? "the aim" : reaches(ratio, limit) ? "the limit" : "neither";
            return "| "
                    + String.join(
                            " | ",
                            workload,
                            against,
                            bound(limit),
                            bound(aim),
                            Table.ratio(ratio.median()),
                            range,
                            reached)
                    + " |\n";
        }

        private boolean reaches(Ratio ratio, double bound) {
            return aim < limit ? ratio.median() <= bound : ratio.median() >= bound;
        }

        private String bound(double value) {
            return (aim < limit ? "≤ " : "≥ ")
                    + BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
        }
    }

    private static final List<Target> ALL = List.of(
            new Target(
                    "a cached lock, one worker",
                    "Redis",
                    ours(Row.CACHED_1),
                    new Cell(Row.LOCKS_1, Contender.REDIS),
                    30,
                    200),
            new Target(
                    "cached locks, 95 % on own paths",
                    "Redis", ours(Row.OWN_PATHS_CACHED), new Cell(Row.OWN_PATHS, Contender.REDIS), 1.5, 5),
            new Target(
                    "two clients in turns, cached", "a plain lease", ours(Row.TURNS_CACHED), ours(Row.TURNS), 0.8, 1),
            new Target(
                    "a hit in `CoherentCache`",
                    "Caffeine with expiry",
                    ours(Row.CACHE_HITS),
                    new Cell(Row.CACHE_HITS, Contender.CAFFEINE),
                    0.8,
                    0.9),
            new Target(
                    "a hit with 100 caches", "the same with one", ours(Row.MANY_CACHES), ours(Row.ONE_CACHE), 0.5, 0.9),
            new Target(
                    "the time of `update` with 10 readers",
                    "a plain lock and release",
                    ours(Row.UPDATE),
                    ours(Row.LOCK_TIME),
                    3,
                    2),
            new Target(
                    "hand-overs 20 s after the start",
                    "the same when warm",
                    ours(Row.NEW_HAND_OVERS),
                    ours(Row.HAND_OVERS),
                    0.5,
                    0.8),
            likeTheRelease("locks of one platform thread", Row.THREADS_1),
            likeTheRelease("locks of 64 platform threads", Row.THREADS_64),
            likeTheRelease("locks of 256 platform threads", Row.THREADS_256),
            new Target(
                    "locks of 256 virtual threads",
                    "platform threads",
                    ours(Row.VIRTUAL_256),
                    ours(Row.THREADS_256),
                    0.9,
                    1),
            of(Row.MIX_3_1, Contender.INFINISPAN, 0.4, 1),
            of(Row.MIX_3_10, Contender.INFINISPAN, 0.4, 1),
            of(Row.MIX_12_1, Contender.INFINISPAN, 0.8, 2),
            of(Row.MIX_12_10, Contender.INFINISPAN, 0.8, 2),
            of(Row.LOADS, Contender.INFINISPAN, 1.2, 1),
            new Target(
                    "the time of `invalidate` with 50 readers",
                    "the same with 10",
                    ours(Row.READERS_50),
                    ours(Row.READERS_10),
                    5,
                    3),
            of(Row.LOCKS_1, Contender.HAZELCAST, 1.8, 2.5),
            of(Row.LOCKS_64, Contender.REDIS, 0.75, 1),
            of(Row.HAND_OVERS, Contender.RELEASE, 0.95, 1.2),
            of(Row.REFUSALS, Contender.RELEASE, 0.95, 1.2),
            plain("plain locks, one worker", Row.LOCKS_1, 2.3, 4),
            plain("plain locks, 64 workers", Row.LOCKS_64, 6.5, 10),
            plain("plain locks, 256 workers", Row.LOCKS_256, 8, 16),
            new Target(
                    "plain locks, one worker",
                    "the floor",
                    ours(Row.LOCKS_1),
                    new Cell(Row.LOCKS_1, Contender.FLOOR),
                    0.25,
                    0.5),
            new Target(
                    "one worker in the first 20 s",
                    "the last release",
                    ours(Row.FIRST_LOCKS),
                    new Cell(Row.FIRST_LOCKS, Contender.RELEASE),
                    1,
                    2),
            of(Row.DELIVERIES, Contender.RELEASE, 0.95, 2),
            plain("the time of an event", Row.EVENT, 0.8, 0.5));

    private Targets() {}

    private static Target of(Row row, Contender other, double limit, double aim) {
        return new Target(row.title, other.title, ours(row), new Cell(row, other), limit, aim);
    }

    private static Target likeTheRelease(String workload, Row row) {
        return new Target(workload, "the last release", ours(row), new Cell(row, Contender.RELEASE), 0.95, 1);
    }

    private static Target plain(String workload, Row row, double limit, double aim) {
        return new Target(workload, "ZooKeeper", ours(row), new Cell(row, Contender.ZOOKEEPER), limit, aim);
    }

    /** Nothing if the results have no target's two cells. */
    static String table(Results results) {
        String lines = ALL.stream()
                .flatMap(target -> results.ratio(target.ours, target.theirs).map(target::line).stream())
                .collect(Collectors.joining());
        return lines.isEmpty()
                ? ""
                : "\n| target | against | limit | aim | ratio | range | reaches |\n|---|---|--:|--:|--:|---|---|\n"
                        + lines;
    }
}
