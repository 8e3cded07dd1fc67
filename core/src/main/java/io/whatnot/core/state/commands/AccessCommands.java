package io.whatnot.core.state.commands;

import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Role;
import io.whatnot.core.model.User;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.access.Access.Account;
import io.whatnot.core.state.access.Rights;
import io.whatnot.core.state.lock.Freed;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.rules.AccessRules;
import io.whatnot.core.state.rules.Leases;
import io.whatnot.core.state.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes users and roles, and ends the leases that users may no longer hold. Each change runs on a copy of the state
 * first, and is discarded if it would leave the cluster without an administrator.
 */
final class AccessCommands {
    private AccessCommands() {}

    /** Enables access control, or replaces users and roles that are in doubt. Otherwise it does nothing. */
    static Result begin(Step step, ClusterCommand.BeginAccess begin) {
        Access before = step.state.access;
        if (before.isOn() && !before.isInDoubt()) {
            return new Result.Done(new Revision(step.state.revision));
        }
        Step attempt = step.attempt();
        Access access = attempt.state.access;
        long revision = attempt.revision();
        before.accounts().forEach(account -> access.removeUser(account.key()));
        before.roles().forEach(role -> access.removeRole(role.key()));
        begin.roles().forEach(access::putRole);
        for (User user : begin.users()) {
            // A user whose password stays keeps its tokens, and so its connections.
            Account old = before.account(user.name());
            access.putUser(
                    user,
                    old != null && Objects.equals(old.user().password(), user.password()) ? old.since() : revision);
        }
        if (!before.isOn()) {
            access.begin(begin.tokenKey());
        }
        return keep(step, attempt);
    }

    static Result execute(Step step, AccessCommand command) {
        if (!step.state.access.isOn()) {
            return new Refused(
                    ErrorCode.INVALID_ARGUMENT,
                    "this cluster has no access control, so it has no users or roles; to enable it, set"
                            + " access.administrators on the nodes");
        }
        Step attempt = step.attempt();
        attempt.revision();
        Refused refused = change(attempt, command);
        if (refused != null) {
            return refused;
        }
        return isChanged(step.state.access, attempt.state.access, command)
                ? keep(step, attempt)
                : new Result.Done(new Revision(step.state.revision));
    }

    private static Result keep(Step step, Step attempt) {
        if (attempt.state.access.administrators() == 0) {
            return new Refused(
                    ErrorCode.INVALID_ARGUMENT,
                    "this change would remove the last administrator of the cluster; give another user the role "
                            + Role.ADMINISTRATOR + " first");
        }
        Access before = step.state.access;
        step.keep(attempt);
        if (step.state.level() >= FeatureLevel.TWELFTH) {
            step.state.access.date(step.revision(), false);
        }
        step.accessChanged();
        endWhatIsNotAllowed(step, before);
        return new Result.Done(new Revision(step.revision()));
    }

    /** Whether the command changed its role or user. */
    private static boolean isChanged(Access before, Access after, AccessCommand command) {
        String role = roleOf(command);
        String user = userOf(command);
        return (role != null && !Objects.equals(before.role(role), after.role(role)))
                || (user != null && !Objects.equals(userOf(before, user), userOf(after, user)));
    }

    private static @Nullable User userOf(Access access, String name) {
        Account account = access.account(name);
        return account == null ? null : account.user();
    }

    private static @Nullable String roleOf(AccessCommand command) {
        if (command instanceof AccessCommand.AddPermission add) {
            return add.role();
        }
        if (command instanceof AccessCommand.RemovePermission remove) {
            return remove.role();
        }
        return command instanceof AccessCommand.RemoveRole remove ? remove.role() : null;
    }

    private static @Nullable String userOf(AccessCommand command) {
        if (command instanceof AccessCommand.GrantRole grant) {
            return grant.user();
        }
        if (command instanceof AccessCommand.RevokeRole revoke) {
            return revoke.user();
        }
        if (command instanceof AccessCommand.SetPassword set) {
            return set.user();
        }
        return command instanceof AccessCommand.RemoveUser remove ? remove.user() : null;
    }

    private static @Nullable Refused change(Step step, AccessCommand command) {
        Access access = step.state.access;
        return switch (command) {
            case AccessCommand.AddPermission add -> addPermission(step.state, add);
            case AccessCommand.RemovePermission remove -> {
                Role role = access.role(remove.role());
                if (role == null) {
                    yield noSuchRole(remove.role());
                }
                List<Permission> left = role.permissions().stream()
                        .filter(permission -> !permission.equals(remove.permission()))
                        .toList();
                access.putRole(new Role(role.name(), left));
                yield null;
            }
            case AccessCommand.RemoveRole remove -> {
                if (access.role(remove.role()) == null) {
                    yield noSuchRole(remove.role());
                }
                access.removeRole(remove.role());
                yield null;
            }
            case AccessCommand.GrantRole grant -> grant(step, grant);
            case AccessCommand.RevokeRole revoke -> {
                Account account = access.account(revoke.user());
                if (account == null) {
                    yield noSuchUser(revoke.user());
                }
                User user = account.user();
                List<String> left = user.roles().stream()
                        .filter(role -> !role.equals(revoke.role()))
                        .toList();
                access.putUser(new User(user.name(), left, user.password()), account.since());
                yield null;
            }
            case AccessCommand.SetPassword set -> setPassword(step, set);
            case AccessCommand.RemoveUser remove -> {
                if (access.account(remove.user()) == null) {
                    yield noSuchUser(remove.user());
                }
                access.removeUser(remove.user());
                yield null;
            }
        };
    }

    private static @Nullable Refused addPermission(State state, AccessCommand.AddPermission add) {
        Role role = state.access.role(add.role());
        if (role == null && state.access.roles().size() >= AccessCommand.ROLES_MAX) {
            return full("there are " + AccessCommand.ROLES_MAX + " roles, which is the limit; remove one first");
        }
        List<Permission> before = role == null ? List.of() : role.permissions();
        if (before.contains(add.permission())) {
            return null;
        }
        if (before.size() >= Role.PERMISSIONS_MAX) {
            return full("role " + add.role() + " has " + before.size()
                    + " permissions, which is the limit; remove one first");
        }
        Refused refused = state.refuseGrowth();
        if (refused == null) {
            state.access.putRole(new Role(
                    add.role(),
                    Stream.concat(before.stream(), Stream.of(add.permission())).toList()));
        }
        return refused;
    }

    private static @Nullable Refused grant(Step step, AccessCommand.GrantRole grant) {
        Access access = step.state.access;
        if (access.role(grant.role()) == null) {
            return noSuchRole(grant.role());
        }
        Account account = access.account(grant.user());
        if (account == null) {
            return addUser(step, new User(grant.user(), List.of(grant.role()), null));
        }
        User user = account.user();
        if (user.roles().size() >= User.ROLES_MAX && !user.roles().contains(grant.role())) {
            return full(
                    "user " + user.name() + " has " + User.ROLES_MAX + " roles, which is the limit; revoke one first");
        }
        List<String> roles =
                Stream.concat(user.roles().stream(), Stream.of(grant.role())).toList();
        access.putUser(new User(user.name(), roles, user.password()), account.since());
        return null;
    }

    private static @Nullable Refused setPassword(Step step, AccessCommand.SetPassword set) {
        Account account = step.state.access.account(set.user());
        PasswordHash password = set.password();
        if (account == null) {
            return password == null ? noSuchUser(set.user()) : addUser(step, new User(set.user(), List.of(), password));
        }
        User user = account.user();
        step.state.access.putUser(new User(user.name(), user.roles(), password), step.revision());
        return null;
    }

    private static @Nullable Refused addUser(Step step, User user) {
        if (step.state.access.accounts().size() >= AccessCommand.USERS_MAX) {
            return full("there are " + AccessCommand.USERS_MAX + " users, which is the limit; remove one first");
        }
        Refused refused = step.state.refuseGrowth();
        if (refused == null) {
            step.state.access.putUser(user, step.revision());
        }
        return refused;
    }

    private static Refused full(String message) {
        return new Refused(ErrorCode.RESOURCE_EXHAUSTED, message);
    }

    private static Refused noSuchRole(String role) {
        return new Refused(
                ErrorCode.INVALID_ARGUMENT,
                "there is no role " + role + "; to create it, give it a permission: whatnot role allow " + role
                        + " ...");
    }

    private static Refused noSuchUser(String user) {
        return new Refused(
                ErrorCode.INVALID_ARGUMENT,
                "there is no user " + user + "; to create the user, grant a role: whatnot grant " + user + " ROLE");
    }

    /**
     * Ends the leases and waiting requests that are no longer allowed, and the sessions of removed users. Requests
     * leave the queue first, so that nothing is granted to a user who has lost the right.
     */
    private static void endWhatIsNotAllowed(Step step, Access before) {
        State state = step.state;
        List<Session> changed = new ArrayList<>();
        List<Session> gone = new ArrayList<>();
        for (OrderedMap.Entry<Long, Session> entry : state.sessions.all()) {
            String user = entry.value().actor().user();
            boolean isGone = state.access.account(user) == null;
            if (isGone) {
                gone.add(entry.value());
            }
            if (isGone || !before.isOn() || state.access.rights(user) != before.rights(user)) {
                changed.add(entry.value());
            }
        }
        List<Freed> freed = new ArrayList<>();
        for (Session session : changed) {
            Rights rights = state.access.rights(session.actor().user());
            for (WaitingRequest waiting : state.locks.waitingOf(session.id())) {
                if (!AccessRules.mayHold(rights, waiting.namespace(), waiting.targets())) {
                    freed.addAll(Leases.fail(
                            step,
                            waiting,
                            new Refused(
                                    ErrorCode.PERMISSION_DENIED,
                                    "user " + session.actor().user() + " may not acquire " + waiting.targets()
                                            + " in namespace " + waiting.namespace()
                                            + " any more: roles were changed while the request waited")));
                }
            }
        }
        for (Session session : changed) {
            Rights rights = state.access.rights(session.actor().user());
            for (Lease lease : state.locks.leasesOf(session.id())) {
                if (!AccessRules.mayHold(rights, lease.namespace(), lease.targets())) {
                    freed.addAll(Leases.endLease(step, lease, Cause.ADMIN));
                    Leases.tellLost(step, lease, Cause.ADMIN);
                }
            }
        }
        for (Session session : gone) {
            Endings.endSession(step, state.sessions.require(session.id()), Cause.ADMIN);
        }
        Leases.grantAfter(step, freed);
    }
}
