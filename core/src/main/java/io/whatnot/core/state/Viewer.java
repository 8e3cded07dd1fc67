package io.whatnot.core.state;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Result.Waiting;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.access.Rights;
import io.whatnot.core.state.session.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The user who sends a query. The user's rights limit what the answer shows. */
public final class Viewer {
    /** A viewer that may see everything, like every client without access control. */
    public static final Viewer OF_EVERYTHING = new Viewer("", null);

    private final String user;
    /** Null if the viewer may see everything. */
    private final @Nullable Rights rights;

    private Viewer(String user, @Nullable Rights rights) {
        this.user = user;
        this.rights = rights;
    }

    /** Returns a viewer with the user's rights in {@code access}. The user is empty if not authenticated. */
    public static Viewer of(Access access, String user) {
        return access.isOn() ? new Viewer(user, access.rights(user)) : new Viewer(user, null);
    }

    /** The user's name; empty if unknown. */
    String user() {
        return user;
    }

    boolean mayRead(String namespace, AbsolutePath path) {
        return rights == null || rights.allows(Right.READ, namespace, path);
    }

    /** Whether the whole subtree is readable, so that a listing needs no filtering. */
    boolean mayReadAllBelow(String namespace, AbsolutePath path) {
        return rights == null || rights.allowsAllBelow(Right.READ, namespace, path);
    }

    /** Omits the leases and requests at paths that the user may not read. */
    List<Blocker> readable(String namespace, List<Blocker> leases) {
        return leases.stream()
                .filter(lease -> mayRead(namespace, lease.target().path()))
                .toList();
    }

    /** Omits the requests, and the blockers of requests, at paths that the user may not read. */
    List<Waiting> readableQueue(String namespace, List<Waiting> queue) {
        return queue.stream()
                .filter(each -> mayRead(namespace, each.request().target().path()))
                .map(each -> new Waiting(each.request(), each.position(), readable(namespace, each.blockers())))
                .toList();
    }

    boolean knows(String namespace) {
        return rights == null || rights.allowsSomewhere(namespace);
    }

    boolean isAdministrator() {
        return rights == null || rights.isAdministrator();
    }

    /** Refuses a forbidden query; null if allowed. Unreadable descendants don't fail a listing: they are omitted. */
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
        return null; // the other queries show only what the user may read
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
                        "only an administrator may see that; user " + user
                                + " does not have the admin right at all paths in all namespaces");
    }
}
