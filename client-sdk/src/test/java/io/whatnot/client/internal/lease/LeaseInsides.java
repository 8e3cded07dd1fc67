package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.lease.request.ClientLeaseRequest;
import io.whatnot.core.model.LeaseCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.util.introspection.FieldSupport;
import org.jspecify.annotations.Nullable;

/** What a simulation needs of a client's leases, and can't reach through the API. */
public final class LeaseInsides {
    private static final List<String> COLLECTIONS = List.of(
            "tickets",
            "leases",
            "cancels.byOwner",
            "capacity.ofHolders",
            "capacity.ofOthers",
            "sessions.writes.queues",
            "sessions.writes.behindReleases",
            "sessions.paused",
            "cache.queues",
            "cache.leases",
            "cache.idle.leases",
            "owners.byLabel");

    private LeaseInsides() {}

    /** Takes the fast path of the blocking {@code acquire}; returns null where that would block. */
    public static @Nullable LeaseContext useAtOnce(LeaseRequest request) {
        ClientLeaseRequest asked = (ClientLeaseRequest) request;
        LeaseKeeper keeper = asked.source().keeper();
        LeaseCommand.Acquire command =
                new LeaseCommand.Acquire(asked.source().namespace(), asked.targets(), 0, 0, "", true, 0);
        return keeper.context().lock().get(() -> keeper.cache().tryUse(command, Objects.requireNonNull(asked.owner())));
    }

    /** Closes a lease without blocking. The future completes when {@code close()} would return. */
    public static CompletableFuture<Void> close(LeaseContext lease) {
        HeldLease held = (HeldLease) lease;
        CompletableFuture<Void> closed = held.closeAsync();
        return closed.isDone() ? closed : ClientFuture.of(closed, held.context.callbacks());
    }

    /** Whether it is a use of a cached lease. */
    public static boolean isUse(LeaseContext lease) {
        return !(lease instanceof ClientLease);
    }

    /** Describes all that the client of a request keeps for leases. */
    public static List<String> leftovers(LeaseRequest request) {
        LeaseKeeper keeper = ((ClientLeaseRequest) request).source().keeper();
        List<String> left = new ArrayList<>();
        for (String field : COLLECTIONS) {
            Object value = FieldSupport.extraction().fieldValue(field, Object.class, keeper);
            Collection<?> items = value instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) value;
            if (!items.isEmpty()) {
                left.add(field + "=" + items);
            }
        }
        for (String counter : List.of("cache.running", "capacity.reserved", "capacity.underWay")) {
            int value = FieldSupport.extraction().fieldValue(counter, Integer.class, keeper);
            if (value != 0) {
                left.add(counter + "=" + value);
            }
        }
        return left;
    }
}
