package io.whatnot.spring;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Adapts Spring's caches to the application's data sources, any of which a loader may use. It waits until they exist, because a data
 * source may be lazy, or may need a cache itself.
 */
final class DataSourceWatch implements BeanPostProcessor, SmartInitializingSingleton {
    private final ConfigurableBeanFactory beans;
    private final Environment environment;
    private final Replicas replicas;

    private final List<CoherentCacheManager> managers = new ArrayList<>();
    private boolean routes;

    DataSourceWatch(ConfigurableBeanFactory beans, Environment environment, Replicas replicas) {
        this.beans = beans;
        this.environment = environment;
        this.replicas = replicas;
    }

    /** Another post-processor may hide the bean afterwards. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        see(bean, name);
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        see(bean, name);
        return bean;
    }

    /** Finds the beans that are older than this one, or belong to a parent context. */
    @Override
    public void afterSingletonsInstantiated() {
        forEachSingleton(beans, (name, bean) -> see(bean, name));
    }

    static void forEachSingleton(BeanFactory beans, BiConsumer<String, Object> action) {
        BeanFactory next = beans;
        while (next instanceof ConfigurableBeanFactory factory) {
            for (String name : factory.getSingletonNames()) {
                Optional.ofNullable(factory.getSingleton(name)).ifPresent(bean -> action.accept(name, bean));
            }
            next = factory.getParentBeanFactory();
        }
    }

    private void see(Object bean, String name) {
        if (bean instanceof CoherentCacheManager manager) {
            add(manager);
        } else if (bean instanceof DataSource) {
            add(DataSourceChain.of(List.of(bean)), name);
        }
    }

    private synchronized void add(CoherentCacheManager manager) {
        if (!managers.contains(manager)) {
            managers.add(manager);
            adapt();
        }
    }

    private synchronized void add(DataSourceChain chain, String name) {
        routes |= chain.routes();
        try {
            chain.endOldSnapshots();
        } catch (IllegalStateException hasStarted) {
            throw new WrongPropertyException(
                    "the pool of the data source \"" + name
                            + "\" has no auto-commit, and leaves the transaction of its connectionInitSql or connectionTestQuery open, so Spring's caches would keep the values of its old snapshot",
                    "Call setIsolateInternalQueries(true) on its HikariConfig, before the pool starts.");
        }
        if (!managers.isEmpty()) {
            adapt();
        }
    }

    private void adapt() {
        boolean hasOwnLag = Binder.get(environment)
                .bind("whatnot.cache.defaults.replica-lag", Duration.class)
                .isBound();
        replicas.lagFor(routes && !hasOwnLag)
                .ifPresent(lag -> managers.forEach(manager -> manager.defaultReplicaLag(lag)));
    }
}
