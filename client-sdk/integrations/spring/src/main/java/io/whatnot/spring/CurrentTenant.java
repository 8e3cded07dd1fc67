package io.whatnot.spring;

import org.jspecify.annotations.Nullable;

/**
 * Tells the caches whose data a thread reads, so that tenants never share an entry. Declare a bean of this type if the caches can't find
 * that out themselves. It takes the place of what they would ask otherwise: routing data sources, and Hibernate's resolver of tenants.
 *
 * <p>Each read of a cache calls it, and so does each connection that the application gets. An eviction reaches the entries of all tenants.
 * If the application has no tenants, or all its keys name them, return null.
 */
@FunctionalInterface
public interface CurrentTenant {
    /** The tenant of this thread, or null for none. It becomes part of a key, so it must be immutable. An exception counts as a tenant of its own. */
    @Nullable
    Object get();
}
