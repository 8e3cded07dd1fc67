package io.whatnot.core.model;

import io.whatnot.core.model.PathException.Rule;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The name of an element in its namespace: {@code /} or {@code /a/b/c}. At most 50 sections (see {@link SubPath}) and
 * 4,096 bytes of UTF-8. A doubled or trailing slash is an error, never repaired.
 *
 * <p>Immutable. Paths sort section by section, so a subtree is contiguous: {@code /a}, {@code /a/x}, {@code /a-b}.
 */
public final class AbsolutePath implements Comparable<AbsolutePath> {
    /** The maximum number of sections. */
    public static final int DEPTH_MAX = 50;
    /** The longest path, in bytes of UTF-8. */
    public static final int BYTES_MAX = 4096;
    /** The root of every namespace, which always exists. */
    public static final AbsolutePath ROOT = new AbsolutePath(new String[0], 0, "/");

    /** Shared with ancestor and descendant paths, and never modified. This path uses the first {@code depth}. */
    private final String[] sections;

    private final int depth;
    /** Computed lazily. The race between threads is harmless: they all compute the same text. */
    private @Nullable String text;

    private AbsolutePath(String[] sections, int depth, @Nullable String text) {
        this.sections = sections;
        this.depth = depth;
        this.text = text;
    }

    /** Reads {@code /a/b/c}.
     *
     * @throws PathException if a rule is broken */
    public static AbsolutePath parse(String text) {
        Objects.requireNonNull(text, "path must not be null");
        if (!text.startsWith("/")) {
            throw new PathException(Rule.ABSOLUTE_STARTS_WITH_SLASH, text, 0);
        }
        if (text.length() == 1) {
            return ROOT;
        }
        String[] sections = Sections.split(text, 1);
        return new AbsolutePath(sections, sections.length, text);
    }

    /** The sections from the root down; empty for the root. */
    public List<String> sections() {
        return Collections.unmodifiableList(Arrays.asList(sections).subList(0, depth));
    }

    /** The section at an index; 0 is the section below the root. Does not allocate, unlike {@link #sections}. */
    public String section(int index) {
        return sections[Objects.checkIndex(index, depth)];
    }

    /** How many sections; 0 for the root. */
    public int depth() {
        return depth;
    }

    /** The length of the path's text, in characters. */
    public int length() {
        int length = Math.max(1, depth);
        for (int i = 0; i < depth; i++) {
            length += sections[i].length();
        }
        return length;
    }

    /** Whether this is {@link #ROOT}. */
    public boolean isRoot() {
        return depth == 0;
    }

    /** The last section, or the empty text for the root. */
    public String name() {
        return isRoot() ? "" : sections[depth - 1];
    }

    /** The parent path; empty for the root. */
    public Optional<AbsolutePath> parent() {
        return isRoot() ? Optional.empty() : Optional.of(ancestor(depth - 1));
    }

    /** The first {@code depth} sections of this path.
     *
     * @throws IndexOutOfBoundsException if this path has fewer sections */
    public AbsolutePath ancestor(int depth) {
        if (depth < 0 || depth > this.depth) {
            throw new IndexOutOfBoundsException(this + " has " + this.depth + " sections, not " + depth);
        }
        if (depth == this.depth) {
            return this;
        }
        return depth == 0 ? ROOT : new AbsolutePath(sections, depth, null);
    }

    /** The child of that name.
     *
     * @throws PathException if the resulting path is too deep or too long */
    public AbsolutePath resolve(SubPath child) {
        if (depth == DEPTH_MAX || length() + 1 + child.name().length() > BYTES_MAX / 3) {
            return parse(isRoot() ? "/" + child : this + "/" + child);
        }
        String[] longer = Arrays.copyOf(sections, depth + 1);
        longer[depth] = child.name();
        return new AbsolutePath(longer, depth + 1, null);
    }

    /** Appends a relative path to this path.
     *
     * @throws PathException if the resulting path is too deep or too long */
    public AbsolutePath resolve(RelativePath below) {
        if (below.sections().isEmpty()) {
            return this;
        }
        return parse(isRoot() ? "/" + below : this + "/" + below);
    }

    /** The relative path from this path to {@code below}; {@link RelativePath#SELF} if they are equal.
     *
     * @throws PathException if {@code below} is not at or below this path */
    public RelativePath relativize(AbsolutePath below) {
        if (!below.startsWith(this)) {
            throw new PathException(Rule.NOT_BELOW, below.toString(), 0);
        }
        return RelativePath.ofChecked(below.sections().subList(depth, below.depth));
    }

    /** Whether this path is {@code other} or below it. */
    public boolean startsWith(AbsolutePath other) {
        return depth >= other.depth && hasSameSections(other, other.depth);
    }

    /** Compares the last section first, because neighboring paths differ there. */
    @SuppressWarnings("ReferenceEquality")
    private boolean hasSameSections(AbsolutePath other, int count) {
        if (sections != other.sections) {
            for (int i = count - 1; i >= 0; i--) {
                if (!sections[i].equals(other.sections[i])) {
                    return false;
                }
            }
        }
        return true;
    }

    @Override
    public int compareTo(AbsolutePath other) {
        int common = Math.min(depth, other.depth);
        for (int i = 0; i < common; i++) {
            int order = Sections.compare(sections[i], other.sections[i]);
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(depth, other.depth);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AbsolutePath path && path.depth == depth && hasSameSections(path, depth);
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = 0; i < depth; i++) {
            hash = 31 * hash + sections[i].hashCode();
        }
        return hash;
    }

    /** The path as it is written, {@code /a/b/c}. */
    @Override
    public String toString() {
        String known = text;
        if (known == null) {
            StringBuilder built = new StringBuilder(length());
            for (int i = 0; i < depth; i++) {
                built.append('/').append(sections[i]);
            }
            known = built.toString();
            text = known;
        }
        return known;
    }
}
