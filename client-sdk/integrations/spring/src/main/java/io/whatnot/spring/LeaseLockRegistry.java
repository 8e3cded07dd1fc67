package io.whatnot.spring;

import io.whatnot.client.Namespace;
import io.whatnot.core.model.SubPath;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Locks of the cluster for Spring Integration: fair, re-entrant, of the thread that locks. The lock of a key is at {@code /locks/KEY}, so
 * {@code whatnot queue} shows who holds it and who waits. {@link Namespace#lock} has the rules. The registry keeps nothing, and its
 * locks have no ttl, so there is nothing to expire or to renew.
 *
 * <p>A {@code LockRegistryLeaderInitiator} stays the leader through a failover of the cluster. If its session ends, it revokes at its
 * next heartbeat, and then competes again.
 */
@SuppressWarnings("rawtypes") // it has a type parameter from Spring Integration 7 on
public final class LeaseLockRegistry implements LockRegistry {
    private final Namespace namespace;
    private final boolean cached;

    /** Locks in that namespace. */
    public LeaseLockRegistry(Namespace namespace) {
        this(namespace, false);
    }

    private LeaseLockRegistry(Namespace namespace, boolean cached) {
        this.namespace = namespace;
        this.cached = cached;
    }

    /**
     * A registry of {@linkplain Namespace#cachedLock cached locks}: while no other process wants a key, locking it again sends no
     * request. A key is the same lock in cached and other registries.
     */
    public static LeaseLockRegistry cached(Namespace namespace) {
        return new LeaseLockRegistry(namespace, true);
    }

    /**
     * The lock of a key. Keys with equal texts are the same lock, on all machines. Any text will do: see {@link SubPath#escape}.
     */
    @Override
    public Lock obtain(Object key) {
        String path = "/locks/" + SubPath.escape(key.toString());
        return cached ? namespace.cachedLock(path) : namespace.lock(path);
    }
}
