package io.whatnot.samples.demo;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.whatnot.cache.CoherentCache;
import io.whatnot.client.Namespace;
import io.whatnot.client.WatchListener;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.util.List;
import java.util.concurrent.Callable;

/** The two ways in which the demonstration caches the versions of rows. */
interface RowCache {
    long get(int row);

    /** Runs the change, which returns the row's new version, and invalidates the row in all processes. */
    long update(int row, Callable<Long> change) throws Exception;

    final class Coherent implements RowCache {
        private final CoherentCache<Integer, Long> cache;

        Coherent(Namespace shop, CoherentCache.Loader<Integer, Long> loader) {
            cache = CoherentCache.in(shop, "/products").build(loader);
        }

        @Override
        public long get(int row) {
            return cache.get(row);
        }

        @Override
        public long update(int row, Callable<Long> change) throws Exception {
            return cache.update(row, lease -> change.call());
        }
    }

    /** The usual way, done well: no event is lost, and Caffeine lets an invalidation wait for a running load. */
    final class Watched implements RowCache, WatchListener {
        private final Namespace shop;
        private final LoadingCache<Integer, Long> cache;

        Watched(Namespace shop, CoherentCache.Loader<Integer, Long> loader) throws Exception {
            this.shop = shop;
            this.cache = Caffeine.newBuilder().maximumSize(10_000).build(loader::load);
            shop.register("/changed");
            shop.watch("/changed").recursive().start(this).started().get();
        }

        @Override
        public long get(int row) {
            return cache.get(row);
        }

        @Override
        public long update(int row, Callable<Long> change) throws Exception {
            long version = change.call();
            cache.invalidate(row);
            shop.put("/changed/" + row, Value.of(Long.toString(version)));
            return version;
        }

        @Override
        public void events(Revision at, List<WatchEvent> events) {
            events.forEach(
                    event -> cache.invalidate(Integer.valueOf(event.path().name())));
        }

        @Override
        public void resynced(Revision last, Revision now) {
            cache.invalidateAll();
        }
    }
}
