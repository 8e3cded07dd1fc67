package io.whatnot.client.internal.lease.request;

import io.whatnot.client.ClaimRequest;
import io.whatnot.client.QueuePosition;
import io.whatnot.client.SemaphoreClaim;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request for a claim: a lease request whose only target is the claim. */
public record ClientClaimRequest(ClientLeaseRequest lease) implements ClaimRequest {
    @Override
    public ClientClaimRequest ttl(Duration ttl) {
        return new ClientClaimRequest(lease.ttl(ttl));
    }

    @Override
    public ClientClaimRequest waitTimeout(Duration timeout) {
        return new ClientClaimRequest(lease.waitTimeout(timeout));
    }

    @Override
    public ClientClaimRequest label(String label) {
        return new ClientClaimRequest(lease.label(label));
    }

    @Override
    public ClientClaimRequest owner(String owner) {
        return new ClientClaimRequest(lease.owner(owner));
    }

    @Override
    public ClientClaimRequest onQueued(Consumer<QueuePosition> listener) {
        return new ClientClaimRequest(lease.onQueued(listener));
    }

    @Override
    public SemaphoreClaim acquire() throws InterruptedException {
        return (SemaphoreClaim) lease.acquire();
    }

    @Override
    public Optional<SemaphoreClaim> tryAcquire() throws InterruptedException {
        return lease.tryAcquire().map(SemaphoreClaim.class::cast);
    }

    @Override
    public CompletableFuture<SemaphoreClaim> acquireAsync() {
        return lease.acquireAsync(SemaphoreClaim.class);
    }

    @Override
    public <T extends @Nullable Object> T call(ClaimBody<T> body) throws Exception {
        return lease.call(held -> body.run((SemaphoreClaim) held));
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> callAsync(Executor executor, ClaimBody<T> body) {
        return lease.callAsync(executor, held -> body.run((SemaphoreClaim) held));
    }
}
