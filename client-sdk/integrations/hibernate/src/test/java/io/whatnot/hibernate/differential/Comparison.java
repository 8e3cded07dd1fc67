package io.whatnot.hibernate.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Runs programs with and without the cache. */
final class Comparison implements AutoCloseable {
    private static final String TABLE = "table ";

    final List<Family> families;
    final Side cached;

    private final Side plain;
    private long visits;
    private long excusedVisits;

    Comparison(Variant variant, Predicate<Family> chosen) {
        ClassLoader loader = variant.newLoader();
        this.families = Family.all(loader).stream().filter(chosen).toList();
        this.plain = new Side(false, variant, loader, families);
        this.cached = new Side(true, variant, loader, families);
    }

    /** @param visits the program up to the visit that differs */
    private record Difference(List<Visit> visits, String without, String with) {
        @Override
        public String toString() {
            return visits.stream().map(visit -> visit + "\n").collect(Collectors.joining()) + "without the cache: "
                    + without + "\nwith the cache:    " + with + "\n";
        }
    }

    /** Returns the shortest part of the program that still shows a difference, and that difference. */
    Optional<String> check(Family family, List<Visit> program) {
        return run(family, program).map(found -> shrink(family, found).toString());
    }

    Optional<String> firstDifference(Family family, List<Visit> program) {
        return run(family, program).map(Difference::toString);
    }

    private Optional<Difference> run(Family family, List<Visit> program) {
        plain.reset(family);
        cached.reset(family);
        Set<String> tables = plain.tablesOf(family);
        for (int i = 0; i < program.size(); i++) {
            List<String> without = outcome(plain, family, program.get(i), tables);
            List<String> with = outcome(cached, family, program.get(i), tables);
            visits++;
            if (without.equals(with)) {
                continue;
            }
            if (hasStoppedALostUpdate(program.get(i), with)) { // the rows differ from here on
                return Optional.empty();
            }
            List<Visit> sofar = program.subList(0, i + 1);
            for (int line = 0; line < Math.min(without.size(), with.size()); line++) {
                if (without.get(line).equals(with.get(line))
                        || showsFormerTarget(program.get(i), without.get(line), with.get(line))) {
                    continue;
                }
                // Hibernate itself fails to build some subselects. A hit needs none.
                if (!family.loadsNeighboursEarly() || !without.get(line).endsWith("throws NullPointerException")) {
                    return Optional.of(new Difference(sofar, without.get(line), with.get(line)));
                }
                if (!rows(plain, tables).equals(rows(cached, tables))) { // only one side has rolled back
                    excusedVisits += program.size() - i;
                    visits += program.size() - i - 1;
                    return Optional.empty();
                }
                break;
            }
            excusedVisits++;
        }
        return Optional.empty();
    }

    /** Another session has written in between. Hibernate alone overwrites that, but a write after a hit verifies its row. */
    private static boolean hasStoppedALostUpdate(Visit visit, List<String> with) {
        return with.contains(Side.STALE_HIT)
                && visit.steps().stream().anyMatch(step -> step.text().matches("(?s)(meanwhile|in a child session).*"));
    }

    /** The share of all visits that have differed for a known reason, or could not be compared after that. */
    double excusedShare() {
        return (double) excusedVisits / Math.max(1, visits);
    }

    /**
     * Hibernate remembers the unique keys of the rows that it loads, and goes on resolving references by them after the session has changed
     * them. After a hit it asks the database.
     */
    private static boolean showsFormerTarget(Visit visit, String without, String with) {
        String absent = "(passport|supplier)=null";
        return !without.startsWith(TABLE)
                && visit.toString().matches("(?s).*(\\.(citizen|code) = |(delete from|update) (Passport|Supplier)).*")
                && with.split(absent, -1).length > without.split(absent, -1).length;
    }

    private static List<String> outcome(Side side, Family family, Visit visit, Set<String> tables) {
        List<String> lines = new ArrayList<>(side.run(visit));
        lines.removeIf(line ->
                (family.loadsNeighboursEarly() || asksForAnotherSpelling(visit)) && line.startsWith(Side.AFTERWARDS));
        lines.addAll(rows(side, tables));
        return lines;
    }

    private static List<String> rows(Side side, Set<String> tables) {
        return tables.stream()
                .map(table -> TABLE + table + ": " + side.database().rowsOf(table))
                .toList();
    }

    /** A miss of such an entity's collection loads that of the row's own spelling, which is a lazy neighbour. */
    private static boolean asksForAnotherSpelling(Visit visit) {
        return visit.toString().matches("(?s).*ByText#[5-8].*");
    }

    private Difference shrink(Family family, Difference first) {
        Difference least = first;
        for (int size : List.of(8, 1, 1)) {
            for (int end = least.visits.size() - 1; end > 0; end = Math.min(end - size, least.visits.size() - 1)) {
                List<Visit> fewer = new ArrayList<>(least.visits);
                fewer.subList(Math.max(0, end - size), end).clear();
                least = run(family, fewer).orElse(least);
            }
            least = size == 1 ? withFewerSteps(family, least) : least;
        }
        return least;
    }

    private Difference withFewerSteps(Family family, Difference first) {
        Difference least = first;
        for (int i = 0; i < least.visits.size(); i++) {
            for (int step = least.visits.get(i).steps().size() - 1; step >= 0 && i < least.visits.size(); step--) {
                List<Step> steps = new ArrayList<>(least.visits.get(i).steps());
                if (steps.size() > 1) {
                    steps.remove(step);
                    List<Visit> fewer = new ArrayList<>(least.visits);
                    fewer.set(i, fewer.get(i).with(steps));
                    least = run(family, fewer).orElse(least);
                }
            }
        }
        return least;
    }

    @Override
    public void close() {
        plain.close();
        cached.close();
    }
}
