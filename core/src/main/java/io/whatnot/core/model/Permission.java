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
 * @param startsWith whether it also applies to the siblings of the path whose names start with its name; see {@link
 *     #allowStartingWith}
 */
public record Permission(boolean allowed, Set<Right> rights, String namespaces, AbsolutePath path, boolean startsWith) {
    /** Allows everything, everywhere. */
    public static final Permission EVERYTHING =
            new Permission(true, EnumSet.allOf(Right.class), "*", AbsolutePath.ROOT);

    /** Allows rights at a path and below it, in the matching namespaces. */
    public static Permission allow(String namespaces, String path, Right... rights) {
        return new Permission(true, Set.of(rights), namespaces, AbsolutePath.parse(path));
    }

    /**
     * Allows rights at all paths that start with a text, as a prefix does in etcd. With {@code /app}, it acts like one
     * permission each for {@code /app}, {@code /app2}, {@code /apple} and so on. Needs feature level 13.
     *
     * @param path not the root, and without {@code %} in its last section
     */
    public static Permission allowStartingWith(String namespaces, String path, Right... rights) {
        return new Permission(true, Set.of(rights), namespaces, AbsolutePath.parse(path), true);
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
        if (startsWith) {
            checkBeginning(allowed, path);
        }
    }

    /** A permission for one path, and everything below it. */
    public Permission(boolean allowed, Set<Right> rights, String namespaces, AbsolutePath path) {
        this(allowed, rights, namespaces, path, false);
    }

    /** A key whose name is too long for a path would escape a denial. An escape does not start like the bytes that it means. */
    private static void checkBeginning(boolean allowed, AbsolutePath path) {
        String what = "a permission for the paths that start with " + path;
        if (!allowed) {
            throw new IllegalArgumentException(what + " can only allow; deny each path by its whole name");
        }
        if (path.isRoot()) {
            throw new IllegalArgumentException(what + " needs the beginning of a name; for all paths, allow / itself");
        }
        String name = path.section(path.depth() - 1);
        if (name.contains("%") || name.contains("*")) {
            throw new IllegalArgumentException(
                    what + " can't have % or * in its last section; end the path before that character");
        }
    }

    /** Whether this permission applies to the path. */
    public boolean covers(AbsolutePath other) {
        return startsWith ? other.toString().startsWith(path.toString()) : other.startsWith(path);
    }

    /** The feature level that a cluster needs for this permission. */
    int minLevel() {
        return startsWith ? FeatureLevel.THIRTEENTH : FeatureLevel.ACCESS;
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
                + (startsWith ? " at paths that start with " : " at ") + path + " in " + namespaces;
    }
}
