package io.whatnot.core.state.rules;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Transaction.Compare;
import io.whatnot.core.state.State;
import io.whatnot.core.state.access.Rights;
import io.whatnot.core.state.access.Rights.Rule;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.Pools;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.session.Session;
import io.whatnot.core.state.tree.Element;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines which right each command needs, and at which path. Rights are checked when a command is executed, so a change
 * of rights affects exactly the commands after it in the log.
 */
public final class AccessRules {
    private AccessRules() {}

    /** Refuses a command that the user may not run; null if allowed. Records the allowing role for events. */
    public static @Nullable Refused refuse(State state, long session, Command command) {
        return state.access.isOn() ? new Check(state, state.sessions.require(session)).refuse(command) : null;
    }

    /** Refuses a call outside the log if the session's user lacks a right at a path. Access control must be on. */
    public static @Nullable Refused refuse(
            State state, long session, Right right, String namespace, AbsolutePath path) {
        String user = state.sessions.require(session).actor().user();
        Rights rights = state.access.rights(user);
        return refuse(rights, user, right, namespace, path, false, rights.deciding(right, namespace, path));
    }

    /** Refuses a transaction's compare if the user may not read the element. */
    public static @Nullable Refused refuseCompare(State state, long session, String namespace, Compare compare) {
        AbsolutePath path = compare.path();
        return state.access.isOn() && path != null
                ? new Check(state, state.sessions.require(session)).need(Right.READ, namespace, path, false)
                : null;
    }

    /** Refuses a transaction's read if the user may not read the element. */
    public static @Nullable Refused refuseRead(State state, long session, String namespace, AbsolutePath path) {
        return state.access.isOn()
                ? new Check(state, state.sessions.require(session)).need(Right.READ, namespace, path, false)
                : null;
    }

    /** Whether a user may hold or wait for something. */
    public static boolean mayHold(Rights rights, String namespace, List<Target> targets) {
        for (Target target : targets) {
            boolean allowed = target.isClaim()
                    ? rights.allows(Right.CLAIM, namespace, target.path())
                    : target.scope() == Scope.PREFIX
                            ? rights.allowsAllBelow(Right.LOCK, namespace, target.path())
                            : rights.allows(Right.LOCK, namespace, target.path());
            if (!allowed) {
                return false;
            }
        }
        return true;
    }

    /** Checks an administrative request that runs outside the state machine; null if the session's user may send it. */
    public static @Nullable Refused refuseUnlessAdministrator(State state, long id) {
        if (!state.access.isOn()) {
            return null;
        }
        Session session = state.sessions.get(id);
        if (session == null) {
            return SessionRules.noSession(id);
        }
        return state.access.rights(session.actor().user()).isAdministrator() ? null : noAdministrator(session.actor());
    }

    /** Checks a command on a pool as if no pool existed; null if the user may run it then. */
    public static @Nullable Refused refusePoolUnseen(State state, String user, PoolCommand pool) {
        Rights rights = state.access.rights(user);
        boolean below = pool instanceof PoolCommand.Create create && create.prefix();
        for (Right right : rightsFor(pool)) {
            Rule deciding = rights.deciding(right, pool.namespace(), pool.path());
            Refused refused = refuse(rights, user, right, pool.namespace(), pool.path(), below, deciding);
            if (refused != null) {
                return refused;
            }
        }
        return null;
    }

    private static List<Right> rightsFor(PoolCommand pool) {
        if (pool instanceof PoolCommand.Remove) {
            return List.of(Right.DELETE);
        }
        return pool instanceof PoolCommand.Create create && create.purge()
                ? List.of(Right.WRITE, Right.DELETE)
                : List.of(Right.WRITE);
    }

    private static Refused noAdministrator(Actor actor) {
        return new Refused(
                ErrorCode.PERMISSION_DENIED,
                "only an administrator may do that; " + actor
                        + " does not have the admin right at all paths in all namespaces");
    }

    /** The refusal of a command or query for which nobody has written a rule. It must not throw: replicas call it. */
    static Refused noRule(Object request) {
        return new Refused(
                ErrorCode.INTERNAL,
                "access control has no rule for " + request.getClass().getSimpleName()
                        + ", so nobody may use it; please report this bug");
    }

    /** Refuses a session to a user that the cluster does not know. */
    public static @Nullable Refused refuseSession(State state, String user) {
        if (!state.access.isOn() || state.access.account(user) != null) {
            return null;
        }
        return user.isEmpty()
                ? new Refused(
                        ErrorCode.UNAUTHENTICATED,
                        "this cluster has access control, and the client is not authenticated: give it a certificate,"
                                + " a token, or a name and a password")
                : new Refused(
                        ErrorCode.PERMISSION_DENIED,
                        "this cluster does not know the user " + user
                                + "; an administrator can give it a role: whatnot grant " + user + " ROLE");
    }

    /** Checks one command against the rights of a session's user. */
    private static final class Check {
        private final State state;
        private final Session session;
        private final Rights rights;

        Check(State state, Session session) {
            this.state = state;
            this.session = session;
            this.rights = state.access.rights(session.actor().user());
        }

        @Nullable
        Refused refuse(Command command) {
            if (command instanceof LeaseCommand.Acquire acquire) {
                return hold(acquire.namespace(), acquire.targets());
            }
            if (command instanceof ElementCommand.Put put && makesPermanentElementExpire(put)) {
                Refused refused = need(Right.WRITE, put.namespace(), put.path(), false);
                return refused != null ? refused : need(Right.DELETE, put.namespace(), put.path(), false);
            }
            if (command instanceof ElementCommand element) {
                boolean deletes = element instanceof ElementCommand.Delete;
                boolean below = element instanceof ElementCommand.Delete delete && delete.recursive();
                return need(deletes ? Right.DELETE : Right.WRITE, element.namespace(), element.path(), below);
            }
            if (command instanceof PoolCommand pool) {
                return refusePool(pool);
            }
            if (command instanceof PruneCommand prune) {
                return prune instanceof PruneCommand.Touch
                        ? need(Right.WRITE, prune.namespace(), prune.path(), false)
                        : need(Right.DELETE, prune.namespace(), prune.path(), true);
            }
            if (command instanceof NamespaceCommand.Create create) {
                return need(Right.WRITE, create.namespace(), AbsolutePath.ROOT, false);
            }
            if (command instanceof NamespaceCommand.CreateForKeys) {
                return needAdministrator();
            }
            if (command instanceof NamespaceCommand.Drop drop) {
                return need(Right.DELETE, drop.namespace(), AbsolutePath.ROOT, true);
            }
            if (command instanceof AdminCommand admin) {
                return refuseAdmin(admin);
            }
            if (command instanceof AccessCommand) {
                // Also for the user's own password: otherwise an attacker with a stolen token could set a password.
                return needAdministrator();
            }
            boolean needsNoRight = command instanceof SessionCommand.Heartbeat
                    || command instanceof SessionCommand.Close
                    || command instanceof LeaseCommand.Renew
                    || command instanceof LeaseCommand.Adopt
                    || command instanceof LeaseCommand.Release
                    || command instanceof LeaseCommand.Cancel
                    || command instanceof Transaction; // each of its operations is checked
            return needsNoRight ? null : noRule(command);
        }

        private boolean makesPermanentElementExpire(ElementCommand.Put put) {
            if (state.level() < FeatureLevel.STRICTER_ACCESS
                    || (put.ttlMillis() == 0 && !put.ephemeral())
                    || !state.elements.hasNamespace(put.namespace())) {
                return false;
            }
            Element element = state.elements.get(put.namespace(), put.path());
            return element != null && element.ttlMillis() == 0 && element.ephemeralSession() == 0;
        }

        private @Nullable Refused hold(String namespace, List<Target> targets) {
            for (Target target : targets) {
                Refused refused = need(
                        target.isClaim() ? Right.CLAIM : Right.LOCK,
                        namespace,
                        target.path(),
                        target.scope() == Scope.PREFIX);
                if (refused != null) {
                    return refused;
                }
            }
            return null;
        }

        private @Nullable Refused refusePool(PoolCommand pool) {
            Pools.Pool existing = state.locks.pools().at(new Pools.Place(pool.namespace(), pool.path()));
            boolean below = (pool instanceof PoolCommand.Create create && create.prefix())
                    || (state.level() >= FeatureLevel.STRICTER_ACCESS && existing != null && existing.prefix());
            for (Right right : rightsFor(pool)) {
                Refused refused = need(right, pool.namespace(), pool.path(), below);
                if (refused != null) {
                    return refused;
                }
            }
            return null;
        }

        private @Nullable Refused refuseAdmin(AdminCommand admin) {
            if (admin instanceof AdminCommand.DropNamespace drop) {
                return need(Right.ADMIN, drop.namespace(), AbsolutePath.ROOT, true);
            }
            if (admin instanceof AdminCommand.SwitchDeadlockBreak change) {
                return need(Right.ADMIN, change.namespace(), AbsolutePath.ROOT, true);
            }
            if (admin instanceof AdminCommand.Revoke revoke) {
                Lease lease = state.locks.lease(revoke.lease());
                WaitingRequest waiting = state.locks.waiting(revoke.lease());
                if (lease != null) {
                    return needAll(lease.namespace(), lease.targets());
                }
                if (waiting != null) {
                    return needAll(waiting.namespace(), waiting.targets());
                }
            }
            return needAdministrator();
        }

        private @Nullable Refused needAll(String namespace, List<Target> targets) {
            for (Target target : targets) {
                Refused refused = need(Right.ADMIN, namespace, target.path(), target.scope() == Scope.PREFIX);
                if (refused != null) {
                    return refused;
                }
            }
            return null;
        }

        private @Nullable Refused needAdministrator() {
            if (rights.isAdministrator()) {
                return need(Right.ADMIN, "", AbsolutePath.ROOT, false);
            }
            return noAdministrator(session.actor());
        }

        @Nullable
        Refused need(Right right, String namespace, AbsolutePath path, boolean below) {
            Rule deciding = rights.deciding(right, namespace, path);
            Refused refused =
                    AccessRules.refuse(rights, session.actor().user(), right, namespace, path, below, deciding);
            if (deciding == null || refused != null) {
                return refused;
            }
            if (!deciding.role().equals(session.actor().role())) {
                state.sessions.actAs(session.id(), deciding.role());
            }
            return null;
        }
    }

    /**
     * Refuses unless the user has the right at the path and, if {@code below}, in its subtree; null if allowed.
     *
     * @param deciding the rule that decides at the path
     */
    static @Nullable Refused refuse(
            Rights rights,
            String user,
            Right right,
            String namespace,
            AbsolutePath path,
            boolean below,
            @Nullable Rule deciding) {
        boolean allowed = deciding != null && deciding.permission().allowed();
        Rule denying = allowed && below ? rights.denyingBelow(right, namespace, path) : allowed ? null : deciding;
        if (allowed && denying == null) {
            return null;
        }
        String what = right + " at " + path + (below ? " and everything below it" : "") + " in namespace " + namespace;
        return new Refused(
                ErrorCode.PERMISSION_DENIED,
                "user " + user + " may not " + what + ": "
                        + (denying == null
                                ? "no role of this user allows it"
                                : "role " + denying.role() + " has the permission \"" + denying.permission() + "\"")
                        + "; ask an administrator of the cluster");
    }
}
