package io.whatnot.spring.cache;

import io.whatnot.cache.internal.copy.Copier;
import io.whatnot.cache.internal.copy.Immutables;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.proxy.HibernateProxy;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.util.ClassUtils;

/** How a cache keeps a value, so that no caller can change what others get: an immutable one itself, and of any other a copy. */
final class ValueCopier {
    private static final int CLASSES_NAMED_MAX = 100;

    private static final boolean HAS_HIBERNATE =
            ClassUtils.isPresent("org.hibernate.Hibernate", ValueCopier.class.getClassLoader());

    private final String cache;
    private final boolean copies;
    private final Copier copier = new Copier(part -> HAS_HIBERNATE ? LazyParts.plain(part) : part);

    /** The reasons that the log has. */
    private final Set<String> named = ConcurrentHashMap.newKeySet();

    /** @param copies false to keep all objects themselves */
    ValueCopier(String cache, boolean copies) {
        this.cache = cache;
        this.copies = copies;
    }

    /** Returns null if the value is mutable, and can't be copied. */
    @Nullable
    ValueWrapper wrap(@Nullable Object value) {
        if (value == null || !copies || Immutables.isDeeplyImmutable(value)) {
            return new SimpleValueWrapper(value);
        }
        try {
            Object original = copier.copy(value);
            return () -> copier.copy(original);
        } catch (Copier.Refusal refusal) {
            if (named.size() < CLASSES_NAMED_MAX && named.add(value.getClass().getName())) {
                Adapter.LOG.warn(
                        "The cache \"{}\" does not store a {}, because a caller could change it for all others, and it can't be copied: {}. Cache a record or another simple value instead. If nobody changes it, set whatnot.cache.caches[{}].store-by-copy=false.",
                        cache,
                        value.getClass().getName(),
                        refusal.getMessage(),
                        cache);
            }
            return null;
        }
    }

    /** A class of its own, because Hibernate may be absent. */
    private static final class LazyParts {
        /** What a proxy or a collection of a session stands for. A copy has no session, so it could not load the rest. */
        static Object plain(Object part) {
            if (!(part instanceof HibernateProxy || part instanceof PersistentCollection)) {
                return part;
            } else if (!Hibernate.isInitialized(part)) {
                throw new Copier.Refusal("Hibernate has not loaded its lazy "
                        + (part instanceof PersistentCollection<?> collection
                                ? "collection " + collection.getRole()
                                : "reference to "
                                        + ((HibernateProxy) part)
                                                .getHibernateLazyInitializer()
                                                .getEntityName()));
            } else if (part instanceof SortedSet<?> set) {
                return new TreeSet<>(set);
            } else if (part instanceof SortedMap<?, ?> map) {
                return new TreeMap<>(map);
            } else if (part instanceof Set<?> set && part instanceof PersistentCollection) {
                return new LinkedHashSet<>(set);
            } else if (part instanceof Map<?, ?> map && part instanceof PersistentCollection) {
                return new LinkedHashMap<>(map);
            }
            return part instanceof Collection<?> list && part instanceof PersistentCollection
                    ? new ArrayList<>(list)
                    : Hibernate.unproxy(part);
        }
    }
}
