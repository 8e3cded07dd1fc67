package io.whatnot.core.model;

import org.jspecify.annotations.Nullable;

/**
 * Commands about users and roles, for administrators. From {@link FeatureLevel#ACCESS} on, in clusters with access control.
 *
 * <p>A change holds from its revision on. What a user holds and may hold no longer ends in that revision, with cause ADMIN: leases,
 * waiting requests and, when the user is gone, sessions. None may leave the cluster without an administrator.
 */
public sealed interface AccessCommand extends Command {
    /** The most roles of a cluster. */
    int ROLES_MAX = 1_000;
    /** The most users of a cluster. */
    int USERS_MAX = 10_000;

    @Override
    default int minLevel() {
        return FeatureLevel.ACCESS;
    }

    /**
     * Adds a permission to a role, and makes the role if there is none of that name.
     *
     * @param role its name
     * @param permission what is added
     */
    record AddPermission(String role, Permission permission) implements AccessCommand {
        public AddPermission {
            Role.checkName(role);
        }
    }

    /**
     * Takes a permission from a role, which stays. INVALID_ARGUMENT if there is no such role.
     *
     * @param role its name
     * @param permission what is taken away
     */
    record RemovePermission(String role, Permission permission) implements AccessCommand {
        public RemovePermission {
            Role.checkName(role);
        }
    }

    /**
     * Removes a role, also from the users who have it.
     *
     * @param role its name
     */
    record RemoveRole(String role) implements AccessCommand {
        public RemoveRole {
            Role.checkName(role);
        }
    }

    /**
     * Gives a user a role, and makes the user if there is none of that name. INVALID_ARGUMENT if there is no such role.
     *
     * @param user whom
     * @param role which
     */
    record GrantRole(String user, String role) implements AccessCommand {
        public GrantRole {
            User.checkName(user);
            Role.checkName(role);
        }
    }

    /**
     * Takes a role from a user, who stays. INVALID_ARGUMENT if there is no such user.
     *
     * @param user whom
     * @param role which
     */
    record RevokeRole(String user, String role) implements AccessCommand {
        public RevokeRole {
            User.checkName(user);
            Role.checkName(role);
        }
    }

    /**
     * Gives a user a password, and makes the user if there is none of that name; or takes the password away. Tokens that were given
     * for the password before are not accepted any more.
     *
     * @param user whom
     * @param password what it is checked against; null for none
     */
    record SetPassword(String user, @Nullable PasswordHash password) implements AccessCommand {
        public SetPassword {
            User.checkName(user);
        }
    }

    /**
     * Removes a user, and ends all of its sessions.
     *
     * @param user whom
     */
    record RemoveUser(String user) implements AccessCommand {
        public RemoveUser {
            User.checkName(user);
        }
    }
}
