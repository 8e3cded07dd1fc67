package io.whatnot.compare.load;

import io.whatnot.client.LeaseRequest;
import io.whatnot.client.Namespace;
import io.whatnot.spring.EnableLeases;
import io.whatnot.spring.WithLease;
import java.util.concurrent.CompletableFuture;

/** The same empty method under a lease, by {@code call} and by the annotation. Each worker has its own path. */
public final class StockLoads {
    private static final CompletableFuture<String> DONE = CompletableFuture.completedFuture("done");

    private StockLoads() {}

    /** The bean. */
    @EnableLeases
    public static class Stock {
        @WithLease("/stock/#{#p0}")
        public void sell(long id) {}

        @WithLease(value = "/stock/#{#p0}", cached = true)
        public void sellCached(long id) {}
    }

    public static Load calling(Namespace shop, boolean isCached, int workers) {
        return Rate.ofThreads(workers, worker -> {
            LeaseRequest request = shop.lease("/stock/" + worker);
            return (isCached ? request.cached() : request).call(lease -> DONE);
        });
    }

    public static Load annotated(Stock stock, boolean isCached, int workers) {
        return Rate.ofThreads(workers, worker -> {
            if (isCached) {
                stock.sellCached(worker);
            } else {
                stock.sell(worker);
            }
            return DONE;
        });
    }
}
