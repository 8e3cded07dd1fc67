package io.whatnot.spring;

import io.whatnot.cache.internal.LoadQueue;
import io.whatnot.client.Namespace;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.write.Mark;
import io.whatnot.client.internal.coherence.write.WriteSet;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.spring.tables.TableCaches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Evicts in the other instances as soon as the migrations have run. It lets them run before the application's own beans are created, which
 * can take long, or fail. The end of the start evicts again, for what these beans have written.
 */
final class AfterMigrations implements BeanFactoryInitializer<ConfigurableListableBeanFactory>, DisposableBean {
    private static final String NAME = "whatnotEvictionAfterMigrations";

    /** An elastic instance has to join its cluster first. */
    private static final Duration FAILED_START_WAIT = Duration.ofSeconds(10);

    private final boolean isWanted;
    private final boolean hasSecondLevel;
    private volatile Supplier<CompletableFuture<Void>> evictionIfFailed = () -> CompletableFuture.completedFuture(null);

    AfterMigrations(boolean isWanted, boolean hasSecondLevel) {
        this.isWanted = isWanted;
        this.hasSecondLevel = hasSecondLevel;
    }

    @Override
    public void initialize(ConfigurableListableBeanFactory beans) {
        String[] namespaces = beans.getBeanNamesForType(Namespace.class, false, false);
        if (!isWanted || namespaces.length != 1 || ElasticProperties.exitsOnRefresh()) {
            return;
        }
        TablesStart start = beans.getBean(TablesStart.class); // it depends on the migrations
        TableCaches caches = beans.getBean(TableCaches.class);
        if (caches.hasEarlyWrites()) {
            Namespace namespace = beans.getBean(Namespace.class);
            List<String> paths = new ArrayList<>(start.namesWithTables().stream()
                    .map(CoherentCacheManager::pathOf)
                    .toList());
            if (hasSecondLevel) {
                paths.add("/hibernate");
            }
            evict(namespace, paths);
            evictionIfFailed =
                    () -> start.hasEnded() ? CompletableFuture.completedFuture(null) : evict(namespace, paths);
            beans.registerDependentBean(namespaces[0], NAME);
        }
    }

    private static CompletableFuture<Void> evict(Namespace namespace, List<String> paths) {
        WriteSet all = new WriteSet();
        paths.forEach(path -> all.add(Coherence.writerOf(namespace, path), CacheKeys.ALL));
        return all.invalidateUnattended(Mark.WAIT);
    }

    @Override
    public void destroy() {
        CountDownLatch done = new CountDownLatch(1);
        evictionIfFailed.get().whenComplete((nothing, failure) -> done.countDown());
        LoadQueue.await(done, FAILED_START_WAIT);
    }
}
