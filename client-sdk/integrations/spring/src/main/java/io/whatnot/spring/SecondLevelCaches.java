package io.whatnot.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.whatnot.cache.internal.CacheCounts;
import io.whatnot.client.Namespace;
import io.whatnot.hibernate.internal.CacheOptions;
import io.whatnot.hibernate.internal.CoherentRegionFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.hibernate.cache.spi.CacheImplementor;
import org.hibernate.cfg.CacheSettings;
import org.hibernate.cfg.Environment;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.util.ClassUtils;

/**
 * Passes the namespace and the replicas' lag to each persistence unit that asks for Whatnot's second-level cache, and warns of those with another. It sees the
 * factory beans, so it also serves those that the application defines.
 */
final class SecondLevelCaches implements BeanPostProcessor, SmartInitializingSingleton {
    static final String MODULE = "io.whatnot.hibernate.internal.CoherentRegionFactory";
    private static final String REPLICA_LAG = "hibernate.cache.whatnot.replica_lag";

    private final ConfigurableListableBeanFactory beans;
    private final Replicas replicas;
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
            Replicas replicas,
            boolean hasSpringsCaches,
            @Nullable Supplier<Namespace> standIn) {
        this.beans = beans;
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
        if (!ClassUtils.isPresent(MODULE, beans.getBeanClassLoader())) {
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
            settings.put(CacheOptions.NAMESPACE, new AfterStart(namespace, hasStarted));
        }
    }

    /** Spring Data opens a session while it builds a repository, and the client may need a bean that waits for that repository. */
    private record AfterStart(Supplier<Namespace> namespace, AtomicBoolean hasStarted)
            implements Supplier<Namespace>, BooleanSupplier {
        @Override
        public Namespace get() {
            return namespace.get();
        }

        @Override
        public boolean getAsBoolean() {
            return hasStarted.get();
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
        if (chain.routesByKey()) {
            replicas.warnOfTenants();
        }
        boolean hasOwnLag =
                hasLag(settings) || hasLag(Environment.getProperties()); // those of hibernate.properties and the JVM
        replicas.lagFor(chain.routes() && !hasOwnLag)
                .filter(lag -> !hasOwnLag)
                .ifPresent(lag -> settings.put(REPLICA_LAG, lag.toMillis() + "ms"));
    }

    private static boolean hasLag(Map<?, ?> settings) {
        return settings.containsKey(REPLICA_LAG) || settings.containsKey(REPLICA_LAG.replace('_', '-'));
    }

    @Override
    public void afterSingletonsInstantiated() {
        hasStarted.set(true);
        coherent.forEach((name, unit) -> {
            for (String namespace : namespaceBeans()) {
                beans.registerDependentBean(namespace, name); // beans may still write while they are destroyed
            }
            beans.getBeanProvider(CoherentCacheManager.class)
                    .ifUnique(manager -> ((CoherentRegionFactory)
                                    cacheOf(unit).orElseThrow().getRegionFactory())
                            .share(manager.waitLimit()));
        });
        if (hasSpringsCaches) {
            others.forEach((name, unit) -> cacheOf(unit).ifPresent(cache -> warnOf(name, cache)));
        }
    }

    private static void warnOf(String unit, CacheImplementor cache) {
        Set<String> regions = cache.getCacheRegionNames();
        if (regions != null
                && !regions.isEmpty()
                && !cache.getRegionFactory().getClass().getName().equals(MODULE)) {
            LoggerFactory.getLogger("io.whatnot.hibernate")
                    .warn(
                            "Spring's caches are coherent, but Hibernate's second-level cache of \"{}\" uses {}, and can serve entities that another instance has changed. Set spring.jpa.properties.{}=whatnot. Without whatnot-all, also add io.whatnot:whatnot-hibernate.",
                            unit,
                            cache.getRegionFactory().getClass().getName(),
                            CacheSettings.CACHE_REGION_FACTORY);
        }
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
                (name, unit) -> all.addAll(Regions.of(name, cacheOf(unit).orElseThrow())));
        return all;
    }

    /** A class of its own, because Spring reflects on the methods of a bean, and the module may be absent. */
    private static final class Regions {
        static List<Region> of(String unit, CacheImplementor cache) {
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
