package io.whatnot.core.state.commands;

import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.Freed;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.Pools;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.rules.Leases;
import io.whatnot.core.state.rules.Namespaces;
import io.whatnot.core.state.rules.PoolRules;
import io.whatnot.core.state.rules.RecoveryRules;
import io.whatnot.core.state.rules.Trees;
import io.whatnot.core.state.rules.WaitCycles;
import io.whatnot.core.state.tree.Elements;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Creates, resizes and removes semaphore pools, and updates their held and waiting claims. Claims themselves are
 * leases: see {@link LeaseCommands}.
 */
final class PoolCommands {
    private PoolCommands() {}

    static Result execute(Step step, Request request, PoolCommand command) {
        State state = step.state;
        Pools.Place place = new Pools.Place(command.namespace(), command.path());
        Pools.Pool pool = state.locks.pools().at(place);
        Refused refused = refuse(step, request, command, pool);
        if (refused != null) {
            return refused;
        }
        if (command instanceof PoolCommand.Create create) {
            return create(step, create, place, pool);
        }
        if (pool == null || pool.isLost()) {
            return new Refused(
                    ErrorCode.NO_SUCH_POOL,
                    "there is no pool at " + place.path() + " in namespace " + place.namespace()
                            + (state.level() < FeatureLevel.SIXTEENTH
                                    ? ""
                                    : ". One that a semaphore has created is removed when it is idle; create it to keep it"));
        }
        if (command instanceof PoolCommand.Resize resize) {
            return resize(step, resize, place, pool);
        }
        if (command instanceof PoolCommand.Remove) {
            return remove(step, place);
        }
        throw new AssertionError(command);
    }

    /** Changing a pool counts as changing all paths that it serves, before or after the change. */
    private static @Nullable Refused refuse(
            Step step, Request request, PoolCommand command, Pools.@Nullable Pool pool) {
        State state = step.state;
        String namespace = command.namespace();
        boolean below =
                (pool != null && pool.prefix()) || (command instanceof PoolCommand.Create create && create.prefix());
        Target target = new Target(command.path(), below ? Scope.PREFIX : Scope.ELEMENT, Mode.EXCLUSIVE);
        Refused refused = RecoveryRules.refuseChange(state, request, namespace, command.lease(), target);
        if (refused != null) {
            return refused;
        }
        refused = command instanceof PoolCommand.Create || state.elements.hasNamespace(namespace)
                ? Namespaces.refuseUse(state, namespace)
                : Namespaces.noSuch(namespace);
        if (refused == null && command instanceof PoolCommand.Create create && create.ifParentExists()) {
            refused = command.path()
                    .parent()
                    .filter(parent -> !parent.isRoot() && Trees.get(state, namespace, parent) == null)
                    .map(missing -> Elements.noParent(command.path()))
                    .orElse(null);
        }
        return refused != null || (command instanceof PoolCommand.Create create && create.temporary())
                ? refused
                : LockGuard.refuseMutation(step, request, namespace, command.lease(), List.of(target));
    }

    private static Result create(Step step, PoolCommand.Create create, Pools.Place place, Pools.@Nullable Pool before) {
        State state = step.state;
        if (before != null && !before.isLost() && create.temporary()) {
            state.locks.pools().setExpiry(place, before.expiresMillis(), before.isTemporary());
            return new Result.Done(new Revision(state.revision));
        }
        if (before != null && !before.isLost() && !before.isTemporary() && !create.purge()) {
            return new Refused(
                    ErrorCode.POOL_EXISTS,
                    "there is already a pool of " + before.size() + " slots at " + place.path()
                            + "; resize it, or purge it, which ends its claims");
        }
        Refused refused = create.purge() ? refuseManyEnds(state, place) : null;
        if (refused == null && (before == null || before.isLost())) {
            refused = refuseOneMore(state, place);
        }
        if (refused == null && before == null) {
            refused = state.refuseGrowth();
        }
        if (refused != null) {
            return refused;
        }
        Namespaces.createIfMissing(step, place.namespace());
        step.revision();
        List<Freed> freed = create.purge() ? endClaims(step, place) : new ArrayList<>();
        state.locks.pools().set(place, create.size(), create.prefix());
        PoolRules.setExpiry(state, place, create.temporary() ? step.now() + PoolCommand.IDLE_MILLIS : 0, false);
        return changed(step, place, create.size(), freed);
    }

    private static @Nullable Refused refuseOneMore(State state, Pools.Place place) {
        int count = state.locks.pools().count(place.namespace());
        if (state.level() < FeatureLevel.NAMESPACE_SETTINGS || count < state.settings.elementsMax()) {
            return null;
        }
        return new Refused(
                ErrorCode.RESOURCE_EXHAUSTED,
                "namespace " + place.namespace() + " has " + count
                        + " pools, which is the limit, so no pool can be created at " + place.path()
                        + "; remove some, or raise the setting elementsMax");
    }

    private static Result resize(Step step, PoolCommand.Resize resize, Pools.Place place, Pools.Pool before) {
        State state = step.state;
        if (resize.size() == before.size() && !before.isTemporary()) {
            return new Result.Done(new Revision(state.revision));
        }
        step.revision();
        state.locks.pools().set(place, resize.size(), before.prefix());
        PoolRules.setExpiry(state, place, 0, false);
        return changed(step, place, resize.size(), new ArrayList<>());
    }

    /**
     * Applies a new size to waiting claims: fails those that are too large, and grants others in order of arrival. Only
     * a pool of size 1 has wait-for edges, so a resize can also unblock other requests or cause a deadlock.
     */
    private static Result changed(Step step, Pools.Place place, long size, List<Freed> freed) {
        State state = step.state;
        state.noteActivity(place.namespace(), place.path(), false);
        for (WaitingRequest waiting : waiting(state, place)) {
            Target claim = waiting.targets().get(0);
            if (claim.slots() > size) {
                freed.addAll(Leases.fail(step, waiting, PoolRules.tooLarge(claim, size)));
            }
        }
        freed.add(new Freed(place.namespace(), Target.claim(place.path(), 1).servedBy(place.path()), true));
        Leases.grantAfter(step, freed);
        if (size == 1) {
            WaitCycles.cutDeadlocks(step);
        }
        return new Result.Done(new Revision(step.revision()));
    }

    private static Result remove(Step step, Pools.Place place) {
        State state = step.state;
        Refused refused = refuseManyEnds(state, place);
        if (refused != null) {
            return refused;
        }
        step.revision();
        List<Freed> freed = endClaims(step, place);
        Refused gone = new Refused(
                ErrorCode.NO_SUCH_POOL,
                "the pool at " + place.path() + " in namespace " + place.namespace() + " was removed");
        for (WaitingRequest waiting : waiting(state, place)) {
            freed.addAll(Leases.fail(step, waiting, gone));
        }
        PoolRules.remove(state, place);
        state.noteActivity(place.namespace(), place.path(), false);
        Leases.grantAfter(step, freed); // owners that waited for the pool may have blocked lock requests
        return new Result.Done(new Revision(step.revision()));
    }

    private static List<Freed> endClaims(Step step, Pools.Place place) {
        List<Freed> freed = new ArrayList<>();
        for (Lease claim : claims(step.state, place)) {
            freed.addAll(Leases.endLease(step, claim, Cause.ADMIN));
            Leases.tellLost(step, claim, Cause.ADMIN);
        }
        return freed;
    }

    /** Refuses to end a pool's claims if the events would exceed the limit for one revision. */
    private static @Nullable Refused refuseManyEnds(State state, Pools.Place place) {
        Pools.Pool pool = state.locks.pools().at(place);
        long count = pool == null ? 0 : pool.claims().size();
        long bytes = 0;
        if (count <= state.settings.eventsMax()) {
            for (Lease claim : claims(state, place)) {
                bytes += Step.eventBytes(
                        claim.targets().get(0).path(), claim.label().length());
            }
        }
        if (count <= state.settings.eventsMax() && bytes <= state.settings.eventBytesMax()) {
            return null;
        }
        return new Refused(
                ErrorCode.RESOURCE_EXHAUSTED,
                "ending the " + count + " claims on the pool at " + place.path()
                        + " would exceed the limit for one command: " + state.settings.eventsMax() + " events or "
                        + state.settings.eventBytesMax() + " bytes; shrink the pool and wait, or revoke some claims");
    }

    private static List<Lease> claims(State state, Pools.Place place) {
        return state.locks.trace().claimsOf(place, Integer.MAX_VALUE).stream()
                .map(obstacle -> Objects.requireNonNull(obstacle.lease()))
                .toList();
    }

    private static List<WaitingRequest> waiting(State state, Pools.Place place) {
        return state.locks.trace().claimantsOf(place, WaitingRequest.NOT_ARRIVED, Integer.MAX_VALUE).stream()
                .map(obstacle -> Objects.requireNonNull(obstacle.request()))
                .toList();
    }
}
