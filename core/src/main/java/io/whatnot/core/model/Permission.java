package io.whatnot.core.model;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One rule of a role: allows rights, or denies them, at a path and everywhere below it.
 *
 * <p>Access is denied by default. If several permissions match a right, namespace and path, the permission with the
 * longest path wins. If the paths are equal, deny wins.
 *
 * @param allowed whether it allows the rights, or denies them
 * @param rights the rights; at least one
 * @param namespaces a namespace name, or a prefix followed by {@code *} to match all names with that prefix
 * @param path the root of the subtree that the permission applies to
 */
public record Permission(boolean allowed, Set<Right> rights, String namespaces, AbsolutePath path) {
    /** Allows everything, everywhere. */
    public static final Permission EVERYTHING =
            new Permission(true, EnumSet.allOf(Right.class), "*", AbsolutePath.ROOT);

    /** Allows rights at a path and below it, in the matching namespaces. */
    public static Permission allow(String namespaces, String path, Right... rights) {
        return new Permission(true, Set.of(rights), namespaces, AbsolutePath.parse(path));
    }

    /** Denies rights at a path and below it, in the matching namespaces. */
    public static Permission deny(String namespaces, String path, Right... rights) {
        return new Permission(false, Set.of(rights), namespaces, AbsolutePath.parse(path));
    }

    public Permission {
        if (rights.isEmpty()) {
            throw new IllegalArgumentException(
                    "the permission names no right; name at least one of " + EnumSet.allOf(Right.class));
        }
        rights = Collections.unmodifiableSet(EnumSet.copyOf(rights));
        if (path.toString().contains("/*")) {
            throw new IllegalArgumentException("a permission holds at its path and everywhere below it: write "
                    + path.toString().replaceFirst("(?<=.)/\\*.*|(?<=^/)\\*.*", "") + " instead of " + path);
        }
        if (namespaces.endsWith("*")) {
            if (namespaces.length() > 1) {
                Rules.namespace(namespaces.substring(0, namespaces.length() - 1));
            }
        } else {
            Rules.namespace(namespaces);
        }
    }

    /** Whether this permission applies to the namespace. */
    public boolean isAbout(String namespace) {
        int last = namespaces.length() - 1;
        return namespaces.charAt(last) == '*'
                ? namespace.regionMatches(0, namespaces, 0, last)
                : namespace.equals(namespaces);
    }

    /** Whether this permission applies to all namespaces and paths. */
    public boolean isAboutEverything() {
        return namespaces.equals("*") && path.isRoot();
    }

    /** {@code allow read,write at /config in app}. */
    @Override
    public String toString() {
        return (allowed ? "allow " : "deny ")
                + rights.stream()
                        .map(right -> right.name().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(","))
                + " at " + path + " in " + namespaces;
    }
}
