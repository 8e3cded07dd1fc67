package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Caching;
import io.whatnot.core.model.FeatureLevel;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Two clients on a scripted cluster, for the tests of cached leases. */
abstract class CachingClients {
    final FakeCluster cluster = new FakeCluster("a:1").at(FeatureLevel.NEWEST);
    final FakeNode node = cluster.node("a:1");
    final NamespaceManager client = cluster.client();
    final Namespace ns = client.namespace("shop");
    final Namespace others = cluster.client().namespace("shop");

    static LeaseContext granted(LeaseRequest request) {
        CompletableFuture<LeaseContext> lease = request.acquireAsync();
        assertThat(lease).isCompleted();
        return lease.join();
    }

    /** Uses a cached lease once, and returns the closed use. */
    static LeaseContext idle(LeaseRequest request) {
        LeaseContext use = granted(request.cached());
        use.close();
        return use;
    }

    static CompletableFuture<LeaseContext> tried(LeaseRequest request) {
        return request.waitTimeout(Duration.ZERO).acquireAsync();
    }

    static Throwable failureOf(CompletableFuture<?> future) {
        assertThat(future).isCompletedExceptionally();
        Throwable failure = future.handle((value, thrown) -> thrown).join();
        return Objects.requireNonNullElse(failure.getCause(), failure);
    }

    int commands() {
        return node.calls(FakeCall.aCommand()).size();
    }

    Caching caching(LeaseContext lease) {
        return Objects.requireNonNull(cluster.lease(lease.id())).caching();
    }
}
