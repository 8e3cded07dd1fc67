package io.whatnot.client.simulation;

import io.whatnot.client.simulation.Simulator.Outcome;
import io.whatnot.core.testing.simulation.Shrinker;
import java.util.List;
import java.util.Optional;

/** One seed, run twice: it must be fine, and the same both times. What fails is made short, and told. */
record SeedRun(long seed, Outcome outcome, Optional<String> failure) {
    private static final int SHRINKING_TRIES = Integer.getInteger("simulation.shrink", 60);
    /** For planted bugs, which a second run does not help to find. */
    private static final boolean ONCE = Boolean.getBoolean("simulation.once");

    private static final int LINES_TOLD = Integer.getInteger("simulation.lines", 120);

    /** One of the worlds of a seed. */
    @FunctionalInterface
    private interface Runner<T> {
        Outcome run(long seed, List<T> steps, boolean recording);
    }

    /** Runs all worlds of a seed. Without steps, it leaves out the busy one. */
    static SeedRun of(long seed, int stepCount) {
        SeedRun first = stepCount == 0
                ? ofQuietWorld(seed)
                : ofBusyWorld(seed, stepCount).and(ofQuietWorld(seed));
        return first.and(ofForgetfulWorld(seed));
    }

    private SeedRun and(SeedRun other) {
        return new SeedRun(seed, outcome.and(other.outcome), failure.or(other::failure));
    }

    /** Runs only the world with one fault at a time. */
    static SeedRun ofQuietWorld(long seed) {
        return of(seed, "--steps 0", RecoverySimulator.faults(seed), RecoverySimulator::run);
    }

    /** Runs only the world whose cluster loses its memory. */
    static SeedRun ofForgetfulWorld(long seed) {
        return of(seed, "--steps 0", LossSimulator.losses(seed), LossSimulator::run);
    }

    /** Runs only the world of etcd's clients. */
    static SeedRun ofEtcdWorld(long seed, int faultCount) {
        return of(seed, "--etcd --steps " + faultCount, EtcdSimulator.faults(seed, faultCount), EtcdSimulator::run);
    }

    /** Runs only the world of cached leases. It repeats only every tenth seed, which leaves time for more seeds. */
    static SeedRun ofCachingWorld(long seed, int rounds) {
        List<CachingSimulator.Move> moves = CachingSimulator.moves(seed, rounds);
        return of(seed, "--caching --steps " + rounds, moves, CachingSimulator::run, seed % 10 == 0);
    }

    /** Runs only the world in which faults overlap. */
    static SeedRun ofBusyWorld(long seed, int stepCount) {
        return of(seed, "--steps " + stepCount, Simulator.steps(seed, stepCount), Simulator::run);
    }

    private static <T> SeedRun of(long seed, String options, List<T> steps, Runner<T> runner) {
        return of(seed, options, steps, runner, true);
    }

    private static <T> SeedRun of(long seed, String options, List<T> steps, Runner<T> runner, boolean isRepeated) {
        Outcome outcome = runner.run(seed, steps, false);
        Outcome again = ONCE || !isRepeated ? outcome : runner.run(seed, steps, false);
        if (outcome.hash() != again.hash()) {
            return new SeedRun(
                    seed,
                    outcome,
                    Optional.of(command(seed, options) + "\nThe same seed did not do the same twice: "
                            + Long.toHexString(outcome.hash()) + " and " + Long.toHexString(again.hash())));
        }
        return new SeedRun(
                seed,
                outcome,
                outcome.isFine() ? Optional.empty() : Optional.of(tell(seed, options, steps, runner, outcome)));
    }

    private static <T> String tell(long seed, String options, List<T> steps, Runner<T> runner, Outcome outcome) {
        StringBuilder words = new StringBuilder("Seed " + seed + " breaks:\n");
        outcome.violations()
                .forEach(violation -> words.append("  ").append(violation).append('\n'));
        words.append("Once more:\n  ").append(command(seed, options)).append('\n');
        List<T> fewer = Shrinker.shrink(
                steps,
                SHRINKING_TRIES,
                some -> runner.run(seed, some, false).guarantee().equals(outcome.guarantee()));
        Outcome shortest = runner.run(seed, fewer, true);
        words.append("Of its ")
                .append(steps.size())
                .append(" steps these ")
                .append(fewer.size())
                .append(" suffice; the last of what happens then:\n");
        List<String> lines = shortest.lines();
        lines.subList(Math.max(0, lines.size() - LINES_TOLD), lines.size())
                .forEach(line -> words.append(line).append('\n'));
        shortest.violations()
                .forEach(violation -> words.append("  ").append(violation).append('\n'));
        return words.toString();
    }

    private static String command(long seed, String options) {
        return "scripts/checks/simulate --seed " + seed + " --seeds 1 " + options;
    }
}
