package io.whatnot.cache.internal;

import org.jspecify.annotations.Nullable;

/** The key of one tenant's entry in this process. Its hash leaves the tenant out, so an eviction reaches the entries of all tenants. */
public record TenantKey(Object tenant, Object key) {
    /** Stands for the tenant if there are several, and nothing tells them apart. Nothing may be stored for it. */
    public static final Object UNKNOWN = new Object();

    /** Returns the key itself if the tenant is null, as in an application without tenants. */
    public static Object of(@Nullable Object tenant, Object key) {
        return tenant == null ? key : new TenantKey(tenant, key);
    }

    /** The key as the application knows it. */
    public static Object plain(Object key) {
        return key instanceof TenantKey own ? own.key : key;
    }

    public static boolean isOfUnknownTenant(Object key) {
        return key instanceof TenantKey own && own.tenant.equals(UNKNOWN);
    }
}
