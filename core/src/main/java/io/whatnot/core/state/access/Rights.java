package io.whatnot.core.state.access;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Role;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The permissions of all roles of a user, in order of precedence. Immutable. */
public final class Rights {
    /** The rights of an unknown user, or of a user without roles. */
    public static final Rights NONE = new Rights(List.of());

    /**
     * A permission, and the role that has it.
     *
     * @param role the name of the role
     * @param permission the permission
     */
    public record Rule(String role, Permission permission) {
        boolean isAbout(Right right, String namespace) {
            return permission.rights().contains(right) && permission.isAbout(namespace);
        }
    }

    private final List<Rule> rules;
    private final boolean administrator;

    private Rights(List<Rule> rules) {
        this.rules = rules;
        boolean denied = rules.stream()
                .anyMatch(rule ->
                        !rule.permission.allowed() && rule.permission.rights().contains(Right.ADMIN));
        this.administrator = !denied
                && rules.stream()
                        .anyMatch(rule -> rule.permission.isAboutEverything()
                                && rule.permission.rights().contains(Right.ADMIN));
    }

    static Rights of(Collection<Role> roles) {
        List<Rule> rules = new ArrayList<>();
        for (Role role : roles) {
            role.permissions().forEach(permission -> rules.add(new Rule(role.name(), permission)));
        }
        // The first matching rule decides. The sort is stable, so the order is the same on all nodes.
        rules.sort(Comparator.<Rule>comparingInt(rule -> -rule.permission.path().depth())
                .thenComparing(rule -> rule.permission.allowed()));
        return rules.isEmpty() ? NONE : new Rights(List.copyOf(rules));
    }

    /** The rule that decides a right at a path; null if no rule matches, which denies the right. */
    public @Nullable Rule deciding(Right right, String namespace, AbsolutePath path) {
        for (Rule rule : rules) {
            if (rule.permission.covers(path) && rule.isAbout(right, namespace)) {
                return rule;
            }
        }
        return null;
    }

    /** A rule that denies a right somewhere below a path; null if none does. */
    public @Nullable Rule denyingBelow(Right right, String namespace, AbsolutePath path) {
        for (Rule rule : rules) {
            AbsolutePath from = rule.permission.path();
            if (!rule.permission.allowed()
                    && from.depth() > path.depth()
                    && from.startsWith(path)
                    && rule.isAbout(right, namespace)) {
                return rule;
            }
        }
        return null;
    }

    /** The paths of the permissions that allow a right for all names with their beginning, without any denial among these. */
    public List<AbsolutePath> allowedBeginnings(Right right, String namespace) {
        List<Permission> about = rules.stream()
                .filter(rule -> rule.isAbout(right, namespace))
                .map(Rule::permission)
                .toList();
        return about.stream()
                .filter(Permission::startsWith)
                .filter(wide -> about.stream().noneMatch(other -> !other.allowed() && wide.covers(other.path())))
                .map(Permission::path)
                .toList();
    }

    /** Whether a right is allowed at a path. */
    public boolean allows(Right right, String namespace, AbsolutePath path) {
        Rule deciding = deciding(right, namespace, path);
        return deciding != null && deciding.permission.allowed();
    }

    /** Whether a right is allowed at a path and everywhere below it. */
    public boolean allowsAllBelow(Right right, String namespace, AbsolutePath path) {
        return allows(right, namespace, path) && denyingBelow(right, namespace, path) == null;
    }

    /** Whether a right is allowed at a path or anywhere below it. */
    public boolean allowsSomewhereBelow(Right right, String namespace, AbsolutePath path) {
        return allows(right, namespace, path)
                || rules.stream()
                        .anyMatch(rule -> rule.permission.allowed()
                                && rule.permission.path().startsWith(path)
                                && rule.isAbout(right, namespace));
    }

    /** The permissions that allow a right, deepest first. */
    public List<Permission> granting(Right right) {
        return rules.stream()
                .map(Rule::permission)
                .filter(permission ->
                        permission.allowed() && permission.rights().contains(right))
                .distinct()
                .toList();
    }

    /** As {@link #allowsSomewhereBelow}, but a permission that another one overrules does not count. */
    public boolean reaches(Right right, String namespace, AbsolutePath path) {
        return allows(right, namespace, path)
                || rules.stream()
                        .map(Rule::permission)
                        .anyMatch(permission -> permission.allowed()
                                && permission.path().startsWith(path)
                                && (allows(right, namespace, permission.path())
                                        || allowsSiblings(permission, right, namespace, path)));
    }

    /** Denials can't overrule all names with a beginning. */
    private static boolean allowsSiblings(Permission permission, Right right, String namespace, AbsolutePath above) {
        return permission.startsWith()
                && permission.path().depth() > above.depth()
                && permission.rights().contains(right)
                && permission.isAbout(namespace);
    }

    /** Whether anything is allowed in a namespace. */
    public boolean allowsSomewhere(String namespace) {
        return rules.stream().anyMatch(rule -> rule.permission.allowed() && rule.permission.isAbout(namespace));
    }

    /** Whether the user may administer the cluster: ADMIN is allowed everywhere and denied nowhere. */
    public boolean isAdministrator() {
        return administrator;
    }
}
