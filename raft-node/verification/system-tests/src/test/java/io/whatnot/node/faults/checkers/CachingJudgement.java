package io.whatnot.node.faults.checkers;

import io.whatnot.node.faults.clients.UseLoad;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Judges the workloads of cached leases, W15 to W19, and counts what they did. C2, C4 and C5 are checked in the clients. A run in
 * which the other workloads got on, but these did not reach what they are for, fails.
 */
final class CachingJudgement {
    private static final Set<String> KINDS =
            Set.of("use", "nested", "fenced", "owned", "beside", "keep", "recall", "update");
    /** After so many operations of the other workloads, no count is 0 by chance. */
    private static final long OPERATIONS_TO_JUDGE = 20_000;

    private final BiConsumer<String, String> violated;
    private final LeaseChecker leases;
    private final UseChecker uses;
    private final DeadlockChecker deadlocks;

    /** The beginnings of the operations that have not ended. */
    private final Map<String, Line> open = new HashMap<>();

    private final Set<String> usedLeases = new HashSet<>();
    private final Set<String> ownersWithHits = new HashSet<>();
    private long granted;
    private long hits;
    private long locks;
    private long recalls;
    private long deadlocksThroughHits;
    private long reads;
    private long loads;
    private long updates;
    private long vanished;

    CachingJudgement(Losses losses, BiConsumer<String, String> violated) {
        this.violated = violated;
        this.leases = new LeaseChecker(losses, (rule, words) -> violated.accept("C1, as " + rule, words));
        this.uses = new UseChecker(losses, violated);
        this.deadlocks = new DeadlockChecker(losses, (rule, words) -> violated.accept("C3, as " + rule, words));
    }

    /** Takes in a line if it is of these workloads, and returns whether it is. */
    boolean read(Line line) {
        if (line.kind() == 'c') {
            noted(line);
            return true;
        }
        if (line.kind() == 'b' && KINDS.contains(line.word(0))) {
            open.put(line.what(), line);
        }
        Line began = open.get(line.what());
        if (began == null) {
            return false;
        }
        switch (line.kind()) {
            case 'b' -> begin(line);
            case 'q' -> deadlocks.queued(line);
            case 'g' -> granted(began, line);
            case 'k' -> {
                leases.proven(line);
                deadlocks.proven(line);
            }
            case 'a' -> answer(began, line);
            default -> throw new IllegalArgumentException("no line of a history: " + line);
        }
        return true;
    }

    private void begin(Line line) {
        switch (line.word(0)) {
            case "use", "nested" -> {
                leases.asked(line);
                uses.asked(line);
                if (line.word(0).equals("nested")) {
                    deadlocks.asked(line);
                }
            }
            case "fenced", "owned", "beside" -> {
                leases.changing(line);
                uses.changing(line);
            }
            default -> {
                // only counted
            }
        }
    }

    private void granted(Line began, Line line) {
        leases.granted(line);
        uses.granted(line);
        deadlocks.granted(line);
        if (line.number(0) == UseLoad.NO_TOKEN) {
            locks++;
            return;
        }
        granted++;
        if (!usedLeases.add(line.word(0) + " " + line.word(1))) {
            hits++;
            if (began.word(0).equals("nested")) {
                ownersWithHits.add(began.word(2));
            }
        }
    }

    private void answer(Line began, Line line) {
        open.remove(line.what());
        leases.answered(line);
        uses.answered(line);
        deadlocks.answered(line);
        if (line.word(0).equals("ok")) {
            recalls += began.word(0).equals("recall") ? 1 : 0;
            updates += began.word(0).equals("update") ? 1 : 0;
        } else if (line.words().contains("DEADLOCK") && line.words().stream().anyMatch(ownersWithHits::contains)) {
            deadlocksThroughHits++;
        }
    }

    private void noted(Line line) {
        if (line.word(0).equals("seen")) {
            uses.seen(line);
        } else if (line.word(0).equals("vanished")) {
            vanished++;
        } else {
            reads += line.number(1);
            loads += line.number(2);
        }
    }

    /** @param operations how many the other workloads have begun */
    void conclude(long operations) {
        leases.conclude();
        uses.conclude();
        deadlocks.conclude();
        List<String> lacking = new ArrayList<>();
        require(hits * 4 > granted, "hits in a quarter of the uses", lacking);
        require(locks > 0, "cached locks", lacking);
        require(recalls > 0, "recalls", lacking);
        require(deadlocksThroughHits > 0, "deadlocks through hits", lacking);
        require((reads - loads) * 10 > reads, "hits in a tenth of the caches' reads", lacking);
        require(updates > 0, "updates", lacking);
        if (operations >= OPERATIONS_TO_JUDGE && !lacking.isEmpty()) {
            violated.accept("a run tests C1 to C4", "after " + operations + " operations it lacks " + lacking);
        }
    }

    private static void require(boolean isThere, String what, List<String> lacking) {
        if (!isThere) {
            lacking.add(what);
        }
    }

    /** How much there was to judge. */
    List<String> summary() {
        return List.of(
                "C1: " + granted + " uses and leases beside them, " + hits + " hits, " + locks + " cached locks",
                "C2: " + recalls + " idle leases recalled",
                "C3: " + deadlocks.summary() + ", " + deadlocksThroughHits + " deadlocks through hits",
                "C4: " + reads + " reads of coherent caches, " + (reads - loads) + " hits, " + updates + " updates",
                "C5: " + vanished + " writers ended before their invalidation");
    }
}
