package io.whatnot.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.whatnot.cache.internal.CacheCounts;
import io.whatnot.cache.internal.SecondLevelCache;
import io.whatnot.client.Namespace;
import io.whatnot.hibernate.internal.CacheOptions;
import io.whatnot.hibernate.internal.CoherentRegionFactory;
import io.whatnot.hibernate.internal.Host;
import io.whatnot.spring.cache.Tenants;
import io.whatnot.spring.tables.TableCaches;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.hibernate.cache.spi.CacheImplementor;
import org.hibernate.cfg.CacheSettings;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.util.ClassUtils;

/**
 * Connects each persistence unit that asks for Whatnot's second-level cache with the application, and refuses those with another. It sees the
 * factory beans, so it also serves those that the application defines.
 */
final class SecondLevelCaches implements BeanPostProcessor, SmartInitializingSingleton {
    private static final String FACTORY = "io.whatnot.hibernate.internal.CoherentRegionFactory";
    private static final String TRUST = "whatnot.cache.trust-region-factory";
    private static final String REPLICA_LAG = "hibernate.cache.whatnot.replica_lag";

    private final ConfigurableListableBeanFactory beans;
    private final Replicas replicas;
    private final Environment environment;
    private final boolean hasSpringsCaches;
    private final @Nullable Supplier<Namespace> standIn;
    private final AtomicBoolean hasStarted = new AtomicBoolean();

    // By the names of their beans.
    private final Map<String, AbstractEntityManagerFactoryBean> coherent = new ConcurrentHashMap<>();
    private final Map<String, AbstractEntityManagerFactoryBean> others = new ConcurrentHashMap<>();

    /**
     * @param hasSpringsCaches whether Spring's caches are coherent
     * @param standIn for an application without a namespace; null if that is an error
     */
    SecondLevelCaches(
            ConfigurableListableBeanFactory beans,
            Environment environment,
            Replicas replicas,
            boolean hasSpringsCaches,
            @Nullable Supplier<Namespace> standIn) {
        this.beans = beans;
        this.environment = environment;
        this.replicas = replicas;
        this.hasSpringsCaches = hasSpringsCaches;
        this.standIn = standIn;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractEntityManagerFactoryBean unit) {
            Map<String, Object> settings = unit.getJpaPropertyMap();
            boolean isOff = is(settings, CacheSettings.USE_SECOND_LEVEL_CACHE, "false")
                    && !is(settings, CacheSettings.USE_QUERY_CACHE, "true");
            if (is(settings, CacheSettings.CACHE_REGION_FACTORY, "whatnot") && !isOff) {
                passNamespace(settings);
                passReplicaLag(unit);
                requireWatchedDataSources();
                settings.put(CacheOptions.HOST, Units.hostOf(name, this));
                coherent.put(name, unit);
            } else if (!isOff) {
                others.put(name, unit);
            }
        }
        return bean;
    }

    private static boolean is(Map<String, Object> settings, String name, String value) {
        return String.valueOf(settings.get(name)).strip().equalsIgnoreCase(value);
    }

    /** The client is created later, because it waits for the migrations, which may wait for this unit. */
    private void passNamespace(Map<String, Object> settings) {
        String wish = CacheSettings.CACHE_REGION_FACTORY + " is whatnot, but ";
        if (!ClassUtils.isPresent(WhatnotCacheAutoConfiguration.MODULE, beans.getBeanClassLoader())) {
            throw new WrongPropertyException(
                    wish + "its module is not on the class path", "Add the dependency io.whatnot:whatnot-hibernate.");
        }
        if (!settings.containsKey(CacheOptions.NAMESPACE)) {
            Supplier<Namespace> namespace = namespaceBeans().length > 0 ? this::namespace : standIn;
            if (namespace == null) {
                throw new WrongPropertyException(
                        wish + "whatnot.namespace is not set",
                        "Set the same namespace in all instances, such as whatnot.namespace=shop.");
            }
            settings.put(CacheOptions.NAMESPACE, namespace);
        }
    }

    private void requireWatchedDataSources() {
        if (beans.getBeanNamesForType(TableCaches.class, false, false).length == 0
                && beans.getBeanNamesForType(DataSource.class, false, false).length > 0
                && TablesConfiguration.settingIn(environment).isEmpty()) {
            throw new WrongPropertyException(
                    "your code sets " + CacheSettings.CACHE_REGION_FACTORY
                            + " to whatnot, which is too late for the cache to see plain JDBC and migrations",
                    "Also set " + TablesConfiguration.PROPERTY + "=true.");
        }
    }

    private Namespace namespace() {
        return beans.getBeanProvider(Namespace.class).getIfUnique(() -> {
            throw new WrongPropertyException(
                    "Hibernate's second-level cache needs one Namespace, but the application has "
                            + List.of(namespaceBeans()),
                    "Mark one of them as @Primary.");
        });
    }

    private String[] namespaceBeans() {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, Namespace.class, false, false);
    }

    private void passReplicaLag(AbstractEntityManagerFactoryBean unit) {
        Map<String, Object> settings = unit.getJpaPropertyMap();
        List<@Nullable Object> sources = new ArrayList<>(settings.values()); // a setting may have the data source too
        sources.add(unit.getDataSource());
        DataSourceChain chain = DataSourceChain.of(sources);
        chain.addRoutersTo(beans.getBean(TenantWatch.class).tenants);
        boolean hasOwnLag = hasLag(settings)
                || hasLag(org.hibernate.cfg.Environment.getProperties()); // those of hibernate.properties and the JVM
        replicas.lagFor(chain.routes() && !hasOwnLag)
                .filter(lag -> !hasOwnLag)
                .ifPresent(lag -> settings.put(REPLICA_LAG, lag.toMillis() + "ms"));
    }

    private static boolean hasLag(Map<?, ?> settings) {
        return settings.containsKey(REPLICA_LAG) || settings.containsKey(REPLICA_LAG.replace('_', '-'));
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (beans.getBeanNamesForType(TableCaches.class, false, false).length > 0) {
            // A lazy unit must hear of the statements before its first use too.
            beans.getBeansOfType(AbstractEntityManagerFactoryBean.class);
            beans.getBean(TablesStart.class).afterSingletonsInstantiated();
        }
        hasStarted.set(true);
        coherent.forEach((name, unit) -> start(name, unit));
        if (hasSpringsCaches) {
            others.forEach((name, unit) -> cacheOf(unit)
                    .ifPresent(cache ->
                            refuseOther(name, (SessionFactoryImplementor) unit.getNativeEntityManagerFactory())));
        }
    }

    private void start(String name, AbstractEntityManagerFactoryBean unit) {
        for (String namespace : namespaceBeans()) {
            beans.registerDependentBean(namespace, name); // beans may still write while they are destroyed
        }
        for (String database : beans.getBeanNamesForType(DataSource.class, false, false)) {
            TablesStart.closeClientAfterUsersOf(database, beans);
        }
        CoherentRegionFactory regions =
                (CoherentRegionFactory) cacheOf(unit).orElseThrow().getRegionFactory();
        beans.getBeanProvider(CoherentCacheManager.class).ifUnique(manager -> Units.share(manager, unit));
        if (!ElasticProperties.exitsOnRefresh()) {
            regions.join();
        }
    }

    /** Spring's caches would keep what they load from it. Entities that never change can't be old. */
    private void refuseOther(String unit, SessionFactoryImplementor factory) {
        CacheImplementor cache = factory.getCache();
        Set<String> regions = cache.getCacheRegionNames();
        String provider = cache.getRegionFactory().getClass().getName();
        if (regions != null
                && !regions.isEmpty()
                && !provider.equals(FACTORY)
                && cachesMutableData(factory)
                && !Binder.get(environment).bind(TRUST, Boolean.class).orElseGet(() -> false)) {
            throw new WrongPropertyException(
                    "Spring's caches are coherent, but Hibernate's second-level cache of \"" + unit + "\" uses "
                            + provider + ", and can give them entities that another instance has changed",
                    "Set spring.jpa.properties." + CacheSettings.CACHE_REGION_FACTORY
                            + "=whatnot; without whatnot-all, also add io.whatnot:whatnot-hibernate. If all instances share that cache, set "
                            + TRUST + "=true.");
        }
    }

    private static boolean cachesMutableData(SessionFactoryImplementor factory) {
        AtomicBoolean found =
                new AtomicBoolean(factory.getSessionFactoryOptions().isQueryCacheEnabled());
        factory.getMappingMetamodel()
                .forEachEntityDescriptor(
                        entity -> found.compareAndSet(false, entity.canReadFromCache() && entity.isMutable()));
        factory.getMappingMetamodel()
                .forEachCollectionDescriptor(
                        collection -> found.compareAndSet(false, collection.hasCache() && collection.isMutable()));
        return found.get();
    }

    /** Empty if the provider is not Hibernate. */
    private static Optional<CacheImplementor> cacheOf(AbstractEntityManagerFactoryBean unit) {
        return unit.getNativeEntityManagerFactory() instanceof SessionFactoryImplementor factory
                ? Optional.of(factory.getCache())
                : Optional.empty();
    }

    /** A region of the persistence unit with this bean name. */
    record Region(String unit, String name, CacheCounts.Source entries) {}

    List<Region> regions() {
        List<Region> all = new ArrayList<>();
        coherent.forEach(
                (name, unit) -> all.addAll(Units.regionsOf(name, cacheOf(unit).orElseThrow())));
        return all;
    }

    /** A class of its own, because Spring reflects on the methods of a bean, and the module may be absent. */
    private static final class Units {
        static void share(CoherentCacheManager manager, AbstractEntityManagerFactoryBean unit) {
            ((CoherentRegionFactory) cacheOf(unit).orElseThrow().getRegionFactory()).share(manager.waitLimit());
        }

        static Object hostOf(String unit, SecondLevelCaches all) {
            Tenants tenants = all.beans.getBean(TenantWatch.class).tenants;
            TableCaches statements =
                    all.beans.getBeanProvider(TableCaches.class).getIfAvailable();
            String application = CacheDeclaration.applicationOf(all.environment, all.beans);
            return new Host() {
                /* Spring Data opens a session while it builds a repository, and the client may need a bean that waits for that repository. */
                @Override
                public boolean hasStarted() {
                    return all.hasStarted.get();
                }

                @Override
                public String application() {
                    return application.isEmpty() ? "" : application + " " + unit;
                }

                @Override
                public @Nullable Object tenant() {
                    return tenants.current();
                }

                @Override
                public Runnable showStatementsTo(SecondLevelCache cache) {
                    return statements == null ? () -> {} : statements.showStatementsTo(cache);
                }
            };
        }

        static List<Region> regionsOf(String unit, CacheImplementor cache) {
            List<Region> all = new ArrayList<>();
            ((CoherentRegionFactory) cache.getRegionFactory())
                    .regions()
                    .forEach(region -> all.add(new Region(unit, region.getName(), region)));
            return all;
        }
    }

    /** The regions' meters. */
    static final class Metrics implements MeterBinder {
        private final SecondLevelCaches units;

        Metrics(SecondLevelCaches units) {
            this.units = units;
        }

        @Override
        public void bindTo(MeterRegistry registry) {
            units.regions()
                    .forEach(region ->
                            new StandardCacheMeters(region.entries(), region.name(), region.unit()).bindTo(registry));
        }
    }
}
