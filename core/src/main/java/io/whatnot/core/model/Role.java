package io.whatnot.core.model;

import java.util.List;

/**
 * A named set of permissions. If a user has several roles, their permissions are combined.
 *
 * @param name its name
 * @param permissions in the order in which they were added
 */
public record Role(String name, List<Permission> permissions) {
    /** The longest name of a role, in characters. */
    public static final int NAME_MAX = 64;
    /** The maximum number of permissions in a role. */
    public static final int PERMISSIONS_MAX = 100;

    /** The role of the first administrators, which allows everything. */
    public static final String ADMINISTRATOR = "administrator";

    public Role {
        checkName(name);
        permissions = List.copyOf(permissions);
        Rules.between("number of permissions", permissions.size(), 0, PERMISSIONS_MAX);
    }

    static void checkName(String name) {
        Rules.text("name of the role", name, NAME_MAX);
        if (name.isBlank()) {
            throw new IllegalArgumentException("the name of the role is empty; give it one");
        }
    }
}
