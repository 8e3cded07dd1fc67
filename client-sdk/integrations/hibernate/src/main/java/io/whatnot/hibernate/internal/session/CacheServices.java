package io.whatnot.hibernate.internal.session;

import io.whatnot.cache.internal.TenantKey;
import io.whatnot.hibernate.internal.admission.Admission;
import io.whatnot.hibernate.internal.cluster.ClusterLink;
import io.whatnot.hibernate.internal.invalidation.Dependents;
import io.whatnot.hibernate.internal.invalidation.Statements;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the sessions and regions of one session factory share.
 *
 * @param link connects at its first call
 * @param hasStarted whether the application has. Until then, its plain statements are not seen
 * @param tenant that of the thread, for a {@link io.whatnot.cache.internal.TenantKey}
 */
public record CacheServices(
        Admission admission,
        Dependents dependents,
        Statements statements,
        PlainStatements plain,
        Supplier<ClusterLink> link,
        Duration replicaLag,
        BooleanSupplier hasStarted,
        Supplier<@Nullable Object> tenant) {
    /** The key under which a region keeps the value for the thread's tenant. */
    public Object localKey(Object key) {
        return TenantKey.of(tenant.get(), key);
    }

    public ClusterLink cluster() {
        return link.get();
    }
}
