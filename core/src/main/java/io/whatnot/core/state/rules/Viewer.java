package io.whatnot.core.state.rules;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.State;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.access.Rights;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.LockTrace;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.session.Session;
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

    /** Returns the user of a session as a viewer. If there is no such session, the viewer has no rights. */
    public static Viewer ofSession(State state, long id) {
        Session session = state.sessions.get(id);
        return of(state.access, session == null ? "" : session.actor().user());
    }

    /** The user's name; empty if unknown. */
    public String user() {
        return user;
    }

    public boolean mayRead(String namespace, AbsolutePath path) {
        return rights == null || rights.allows(Right.READ, namespace, path);
    }

    /** Whether the whole subtree is readable, so that a listing needs no filtering. */
    public boolean mayReadAllBelow(String namespace, AbsolutePath path) {
        return rights == null || rights.allowsAllBelow(Right.READ, namespace, path);
    }

    /**
     * Whether the viewer may see a lock or pool at a path. One that also applies below its path is visible to
     * those who may read anything that it applies to.
     */
    public boolean sees(String namespace, AbsolutePath path, boolean below) {
        return rights == null
                || (below ? rights.reaches(Right.READ, namespace, path) : rights.allows(Right.READ, namespace, path));
    }

    /** Whether the viewer may see who holds this target, or waits for it. */
    public boolean sees(String namespace, Target target) {
        return sees(namespace, target.path(), target.scope() == Scope.PREFIX);
    }

    /** Administrators see all sessions, and other users their own. */
    public boolean sees(Session session) {
        return isAdministrator() || session.actor().user().equals(user);
    }

    /** Whether the viewer may know of a lease or waiting request: by its session, or by one of its targets. */
    public boolean sees(State state, LeaseId id) {
        Session session = state.sessions.get(id.session());
        if (isAdministrator() || (session != null && sees(session))) {
            return true;
        }
        Lease lease = state.locks.lease(id);
        if (lease != null) {
            return lease.targets().stream().anyMatch(target -> sees(lease.namespace(), target));
        }
        WaitingRequest waiting = state.locks.waiting(id);
        return waiting != null && waiting.targets().stream().anyMatch(target -> sees(waiting.namespace(), target));
    }

    /** Whether the viewer may write at a path, and so may learn whether an element is there. */
    public boolean mayWrite(String namespace, AbsolutePath path) {
        return rights == null || rights.allows(Right.WRITE, namespace, path);
    }

    /** The leases and waiting requests of a namespace that the viewer may see. */
    public LockTrace trace(State state, String namespace) {
        LockTrace all = state.locks.trace();
        return mayReadAllBelow(namespace, AbsolutePath.ROOT) ? all : all.showing(target -> sees(namespace, target));
    }

    public boolean knows(String namespace) {
        return rights == null || rights.allowsSomewhere(namespace);
    }

    public boolean isAdministrator() {
        return rights == null || rights.isAdministrator();
    }

    /** Refuses a forbidden query; null if allowed. Unreadable descendants don't fail a listing: they are omitted. */
    public @Nullable Refused refuse(State state, Query query) {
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
            return refuse(list.namespace(), list.path(), true);
        }
        if (query instanceof Query.Locks locks) {
            return refuse(locks.namespace(), locks.path(), locks.scope() == Scope.PREFIX);
        }
        if (query instanceof Query.Waits waits) {
            return refuse(waits.namespace(), waits.path(), true);
        }
        if (query instanceof Query.Pool pool) {
            return refuse(pool.namespace(), pool.path(), false);
        }
        if (query instanceof Query.Pools pools) {
            return refuseUnlessAllIsReadable(pools.namespace());
        }
        if (query instanceof Query.PrunePolicies policies) {
            return refuseUnlessAllIsReadable(policies.namespace());
        }
        if (query instanceof Query.KeysWithoutPath keys) {
            return refuseUnlessAllIsReadable(keys.namespace());
        }
        if (query instanceof Query.SessionTrace trace) {
            // The same answer whether the session is another user's or does not exist.
            Session session = state.sessions.get(trace.session());
            return isAdministrator() || (session != null && sees(session))
                    ? null
                    : new Refused(
                            ErrorCode.PERMISSION_DENIED,
                            "user " + user + " has no session " + trace.session() + ", and only an administrator may"
                                    + " see those of other users; \"whatnot sessions\" lists the user's own");
        }
        if (query instanceof Query.Users || query instanceof Query.Roles) {
            return refuseUnlessAdministrator();
        }
        if (query instanceof Query.Explain explain) {
            return explain.user().isEmpty() || explain.user().equals(user) ? null : refuseUnlessAdministrator();
        }
        if (query instanceof Query.Namespaces
                || query instanceof Query.Closest
                || query instanceof Query.Sessions
                || query instanceof Query.Settings) {
            return null; // their answers have only what the user may read
        }
        return AccessRules.noRule(query);
    }

    /** Refuses unless the user may read the path or, for a listing, anything below it. */
    private @Nullable Refused refuse(String namespace, AbsolutePath path, boolean listing) {
        Rights own = rights == null ? Rights.NONE : rights;
        return listing && own.allowsSomewhereBelow(Right.READ, namespace, path)
                ? null
                : AccessRules.refuse(
                        own, user, Right.READ, namespace, path, false, own.deciding(Right.READ, namespace, path));
    }

    /** A backup reads pools and policies first, and counts on this refusal so that it is never silently incomplete. */
    private @Nullable Refused refuseUnlessAllIsReadable(String namespace) {
        Rights own = rights == null ? Rights.NONE : rights;
        AbsolutePath root = AbsolutePath.ROOT;
        return AccessRules.refuse(
                own, user, Right.READ, namespace, root, true, own.deciding(Right.READ, namespace, root));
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
