package io.whatnot.client.internal.coherence;

import io.whatnot.client.Namespace;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.client.internal.session.SessionKeeper;
import io.whatnot.core.model.AbsolutePath;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The {@linkplain Site sites} of one client's caches, and what they need of the client beyond its API. Guarded by the client lock. */
public final class Sites {
    /** How long a client that closes waits until the cluster knows that it owes nothing. */
    public static final long LEAVE_MILLIS = 1_000;

    /** A namespace of the SDK. */
    public interface Owner {
        Sites sites();
    }

    private record Name(String namespace, AbsolutePath path) {}

    final ClientContext context;
    final SessionKeeper sessions;
    final Requests requests;

    private final BooleanSupplier hasManyIdleLeases;
    private final Map<Name, Site> sites = new LinkedHashMap<>();
    private boolean hasLeft;

    /** @param hasManyIdleLeases whether the client is near its limit of them; called under the lock */
    public Sites(SessionKeeper sessions, Requests requests, BooleanSupplier hasManyIdleLeases) {
        this.context = sessions.context();
        this.sessions = sessions;
        this.requests = requests;
        this.hasManyIdleLeases = hasManyIdleLeases;
    }

    /** Works also with a proxy or a wrapper of the SDK's namespace, because its elements name the wrapped one. */
    static Site at(Place place) {
        Namespace namespace = place.namespace();
        Namespace inner = namespace instanceof Owner
                ? namespace
                : namespace.element(place.path()).namespace();
        if (!(inner instanceof Owner owner)) {
            throw new IllegalArgumentException("a cache needs the namespace of a NamespaceManager, but has got a "
                    + namespace.getClass().getName() + "; let its method element call the wrapped namespace");
        }
        Sites all = owner.sites();
        return all.context
                .lock()
                .get(() -> all.sites.computeIfAbsent(
                        new Name(namespace.name(), place.path()), name -> new Site(all, place)));
    }

    /** Takes the lock. */
    boolean hasManyIdleLeases() {
        return context.lock().get(hasManyIdleLeases::getAsBoolean);
    }

    boolean hasLeft() {
        return hasLeft;
    }

    /** Withdraws the registrations of the caches that owe nothing, before the session closes. Takes the lock. Never fails. */
    public CompletableFuture<Void> leave() {
        return context.lock().get(() -> {
            hasLeft = true;
            return CompletableFuture.allOf(
                    sites.values().stream().map(Site::leave).toArray(CompletableFuture<?>[]::new));
        });
    }
}
