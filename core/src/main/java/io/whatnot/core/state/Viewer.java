package io.whatnot.core.state;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.access.Rights;
import io.whatnot.core.state.session.Session;
import org.jspecify.annotations.Nullable;

/** Somebody who reads: what he is shown depends on what he may read. */
public final class Viewer {
    /** One who sees everything, as all do without access control. */
    public static final Viewer OF_EVERYTHING = new Viewer("", null);

    private final String user;
    /** Null if he may see everything. */
    private final @Nullable Rights rights;

    private Viewer(String user, @Nullable Rights rights) {
        this.user = user;
        this.rights = rights;
    }

    /** A user, or somebody who has not shown who he is, by the rights as they are in a state. */
    public static Viewer of(Access access, String user) {
        return access.isOn() ? new Viewer(user, access.rights(user)) : new Viewer(user, null);
    }

    /** Who it is; empty if that is not known. */
    String user() {
        return user;
    }

    boolean mayRead(String namespace, AbsolutePath path) {
        return rights == null || rights.allows(Right.READ, namespace, path);
    }

    /** Whether some of what he asks for may have to be left out. */
    boolean mayReadAllBelow(String namespace, AbsolutePath path) {
        return rights == null || rights.allowsAllBelow(Right.READ, namespace, path);
    }

    boolean knows(String namespace) {
        return rights == null || rights.allowsSomewhere(namespace);
    }

    boolean isAdministrator() {
        return rights == null || rights.isAdministrator();
    }

    /** Refuses a query that he may not ask; null if he may. A listing is never refused for what lies below: that is left out. */
    @Nullable
    Refused refuse(State state, Query query) {
        if (rights == null || query instanceof Query.WhoAmI) {
            return null;
        }
        Refused unknown = AccessRules.refuseSession(state, user);
        if (unknown != null) {
            return unknown;
        }
        if (query instanceof Query.Get get) {
            return refuse(get.namespace(), get.path(), false);
        }
        if (query instanceof Query.List list) {
            return rights.allowsSomewhereBelow(Right.READ, list.namespace(), list.path())
                    ? null
                    : refuse(list.namespace(), list.path(), false);
        }
        if (query instanceof Query.Locks locks) {
            return refuse(locks.namespace(), locks.path(), locks.scope() == Scope.PREFIX);
        }
        if (query instanceof Query.Pool pool) {
            return refuse(pool.namespace(), pool.path(), false);
        }
        if (query instanceof Query.Pools pools) {
            return refuse(pools.namespace(), AbsolutePath.ROOT, true);
        }
        if (query instanceof Query.PrunePolicies policies) {
            return refuse(policies.namespace(), AbsolutePath.ROOT, true);
        }
        if (query instanceof Query.SessionTrace trace) {
            Session session = state.sessions.get(trace.session());
            return session == null || session.actor().user().equals(user) ? null : refuseUnlessAdministrator();
        }
        if (query instanceof Query.Sessions || query instanceof Query.Users || query instanceof Query.Roles) {
            return refuseUnlessAdministrator();
        }
        if (query instanceof Query.Explain explain) {
            return explain.user().isEmpty() || explain.user().equals(user) ? null : refuseUnlessAdministrator();
        }
        return null; // it shows no more than he may read
    }

    private @Nullable Refused refuse(String namespace, AbsolutePath path, boolean below) {
        Rights own = rights == null ? Rights.NONE : rights;
        return AccessRules.refuse(
                own, user, Right.READ, namespace, path, below, own.deciding(Right.READ, namespace, path));
    }

    private @Nullable Refused refuseUnlessAdministrator() {
        return isAdministrator()
                ? null
                : new Refused(
                        ErrorCode.PERMISSION_DENIED,
                        "only an administrator may see that; user "
                                + user + " does not have the admin right at all paths in all namespaces");
    }
}
