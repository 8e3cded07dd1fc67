package io.whatnot.core.state.queries;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.State;
import io.whatnot.core.state.keys.KeyBudget;
import io.whatnot.core.state.keys.KeyLease;
import io.whatnot.core.state.keys.KeyPlan;
import io.whatnot.core.state.keys.KeyReads;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.rules.KeyNamespaces;
import io.whatnot.core.state.rules.KeyRights;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Answers the reads of key namespaces from a published state, on any thread. */
public final class KeyQueries {
    private KeyQueries() {}

    /**
     * Returns {@link Result.Keyed}, or a refusal: RECOVERING, NO_SUCH_NAMESPACE, UNSUPPORTED for a namespace with
     * elements, UNAUTHENTICATED, PERMISSION_DENIED, or RESOURCE_EXHAUSTED.
     *
     * @param nowMillis the cluster time, as well as this node knows it
     */
    public static Result answer(State state, String namespace, KeyQuery query, String user, long nowMillis) {
        if (state.isRecovering()) {
            return state.recoveringRefusal();
        }
        KeySpace space = state.keys.space(namespace);
        if (space == null) {
            return KeyNamespaces.missing(state, namespace);
        }
        Refused denied = KeyRights.refuse(state, space, query, user);
        if (denied != null) {
            return denied;
        }
        return switch (query) {
            case KeyQuery.Read read -> read(space, read.operation(), state.revision);
            case KeyQuery.Lease lease ->
                new Result.Keyed(state.revision, lease(space, lease, Math.max(nowMillis, state.timeMillis)));
            case KeyQuery.Leases _ -> new Result.Keyed(state.revision, leases(space));
        };
    }

    private static Result read(KeySpace space, KeyOperation operation, long revision) {
        KeyBudget budget = KeyBudget.ofRead(space);
        KeyPlan plan = new KeyPlan(space, operation, budget);
        KeyResult result = plan.problem(space, revision);
        if (result == null) {
            result = plan.run(get -> KeyReads.get(space, (KeyOperation.Get) get, revision, budget));
        }
        Refused spent = budget.refusal();
        return spent != null ? spent : new Result.Keyed(revision, result);
    }

    private static KeyResult lease(KeySpace space, KeyQuery.Lease query, long nowMillis) {
        KeyLease lease = space.lease(query.lease());
        if (lease == null) {
            return KeyResult.Problem.NO_SUCH_LEASE;
        }
        List<Key> keys = new ArrayList<>();
        if (query.withKeys()) {
            lease.keys().forEach(key -> keys.add(key.key()));
        }
        return new KeyResult.Lease(
                lease.id(), lease.ttlSeconds(), Math.max(0, lease.deadlineMillis() - nowMillis), keys);
    }

    private static KeyResult leases(KeySpace space) {
        List<KeyLease> leases = new ArrayList<>(space.leases().size());
        space.leases().forEach(lease -> leases.add(lease.value()));
        leases.sort(Comparator.comparingLong(KeyLease::deadlineMillis)); // stable, so ids break ties
        return new KeyResult.Leases(leases.stream().map(KeyLease::id).toList());
    }
}
