package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The paths and labels of a coherent cache, which can never change. The paths are below a section of their own, so they don't meet the
 * application's locks on paths such as {@code /products/17}.
 *
 * @param namespace the cache's namespace
 * @param root the cache's path, followed by that section
 */
@Internal
public record CachePaths(String namespace, AbsolutePath root) {
    /** Readers hold SHARED leases here. */
    public static final String STRIPES = "stripes";

    /** A running update holds an EXCLUSIVE lease on its stripes here. */
    public static final String UPDATES = "updates";

    /** Each writer has an ephemeral element here, whose value is its latest {@link CacheKeys}. */
    public static final String WRITERS = "writers";

    /** A running change has an element with a ttl here. Readers neither serve nor store the {@link CacheKeys} in its value. */
    public static final String MARKS = "marks";

    public static final String UPDATE_LABEL = "update of a cache";

    private static final String OWN = "coherent-cache";
    private static final String SUBSCRIBER_LABEL = "subscriber of a cache, ";
    private static final Pattern SUBSCRIBER = Pattern.compile(SUBSCRIBER_LABEL + "([0-9]{1,9}) ms");

    /** The cache at a path. */
    public static CachePaths of(String namespace, String path) {
        return new CachePaths(namespace, AbsolutePath.parse(path).resolve(RelativePath.parse(OWN)));
    }

    /** The cache that has this path as one of its sections, or as a child of one; null if there is none. */
    public static @Nullable CachePaths around(String namespace, AbsolutePath path) {
        for (int depth = path.depth() - 1; depth > 0 && depth >= path.depth() - 2; depth--) {
            if (path.section(depth - 1).equals(OWN)) {
                return new CachePaths(namespace, path.ancestor(depth));
            }
        }
        return null;
    }

    /** The path that the application has chosen. */
    public AbsolutePath path() {
        return root.ancestor(root.depth() - 1);
    }

    public AbsolutePath resolve(String below) {
        return root.resolve(RelativePath.parse(below));
    }

    /** The section that a path of this cache is in, such as {@link #STRIPES}. */
    public String sectionOf(AbsolutePath path) {
        return path.section(root.depth());
    }

    /** Whether this is the path of a mark, or of a writer. */
    public static boolean isOfWrite(AbsolutePath path) {
        int depth = path.depth();
        return depth > 2
                && path.section(depth - 3).equals(OWN)
                && (path.section(depth - 2).equals(MARKS)
                        || path.section(depth - 2).equals(WRITERS));
    }

    /** The label of the lease of a reader that serves for so long after the last answer to a poll. */
    public static String subscriberLabel(long timeoutMillis) {
        return SUBSCRIBER_LABEL + timeoutMillis + " ms";
    }

    /** The time in such a label; 0 for any other label. */
    public static long timeoutMillisOf(String label) {
        Matcher matcher = SUBSCRIBER.matcher(label);
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
    }

    @Override
    public String toString() {
        return "the cache " + path() + " in " + namespace;
    }
}
