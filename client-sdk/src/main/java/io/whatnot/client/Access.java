package io.whatnot.client;

import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Role;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Users, roles and permissions, in a cluster with access control. Users have roles, and roles have permissions. The cluster
 * denies everything that no permission allows.
 *
 * <p>Each change returns its revision, and applies to all later requests. At the same revision, a user's locks, claims and
 * waiting requests end if he no longer has the right to them, and so do his watches. Only administrators may call these methods,
 * else PERMISSION_DENIED; every user may call {@link #whoAmI}, and {@link #explain} for himself. Without access control, the
 * cluster refuses changes with INVALID_ARGUMENT.
 */
public interface Access {
    /** The user and the roles of this client. */
    Result.Identity whoAmI() throws InterruptedException;

    /** Adds a permission to a role, and creates the role if necessary. */
    Revision add(String role, Permission permission) throws InterruptedException;

    /** Removes a permission from a role. */
    Revision remove(String role, Permission permission) throws InterruptedException;

    /** Removes a role, also from the users who have it. */
    Revision removeRole(String role) throws InterruptedException;

    /** Gives a role to a user, and creates the user if necessary. */
    Revision grant(String user, String role) throws InterruptedException;

    /** Revokes a role from a user. */
    Revision revoke(String user, String role) throws InterruptedException;

    /**
     * Sets a user's password, and creates the user if necessary. Only the hash of the password leaves this process. Takes a few
     * tenths of a second of processor time.
     */
    Revision setPassword(String user, char[] password) throws InterruptedException;

    /** Removes a user's password. The user can then log in only with a certificate or token. */
    Revision removePassword(String user) throws InterruptedException;

    /** Removes a user, and ends his sessions with everything that they own. */
    Revision removeUser(String user) throws InterruptedException;

    /** All users, by name. */
    List<Result.UserView> users() throws InterruptedException;

    /** All roles with their permissions, by name. */
    List<Role> roles() throws InterruptedException;

    /**
     * Whether a user has a right at a path, and which permission decides.
     *
     * @param user the user; null for this client
     * @param below whether to check everything below the path too, as for a recursive delete or a lock on a prefix
     */
    Result.Decision explain(@Nullable String user, Right right, String namespace, String path, boolean below)
            throws InterruptedException;
}
