package io.whatnot.node.members.elastic.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A state of a model in discrete time, and the way to it. Equal if the variables are. */
final class State {
    final byte[] values;
    final @Nullable State before;
    final String step;

    State(byte[] values, @Nullable State before, String step) {
        this.values = values;
        this.before = before;
        this.step = step;
    }

    int get(int variable) {
        return values[variable];
    }

    State next(String by) {
        return new State(values.clone(), this, by);
    }

    State with(int variable, int value) {
        values[variable] = (byte) value;
        return this;
    }

    State clear(int... variables) {
        Arrays.stream(variables).forEach(variable -> values[variable] = 0);
        return this;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof State state && Arrays.equals(values, state.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    /** A broken promise, and the shortest way there. */
    record Violation(String promise, List<String> steps) {}

    /** What a search has found. */
    record Result(int states, boolean hasGranted, Optional<Violation> violation) {}

    /**
     * Visits all states that follow this one, breadth first.
     *
     * @param grants whether a new generation grants leases
     * @param broken the promise that a state breaks, or null
     */
    Result explore(
            Function<State, List<State>> steps, Predicate<State> grants, Function<State, @Nullable String> broken) {
        Set<State> seen = new HashSet<>(Set.of(this));
        Queue<State> queue = new ArrayDeque<>(seen);
        boolean hasGranted = false;
        while (!queue.isEmpty()) {
            State state = queue.remove();
            hasGranted |= grants.test(state);
            String promise = broken.apply(state);
            if (promise != null) {
                return new Result(seen.size(), hasGranted, Optional.of(new Violation(promise, state.way())));
            }
            steps.apply(state).stream().filter(seen::add).forEach(queue::add);
        }
        return new Result(seen.size(), hasGranted, Optional.empty());
    }

    private List<String> way() {
        List<String> steps = new ArrayList<>();
        for (State each = this; each.before != null; each = each.before) {
            steps.add(0, each.step);
        }
        return steps;
    }
}
