package io.whatnot.core.state.rules;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.PruneView;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.Deadline;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.tree.Elements;
import io.whatnot.core.state.tree.IdleSearch;
import io.whatnot.core.state.tree.Policies.Policy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manages pruning policies and the sweeps that remove idle elements.
 *
 * <p>The first sweep after an element has been idle for its policy's idle time removes it; it is never removed earlier.
 * Sweeps run as early as possible, but visit an element at most {@link #SWEEPS} times per idle time. The apply thread
 * visits at most {@link #LOOKS_MAX} elements per entry, however many elements and policies exist. A longer sweep
 * continues in later entries.
 */
public final class Pruning {
    /** The maximum number of elements removed in one revision. */
    static final int PRUNED_MAX = 1_000;

    /** The maximum number of elements visited per log entry. */
    static final int LOOKS_MAX = 2_000;

    /** The maximum number of sweeps per idle time. */
    static final int SWEEPS = 16;

    /** The pause of a sweep that used up the entry's budget. A sweep that got no budget waits half as long. */
    private static final long PAUSE_MILLIS = 20;

    private Pruning() {}

    private static long idleSince(long activeMillis, Policy policy) {
        return Math.max(activeMillis, policy.sinceMillis());
    }

    /** Removes one batch of idle elements under a policy, and schedules the next sweep. */
    public static void sweep(Step step, String namespace, AbsolutePath path) {
        State state = step.state;
        Policy policy = state.policies.at(namespace, path);
        if (policy == null) {
            throw new IllegalStateException("a sweep is due at " + path + " in " + namespace + " without a policy");
        }
        long now = step.now();
        if (state.isRecovering()) { // the cluster does not know which paths are locked
            long until = state.recoveringUntilMillis;
            put(
                    state,
                    namespace,
                    path,
                    new Policy(
                            policy.idleAfterMillis(),
                            policy.retainValues(),
                            until,
                            until + policy.idleAfterMillis(),
                            null,
                            0));
            return;
        }
        int looksLeft = LOOKS_MAX - step.looks();
        if (looksLeft <= 0) {
            put(
                    state,
                    namespace,
                    path,
                    policy.goingOnAt(now + PAUSE_MILLIS / 2, policy.cursor(), policy.earliestMillis()));
            return;
        }
        AbsolutePath cursor = policy.cursor();
        long earliest = cursor == null ? now + policy.idleAfterMillis() : policy.earliestMillis();
        Sweep sweep = new Sweep(state, namespace, policy, earliest);
        IdleSearch search = new IdleSearch(
                sweep, looksLeft, Math.min(PRUNED_MAX, state.settings.eventsMax()), state.settings.eventBytesMax());
        boolean isDone = state.elements.findIdle(namespace, path, cursor, search);
        step.looked(search.looks());
        prune(step, namespace, search.found());
        if (state.level() >= FeatureLevel.SIXTEENTH && !search.found().isEmpty()) {
            Registrations.deleteTemporaryParents(
                    step, namespace, path, Cause.EXPIRED); // no sweep looks above its policy
        }
        AbsolutePath last = search.last();
        put(
                state,
                namespace,
                path,
                isDone
                        ? policy.startingAt(Math.max(sweep.earliest, now + policy.idleAfterMillis() / SWEEPS))
                        : policy.goingOnAt(now + PAUSE_MILLIS, last == null ? cursor : last, sweep.earliest));
    }

    private static void prune(Step step, String namespace, List<Elements.Placed> idle) {
        List<Elements.Placed> deepestFirst = new ArrayList<>(idle);
        deepestFirst.sort(Comparator.comparingInt(
                        (Elements.Placed placed) -> placed.path().depth())
                .reversed());
        for (Elements.Placed gone : deepestFirst) {
            step.state.elements.remove(namespace, gone.path());
            Registrations.forget(step.state, namespace, gone.path(), gone.element());
            step.element(
                    namespace,
                    gone.path(),
                    Change.PRUNED,
                    Cause.EXPIRED,
                    Actor.CLUSTER,
                    gone.element(),
                    gone.element());
        }
    }

    /** Decides which elements a policy prunes, and tracks when the next element can be due. */
    private static final class Sweep implements IdleSearch.Rule {
        private final State state;
        private final String namespace;
        private final Policy policy;
        private final boolean areThereOthers;
        long earliest;

        Sweep(State state, String namespace, Policy policy, long earliest) {
            this.state = state;
            this.namespace = namespace;
            this.policy = policy;
            this.areThereOthers = state.policies.in(namespace).size() > 1;
            this.earliest = earliest;
        }

        @Override
        public boolean isAnothers(AbsolutePath path) {
            return areThereOthers && state.policies.at(namespace, path) != null;
        }

        @Override
        public boolean goes(Elements.Placed placed, long activeMillis) {
            long at = idleSince(activeMillis, policy) + policy.idleAfterMillis();
            if (at > state.timeMillis) {
                earliest = Math.min(earliest, at);
                return false;
            }
            boolean holds = !placed.element().value().equals(Value.NONE);
            return !placed.path().isRoot()
                    && placed.element().ephemeralSession() == 0
                    && !(holds && policy.retainValues())
                    && !state.locks.isInUse(namespace, placed.path());
        }

        @Override
        public long bytes(Elements.Placed placed) {
            return Step.eventBytes(placed.path(), placed.element().value().size());
        }
    }

    /** Adds a policy and its next sweep. */
    public static void put(State state, String namespace, AbsolutePath path, Policy policy) {
        state.policies.put(namespace, path, policy);
        if (!policy.never()) {
            state.addDeadline(deadlineOf(namespace, path, policy));
        }
    }

    public static void forget(State state, String namespace, AbsolutePath path) {
        Policy policy = state.policies.at(namespace, path);
        if (policy != null) {
            state.removeDeadline(deadlineOf(namespace, path, policy));
            state.policies.remove(namespace, path);
        }
    }

    /** Removes all policies of a namespace. */
    public static void forgetAll(State state, String namespace) {
        List<AbsolutePath> paths = new ArrayList<>();
        state.policies.in(namespace).forEach(policy -> paths.add(policy.key()));
        paths.forEach(path -> forget(state, namespace, path));
    }

    public static Deadline deadlineOf(String namespace, AbsolutePath path, Policy policy) {
        return Deadline.ofSweep(policy.dueMillis(), namespace, path);
    }

    /** A page of the policies of a namespace. */
    public static Result list(State state, Query.PrunePolicies query) {
        OrderedMap<AbsolutePath, Policy> all = state.policies.in(query.namespace());
        AbsolutePath after = query.after();
        Iterator<OrderedMap.Entry<AbsolutePath, Policy>> rest =
                after == null ? all.iterator() : all.iterator(after, false);
        List<Result.PolicyView> page = new ArrayList<>();
        AnswerRoom room = new AnswerRoom(query.limit());
        while (rest.hasNext() && room.isLeft()) {
            OrderedMap.Entry<AbsolutePath, Policy> next = rest.next();
            Result.PolicyView view = new Result.PolicyView(
                    next.key(), next.value().idleAfterMillis(), next.value().retainValues());
            page.add(view);
            room.take(AnswerRoom.bytes(view));
        }
        return new Result.PrunePolicies(new Revision(state.revision), page, rest.hasNext());
    }

    /** The policy that applies to a registered element, and the element's idle time; null without a policy. */
    public static @Nullable PruneView view(State state, String namespace, AbsolutePath path) {
        OrderedMap.Entry<AbsolutePath, Policy> inForce = state.policies.inForce(namespace, path);
        if (inForce == null) {
            return null;
        }
        Policy policy = inForce.value();
        long since = idleSince(state.elements.activeMillis(namespace, path), policy);
        return new PruneView(
                inForce.key(),
                policy.idleAfterMillis(),
                policy.retainValues(),
                Math.max(0, state.timeMillis - since)); // during recovery, since can be in the future
    }
}
