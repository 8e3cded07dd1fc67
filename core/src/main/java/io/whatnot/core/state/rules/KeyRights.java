package io.whatnot.core.state.rules;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Branch;
import io.whatnot.core.model.KeyOperation.Delete;
import io.whatnot.core.model.KeyOperation.Get;
import io.whatnot.core.model.KeyOperation.Put;
import io.whatnot.core.model.KeyPaths;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Right;
import io.whatnot.core.state.State;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.access.Rights;
import io.whatnot.core.state.keys.KeyLease;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.map.OrderedMap;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Defines which right each key command and key query needs. A key needs the right at its path. A range needs it on the
 * whole subtree that contains the range, or on all names with the beginning that its keys share. So no answer is filtered,
 * and no count reveals a hidden key. Both lists of a branch are checked, so a refusal does not reveal how a condition came
 * out.
 */
public final class KeyRights {
    private final Rights rights;
    private final String user;
    private final String namespace;

    private KeyRights(Access access, String user, String namespace) {
        this.rights = access.rights(user);
        this.user = user;
        this.namespace = namespace;
    }

    /** Whether a user has a right for all keys of a range; always true without access control. */
    public static boolean allows(Access access, String user, Right right, String namespace, KeyRange range) {
        return !access.isOn() || new KeyRights(access, user, namespace).need(right, range) == null;
    }

    /** Refuses a command that its user may not run; null if allowed. */
    public static @Nullable Refused refuse(State state, KeySpace space, KeyCommand command) {
        if (!state.access.isOn()) {
            return null;
        }
        KeyRights check = new KeyRights(state.access, command.user(), space.name());
        Refused stranger = check.refuseStranger(state);
        return stranger != null ? stranger : check.refuse(space, command);
    }

    /** Refuses a query that the user may not ask; null if allowed. */
    public static @Nullable Refused refuse(State state, KeySpace space, KeyQuery query, String user) {
        if (!state.access.isOn()) {
            return null;
        }
        KeyRights check = new KeyRights(state.access, user, space.name());
        Refused stranger = check.refuseStranger(state);
        return stranger != null ? stranger : check.refuse(space, query);
    }

    private @Nullable Refused refuseStranger(State state) {
        Refused unknown = AccessRules.refuseSession(state, user);
        if (unknown != null || rights.allowsSomewhere(namespace)) {
            return unknown;
        }
        return denied("use namespace " + namespace + ": no role of this user allows anything there");
    }

    private @Nullable Refused refuse(KeySpace space, KeyCommand command) {
        if (command instanceof KeyCommand.Write write) {
            return refuse(space, write.operation());
        }
        if (command instanceof KeyCommand.KeepAlive keepAlive) {
            return needForKeys(Right.WRITE, space, keepAlive.lease());
        }
        if (command instanceof KeyCommand.Revoke revoke) {
            return needForKeys(Right.DELETE, space, revoke.lease());
        }
        if (command instanceof KeyCommand.Compact) {
            return need(Right.ADMIN, AbsolutePath.ROOT, true);
        }
        return command instanceof KeyCommand.Grant ? null : AccessRules.noRule(command);
    }

    private @Nullable Refused refuse(KeySpace space, KeyQuery query) {
        if (query instanceof KeyQuery.Read read) {
            return refuse(space, read.operation());
        }
        if (query instanceof KeyQuery.Lease lease) {
            return lease.withKeys() ? needForKeys(Right.READ, space, lease.lease()) : null;
        }
        return query instanceof KeyQuery.Leases ? null : AccessRules.noRule(query);
    }

    private @Nullable Refused refuse(KeySpace space, KeyOperation operation) {
        if (operation instanceof Get get) {
            return need(Right.READ, get.range());
        }
        if (operation instanceof Put put) {
            return refusePut(space, put);
        }
        if (operation instanceof Delete delete) {
            Refused refused = need(Right.DELETE, delete.range());
            return refused == null && delete.returnsPrevious() ? need(Right.READ, delete.range()) : refused;
        }
        Branch branch = (Branch) operation;
        Refused refused = first(branch.conditions(), (KeyComparison each) -> need(Right.READ, each.range()));
        refused = refused != null ? refused : first(branch.then(), each -> refuse(space, each));
        return refused != null ? refused : first(branch.otherwise(), each -> refuse(space, each));
    }

    private @Nullable Refused refusePut(KeySpace space, Put put) {
        AbsolutePath path = KeyPaths.deciding(put.key());
        Refused refused = need(Right.WRITE, path, false);
        if (refused == null && put.returnsPrevious()) {
            refused = need(Right.READ, path, false);
        }
        if (refused != null || put.lease() == 0) {
            return refused;
        }
        KeyRecord record = space.get(put.key());
        if (record != null && record.lease() == 0) { // as with a ttl for a permanent element
            refused = need(Right.DELETE, path, false);
        }
        // A foreign key on a lease would keep the lease's owner from prolonging it.
        return refused != null ? refused : needForKeys(Right.WRITE, space, put.lease());
    }

    /** The refusal does not name the key, which the user may be unable to read. */
    private @Nullable Refused needForKeys(Right right, KeySpace space, long id) {
        KeyLease lease = space.lease(id);
        if (lease == null || lease.keys().isEmpty() || need(right, spanOf(lease.keys())) == null) {
            return null;
        }
        for (Iterator<OrderedMap.Entry<Key, Boolean>> keys = lease.keys().iterator(); keys.hasNext(); ) {
            if (!rights.allows(right, namespace, KeyPaths.deciding(keys.next().key()))) {
                return denied(right + " every key of key lease " + id + " in namespace " + namespace);
            }
        }
        return null;
    }

    /** One check of this range usually saves a check for each key. */
    private static KeyRange spanOf(OrderedMap<Key, Boolean> keys) {
        return new KeyRange(
                Objects.requireNonNull(keys.first()).key(),
                Objects.requireNonNull(keys.last()).key().next());
    }

    private @Nullable Refused need(Right right, KeyRange range) {
        Refused refused = need(right, KeyPaths.containing(range), !range.isOneKey());
        return refused == null || range.isOneKey() || !hasAllowedBeginning(right, range) ? refused : null;
    }

    private boolean hasAllowedBeginning(Right right, KeyRange range) {
        for (AbsolutePath beginning : rights.allowedBeginnings(right, namespace)) {
            Key prefix = KeyPaths.keyOf(beginning);
            if (prefix != null && KeyRange.withPrefix(prefix).encloses(range)) {
                return true;
            }
        }
        return false;
    }

    private @Nullable Refused need(Right right, AbsolutePath path, boolean below) {
        return AccessRules.refuse(rights, user, right, namespace, path, below, rights.deciding(right, namespace, path));
    }

    private Refused denied(String what) {
        return new Refused(
                ErrorCode.PERMISSION_DENIED,
                "user " + user + " may not " + what + "; ask an administrator of the cluster");
    }

    private static <T> @Nullable Refused first(List<T> items, Function<T, @Nullable Refused> check) {
        for (T item : items) {
            Refused refused = check.apply(item);
            if (refused != null) {
                return refused;
            }
        }
        return null;
    }
}
