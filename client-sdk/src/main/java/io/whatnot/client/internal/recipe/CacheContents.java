package io.whatnot.client.internal.recipe;

import io.whatnot.client.SubtreeCache.Contents;
import io.whatnot.client.SubtreeCache.Versioned;
import io.whatnot.client.SubtreeDigest;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Revision;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a cache at one revision.
 *
 * @param elements for lookups, which a hash makes ten times quicker than a search in the order of paths
 * @param paths those with a parsed value, in order
 */
record CacheContents<V>(
        Revision revision, PathMap<Cached<V>> elements, OrderedMap<String, Boolean> paths, SubtreeDigest digest)
        implements Contents<V> {
    /**
     * An element that has a value.
     *
     * @param parsed the last value that could be parsed, if any
     * @param digest of the element as the servers have it
     * @param failure why its present value can't be parsed; null if it can
     */
    record Cached<V>(
            @Nullable Versioned<V> parsed,
            SubtreeDigest digest,
            @Nullable Exception failure) {
        Optional<V> value() {
            return parsed == null ? Optional.empty() : Optional.of(parsed.value());
        }
    }

    static <V> CacheContents<V> empty() {
        return new CacheContents<>(
                Revision.NONE, PathMap.empty(), OrderedMap.empty(PathMap::compare), SubtreeDigest.EMPTY);
    }

    /**
     * Returns a copy with the element at the path replaced, or removed if {@code now} is null.
     *
     * @param edit the same for all changes between two published contents
     */
    CacheContents<V> with(Edit edit, String path, @Nullable Cached<V> now) {
        Cached<V> before = elements.get(path);
        SubtreeDigest others = before == null ? digest : digest.minus(before.digest);
        return new CacheContents<>(
                revision,
                now == null ? elements.remove(path) : elements.put(path, now),
                isParsed(now) == isParsed(before)
                        ? paths
                        : isParsed(now) ? paths.put(edit, path, true) : paths.remove(edit, path),
                now == null ? others : others.plus(now.digest));
    }

    private static boolean isParsed(@Nullable Cached<?> element) {
        return element != null && element.parsed != null;
    }

    /** Returns the same contents at another revision. */
    CacheContents<V> at(Revision other) {
        return new CacheContents<>(other, elements, paths, digest);
    }

    @Override
    public Map<String, Exception> unreadable() {
        Map<String, Exception> unreadable = new TreeMap<>(PathMap::compare);
        elements.forEach((path, element) -> {
            if (element.failure != null) {
                unreadable.put(path, element.failure);
            }
        });
        return Collections.unmodifiableMap(unreadable);
    }

    @Override
    public Optional<Versioned<V>> versioned(String path) {
        Cached<V> element = elements.get(Objects.requireNonNull(path, "path must not be null"));
        if (element == null) {
            var _ = AbsolutePath.parse(path); // throws if it is no path
        }
        return Optional.ofNullable(element).map(Cached::parsed);
    }

    @Override
    public Map<String, V> values() {
        return Collections.unmodifiableMap(new Values("/", paths.size()));
    }

    @Override
    public Map<String, V> below(String path) {
        String prefix = AbsolutePath.parse(path).isRoot() ? "/" : path + "/";
        int upToEnd = paths.rank((String each) -> each.startsWith(prefix) || PathMap.compare(each, prefix) < 0);
        return Collections.unmodifiableMap(new Values(prefix, upToEnd - paths.rank(prefix)));
    }

    /** A view of the values whose paths begin with a prefix. These paths follow each other. */
    private final class Values extends AbstractMap<String, V> {
        private final String prefix;
        private final int size;

        Values(String prefix, int size) {
            this.prefix = prefix;
            this.size = size;
        }

        @Override
        public @Nullable V get(Object path) {
            Cached<V> element = path instanceof String text && text.startsWith(prefix) ? elements.get(text) : null;
            return element == null || element.parsed == null ? null : element.parsed.value();
        }

        @Override
        public boolean containsKey(Object path) {
            return get(path) != null;
        }

        @Override
        public Set<Entry<String, V>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public int size() {
                    return size;
                }

                @Override
                public Iterator<Entry<String, V>> iterator() {
                    Iterator<OrderedMap.Entry<String, Boolean>> next = paths.iterator(prefix, true);
                    return Stream.generate(() -> next.next().key())
                            .limit(size)
                            .map(path -> Map.entry(path, Objects.requireNonNull(get(path))))
                            .iterator();
                }
            };
        }
    }
}
