package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Administrator commands that manage users and roles. They require {@link FeatureLevel#ACCESS} and a cluster with
 * access control.
 *
 * <p>A change takes effect at its revision. Leases and waiting requests that are no longer permitted end in the same
 * revision, with cause ADMIN. So do the sessions of a removed user. No command may leave the cluster without an
 * administrator.
 */
@Internal
public sealed interface AccessCommand extends Command {
    /** The maximum number of roles in a cluster. */
    int ROLES_MAX = 1_000;
    /** The maximum number of users in a cluster. */
    int USERS_MAX = 10_000;

    @Override
    default int minLevel() {
        return FeatureLevel.ACCESS;
    }

    /**
     * Adds a permission to a role, and creates the role if it does not exist.
     *
     * @param role the role name
     * @param permission the permission to add
     */
    record AddPermission(String role, Permission permission) implements AccessCommand {
        public AddPermission {
            Role.checkName(role);
        }

        @Override
        public int minLevel() {
            return permission.minLevel();
        }
    }

    /**
     * Removes a permission from a role, and keeps the role. Fails with INVALID_ARGUMENT if there is no such role.
     *
     * @param role the role name
     * @param permission the permission to remove
     */
    record RemovePermission(String role, Permission permission) implements AccessCommand {
        public RemovePermission {
            Role.checkName(role);
        }

        @Override
        public int minLevel() {
            return permission.minLevel();
        }
    }

    /**
     * Removes a role, also from the users who have it.
     *
     * @param role the role name
     */
    record RemoveRole(String role) implements AccessCommand {
        public RemoveRole {
            Role.checkName(role);
        }
    }

    /**
     * Grants a role to a user, and creates the user if needed. Fails with INVALID_ARGUMENT if there is no such role.
     *
     * @param user the user name
     * @param role the role name
     */
    record GrantRole(String user, String role) implements AccessCommand {
        public GrantRole {
            User.checkName(user);
            Role.checkName(role);
        }
    }

    /**
     * Revokes a role from a user, and keeps the user. Fails with INVALID_ARGUMENT if there is no such user.
     *
     * @param user the user name
     * @param role the role name
     */
    record RevokeRole(String user, String role) implements AccessCommand {
        public RevokeRole {
            User.checkName(user);
            Role.checkName(role);
        }
    }

    /**
     * Sets or removes a user's password. Setting a password creates the user if needed. Tokens issued for the previous
     * password are no longer accepted.
     *
     * @param user the user name
     * @param password the password hash; null to remove the password
     */
    record SetPassword(String user, @Nullable PasswordHash password) implements AccessCommand {
        public SetPassword {
            User.checkName(user);
        }
    }

    /**
     * Removes a user, and ends all of its sessions.
     *
     * @param user the user name
     */
    record RemoveUser(String user) implements AccessCommand {
        public RemoveUser {
            User.checkName(user);
        }
    }
}
