package io.whatnot.spring.cache;

import io.whatnot.cache.CoherentCache.Lookup;
import io.whatnot.cache.internal.CacheScope;
import io.whatnot.cache.internal.Obstacle;
import io.whatnot.cache.internal.Reason;
import io.whatnot.cache.internal.SourceAge;
import io.whatnot.cache.internal.TenantKey;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;

/** A read that got no value, and whose load may store one. Create it on the reading thread, before the load. */
final class Miss {
    /** With the tenant. */
    final Object key;

    /** That of the thread that has missed. */
    final @Nullable CacheScope scope;

    private final NamedCache cache;
    private final Lookup<ValueWrapper> lookup;
    private final ReadGuard.Load load;

    Miss(NamedCache cache, Object key, Lookup<ValueWrapper> lookup, @Nullable CacheScope scope) {
        this.cache = cache;
        this.key = key;
        this.lookup = lookup;
        this.scope = scope;
        this.load = cache.guard().beginLoad();
    }

    /** Whether its thread reads what any other would, so that they can share a load. Ask before the load. */
    boolean readsCurrentData() {
        return scope == null && load.age() == null && !TenantKey.isOfUnknownTenant(key);
    }

    boolean canStore() {
        return lookup.canStore();
    }

    /** Stores the value, now or at the commit, if that is safe. It is copied at once, before the caller can change it. */
    void store(@Nullable Object value) {
        if (isProven()) {
            keep(cache.wrap(value));
        }
    }

    /** The same for the result of {@link NamedCache#wrap}. */
    void storeWrapped(@Nullable ValueWrapper value) {
        if (isProven()) {
            keep(value);
        }
    }

    /** Discards the miss if the answer is no. */
    private boolean isProven() {
        SourceAge age = TenantKey.isOfUnknownTenant(key) ? new SourceAge.Unknown(Obstacle.UNKNOWN_TENANT) : load.age();
        if (age instanceof SourceAge.Unknown unknown) {
            discard(unknown.why());
            return false;
        }
        if (scope != null && UnsavedChanges.mayExist()) {
            discard(SpringReason.UNSAVED_CHANGES);
            return false;
        }
        return age == null || cache.core().isProven(age, lookup);
    }

    private void keep(@Nullable ValueWrapper value) {
        if (value == null) {
            discard(SpringReason.NOT_COPIED);
        } else if (scope == null) {
            lookup.store(value);
        } else {
            scope.offer(cache.core(), key, lookup, () -> value);
        }
    }

    void discard(Reason why) {
        cache.core().discard(lookup, why);
    }
}
