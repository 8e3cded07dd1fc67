package io.whatnot.core.state.cost;

import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.lock.CycleSearch;
import io.whatnot.core.state.queries.WorkEstimate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** Does for a state machine what a leader does: it fills entries, ticks, and searches for cycles. It counts the steps. */
final class Leader {
    /** Far beyond what a test allows, so that a cubic pattern ends in a moment. */
    private static final long STEPS_MAX = 3_000_000_000L;

    private final NamespaceStateMachine machine = new NamespaceStateMachine();
    private final int batch;
    private final Consumer<Applied> observer;
    private final Deque<Request> queue = new ArrayDeque<>();
    private long timeMillis = 1;

    long steps;
    long longestEntry;
    long longestSearch;

    /** After the chore. A drop that is refused for its size leaves all the work that a smaller run is spared. */
    boolean hasNamespace;

    /** The searches that have found something. */
    int searches;

    Leader(int batch, Consumer<Applied> observer) {
        this.batch = batch;
        this.observer = observer;
        machine.apply(new Entry(timeMillis, List.of(), Integer.getInteger("cost.level", FeatureLevel.NEWEST)));
    }

    State state() {
        return machine.state();
    }

    void submit(Request request) {
        queue.add(request);
    }

    Result answer(Request request) {
        return apply(List.of(request)).results().get(0);
    }

    void passTo(long millis) {
        timeMillis = Math.max(timeMillis, millis);
    }

    long now() {
        return timeMillis;
    }

    /** Applies entries until no request is queued and nothing is due. */
    void drain() {
        while (!queue.isEmpty() || state().nextDeadlineMillis() <= timeMillis) {
            List<Request> requests = new ArrayList<>();
            long work = 0;
            while (!queue.isEmpty() && requests.size() < batch && work < WorkEstimate.ENTRY_MAX) {
                work += WorkEstimate.of(state(), queue.element());
                requests.add(queue.remove());
            }
            apply(requests);
        }
    }

    /** Returns whether it has found something. */
    boolean searchForCycles() {
        List<ClusterCommand.ResolveWaits> found = new ArrayList<>();
        longestSearch = Math.max(
                longestSearch, StepCount.of(() -> found.addAll(CycleSearch.search(state().locks())), STEPS_MAX));
        searches += found.isEmpty() ? 0 : 1;
        found.forEach(command -> answer(new Request(0, 0, 0, List.of(), "", command.at(state().level()))));
        return !found.isEmpty();
    }

    private Applied apply(List<Request> requests) {
        Applied[] applied = new Applied[1];
        long entry = StepCount.of(() -> applied[0] = machine.apply(new Entry(timeMillis, requests)), STEPS_MAX - steps);
        steps += entry;
        longestEntry = Math.max(longestEntry, entry);
        observer.accept(applied[0]);
        return applied[0];
    }
}
