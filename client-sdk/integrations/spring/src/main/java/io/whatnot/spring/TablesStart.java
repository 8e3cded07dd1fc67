package io.whatnot.spring;

import io.whatnot.client.NamespaceManager;
import io.whatnot.spring.cache.CacheAnnotations;
import io.whatnot.spring.cache.NamedCache;
import io.whatnot.spring.tables.Spelling;
import io.whatnot.spring.tables.TableCaches;
import io.whatnot.spring.tables.WrongTableException;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.util.ClassUtils;

/** Starts the caches with tables when the migrations have run, and stops an application for which they could not keep their promise. */
final class TablesStart implements SmartInitializingSingleton {
    private static final String JTA = "org.springframework.transaction.jta.JtaTransactionManager";
    private static final String OR_BY_HAND = ", or remove the property and evict by hand.";

    private final TableCaches caches;
    private final UnaryOperator<String> keyOf;
    private final Map<String, List<String>> lists;
    private final List<String> declaredNames;
    private final ConfigurableListableBeanFactory beans;

    private volatile boolean hasEnded;

    /**
     * @param keyOf how the lists spell the name of a cache
     * @param declaredNames those of caches that no annotation may have
     */
    TablesStart(
            TableCaches caches,
            Map<String, List<String>> lists,
            UnaryOperator<String> keyOf,
            List<String> declaredNames,
            ConfigurableListableBeanFactory beans) {
        this.caches = caches;
        this.keyOf = keyOf;
        this.lists = lists;
        this.declaredNames = declaredNames;
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (hasEnded) {
            return; // second-level caches have asked for it
        } else if (lists.isEmpty() || ElasticProperties.exitsOnRefresh()) {
            caches.start(Map.of(), List.of());
        } else {
            startLists();
        }
        hasEnded = true;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    private Set<String> usedNames() {
        Set<String> used = new LinkedHashSet<>(new CacheAnnotations(beans).cacheNames());
        used.addAll(declaredNames);
        return used;
    }

    /** In the spellings of the lists and of the code. */
    List<String> namesWithTables() {
        return lists.isEmpty()
                ? List.of()
                : Stream.concat(lists.keySet().stream(), usedNames().stream())
                        .filter(name -> lists.containsKey(keyOf.apply(name)))
                        .distinct()
                        .toList();
    }

    private void startLists() {
        refuseJta();
        NamedBeanHolder<DataSource> database = database();
        CoherentCacheManager manager = manager();
        if (has("jakarta.persistence.EntityManagerFactory")
                && has("org.springframework.orm.jpa.EntityManagerFactoryInfo")) {
            awaitSchemaOfJpa();
        }
        refuseMisspelledCaches(usedNames());
        Map<NamedCache, List<String>> byCache = new LinkedHashMap<>();
        namesWithTables()
                .forEach(
                        name -> byCache.put(manager.named(name), Objects.requireNonNull(lists.get(keyOf.apply(name)))));
        try {
            if (!caches.start(byCache, beginningWith(database.getBeanName()))) {
                throw new WrongPropertyException(
                        property() + " is set, but the cache can't see the statements of the DataSource \""
                                + database.getBeanName() + "\", which may have been created too early",
                        "Declare it by a @Bean method in this context, and let no post-processor depend on it"
                                + OR_BY_HAND);
            }
        } catch (WrongTableException e) {
            throw new WrongPropertyException(e.problem(), e.action());
        }
        closeClientAfterUsersOf(database.getBeanName(), beans);
    }

    private List<Supplier<DataSource>> beginningWith(String primary) {
        return Stream.concat(Stream.of(primary), Stream.of(beans.getBeanNamesForType(DataSource.class, false, false)))
                .distinct()
                .<Supplier<DataSource>>map(name -> () -> beans.getBean(name, DataSource.class))
                .toList();
    }

    private String property() {
        return propertyOf(lists.keySet().iterator().next());
    }

    private static String propertyOf(String cache) {
        return "whatnot.cache.caches." + cache + ".tables";
    }

    private boolean has(String type) {
        return ClassUtils.isPresent(type, beans.getBeanClassLoader());
    }

    private void refuseJta() {
        for (String bean : beans.getBeanDefinitionNames()) {
            for (Class<?> type = beans.getType(bean, false); type != null; type = type.getSuperclass()) {
                if (type.getName().equals(JTA)) {
                    throw new WrongPropertyException(
                            property() + " is set, but the application uses JTA, which commits without the data source",
                            "Use local transactions" + OR_BY_HAND);
                }
            }
        }
    }

    private NamedBeanHolder<DataSource> database() {
        try {
            return beans.resolveNamedBean(DataSource.class);
        } catch (NoSuchBeanDefinitionException e) {
            throw new WrongPropertyException(
                    property() + " needs one DataSource, but the application has "
                            + List.of(beans.getBeanNamesForType(DataSource.class)),
                    "Set spring.datasource.url, or mark the DataSource with these tables as @Primary.");
        }
    }

    private CoherentCacheManager manager() {
        for (CoherentCacheManager manager : beans.getBeanProvider(CoherentCacheManager.class)) {
            if (manager.hasGuards()) {
                return manager;
            }
        }
        throw new WrongPropertyException(
                property()
                        + " is set, but the application defines its own CacheManager, which would not follow these tables",
                "Remove that bean" + OR_BY_HAND);
    }

    /** A provider may create it in the background. */
    private void awaitSchemaOfJpa() {
        for (EntityManagerFactory unit : beans.getBeanProvider(EntityManagerFactory.class)) {
            unit.isOpen();
        }
    }

    /** Beans may still write while they are destroyed, and a closed client would refuse that. */
    static void closeClientAfterUsersOf(String database, ConfigurableListableBeanFactory beans) {
        for (String client : beans.getBeanNamesForType(NamespaceManager.class, false, false)) {
            Set<String> users = reachable(database, beans::getDependentBeans);
            users.removeAll(reachable(client, beans::getDependenciesForBean));
            users.remove(database);
            users.forEach(user -> beans.registerDependentBean(client, user));
        }
    }

    private static Set<String> reachable(String first, Function<String, String[]> next) {
        Set<String> found = new HashSet<>(Set.of(first));
        Deque<String> open = new ArrayDeque<>(found);
        while (!open.isEmpty()) {
            Stream.of(next.apply(open.remove())).filter(found::add).forEach(open::add);
        }
        return found;
    }

    /** The cache that was meant would never be evicted. */
    private void refuseMisspelledCaches(Set<String> used) {
        Set<String> keys = used.stream().map(keyOf).collect(Collectors.toSet());
        for (String listed : lists.keySet()) {
            for (String name : used) {
                if (!keys.contains(listed)
                        && !lists.containsKey(keyOf.apply(name))
                        && Spelling.isSimilar(listed, name)) {
                    throw new WrongPropertyException(
                            propertyOf(listed) + " is set, but the annotations name only the similar cache \"" + name
                                    + "\", which no change of these tables would evict",
                            "Write whatnot.cache.caches[" + name
                                    + "].tables. If your code does ask the CacheManager for \"" + listed
                                    + "\", add that name to spring.cache.cache-names.");
                }
            }
        }
    }
}
