package io.whatnot.spring;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.Namespace;
import io.whatnot.core.model.SubPath;
import io.whatnot.spring.cache.GroupExpression;
import io.whatnot.spring.tables.Spelling;
import io.whatnot.spring.tables.TableCaches;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The coherent caches for Spring's annotations.
 *
 * @param enabled Whether the application gets a coherent CacheManager. Needs whatnot.namespace and io.whatnot:whatnot-cache.
 * @param cachesMax How many caches the application may use.
 * @param waitingMax How many callers may wait for evictions that take longer than six seconds. Keep it below the size of the
 *     connection pool.
 * @param replicaLag The largest lag of the database's replicas, for Spring's caches and Hibernate's, also if enabled is false. Nothing
 *     that was written within this time before a load is stored. From 0s to 1h. Default: 5s if a data source routes, and otherwise 0s.
 * @param watchDataSources Whether the caches see the statements of all data sources, also if enabled is false. Default: true if any
 *     cache is on.
 * @param trustRegionFactory Whether another provider of Hibernate's second-level cache is known to have no old entities.
 * @param defaults The options of all caches.
 * @param caches The options of single caches, by their names.
 */
@ConfigurationProperties(prefix = "whatnot.cache", ignoreUnknownFields = false)
record CacheProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("100") int cachesMax,
        @DefaultValue("4") int waitingMax,
        @Nullable Duration replicaLag, // Replicas reads it, because Hibernate's cache needs it without this bean
        @Nullable Boolean watchDataSources, // so does TablesConfiguration
        @DefaultValue("false") boolean trustRegionFactory, // and SecondLevelCaches
        @DefaultValue Options defaults,
        @DefaultValue Map<String, Options> caches) {
    /**
     * The options of a cache.
     *
     * @param maximumSize The most entries in each process. Default: 10000.
     * @param expireAfterWrite How long after its load an entry is dropped. Default: four to five minutes.
     * @param expireAfterAccess How long after its last use an entry is dropped. Default: never.
     * @param readWait How long the first reads wait for the cache to start, so that they can store their values. Default: 50ms.
     * @param writeWait How long an eviction waits for other processes. Default: 1m.
     * @param readerTimeout How long this process serves entries without hearing from the cluster, and so delays others if it dies. Default: 2500ms.
     * @param replicaLag The largest lag of the replicas that its loaders read. Default: whatnot.cache.replica-lag.
     * @param groupBy An expression on the key that names its group, such as [0] for the first of several arguments. Default: none.
     * @param storeByCopy Whether each reader gets its own copy of a mutable value. Default: true.
     * @param cacheAside Whether a put after a miss of that key on the same thread stores the value, instead of evicting it. Default: false.
     * @param tables The tables that the cache's values come from. Each change of them through the DataSource empties the cache.
     *     Only for single caches. Default: none.
     */
    record Options(
            @Nullable Long maximumSize,
            @Nullable Duration expireAfterWrite,
            @Nullable Duration expireAfterAccess,
            @Nullable Duration readWait,
            @Nullable Duration writeWait,
            @Nullable Duration readerTimeout,
            @Nullable Duration replicaLag,
            @Nullable String groupBy,
            @Nullable Boolean storeByCopy,
            @Nullable Boolean cacheAside,
            @Nullable List<String> tables) {
        private void applyTo(CoherentCache.Builder<Object> builder, String prefix) {
            set(prefix + ".maximum-size", maximumSize, builder::maximumSize);
            set(prefix + ".expire-after-write", expireAfterWrite, builder::expireAfterWrite);
            set(prefix + ".expire-after-access", expireAfterAccess, builder::expireAfterAccess);
            set(prefix + ".read-wait", readWait, builder::readWait);
            set(prefix + ".write-wait", writeWait, builder::writeWait);
            set(prefix + ".reader-timeout", readerTimeout, builder::readerTimeout);
            set(prefix + ".replica-lag", replicaLag, builder::replicaLag);
            set(
                    prefix + ".group-by",
                    groupBy,
                    text -> builder.groupBy(prefix + "=" + text, new GroupExpression(prefix + ".group-by", text)));
        }

        private static <T> void set(String property, @Nullable T value, Consumer<T> option) {
            try {
                if (value != null) {
                    option.accept(value);
                }
            } catch (IllegalArgumentException e) {
                throw new WrongPropertyException(
                        property + " is wrong: " + e.getMessage(),
                        "Correct " + property + ", or leave it out for the default.");
            }
        }
    }

    /**
     * Returns the manager, with the caches that the properties name, so that clearing all caches includes them.
     *
     * @throws WrongPropertyException if a value breaks a rule
     */
    CoherentCacheManager managerIn(Namespace namespace, List<String> moreNames, @Nullable TableCaches tables) {
        if (cachesMax < 1) {
            throw new WrongPropertyException(
                    "whatnot.cache.caches-max is " + cachesMax + ", but must be at least 1",
                    "Raise it, or leave it out for the default.");
        }
        if (defaults.tables() != null) {
            throw new WrongPropertyException(
                    "whatnot.cache.defaults.tables is set, but each cache needs its own list",
                    "Set whatnot.cache.caches.NAME.tables for each cache that should follow tables.");
        }
        // Caches are built at their first use, but a wrong option must stop the start.
        defaults.applyTo(CoherentCache.in(namespace, "/caches/*"), "whatnot.cache.defaults");
        caches.keySet().forEach(name -> applyTo(name, CoherentCache.in(namespace, "/caches/" + SubPath.escape(name))));
        CoherentCacheManager manager = new CoherentCacheManager(namespace, cachesMax, this::applyTo);
        Options.set("whatnot.cache.waiting-max", waitingMax, manager::waitingMax);
        manager.storeByCopy(name -> isOn(name, Options::storeByCopy, true));
        manager.cacheAside(name -> isOn(name, Options::cacheAside, false));
        if (tables != null && !tablesByCache().isEmpty()) {
            Set<String> withTables = tablesByCache().keySet();
            manager.guardReads(name -> tables.guardOf(name, withTables.contains(keyOf(name))));
        }
        Stream.concat(caches.keySet().stream(), moreNames.stream())
                .filter(name -> !name.isEmpty())
                .distinct()
                .limit(cachesMax)
                .forEach(manager::getCache);
        return manager;
    }

    /** How the properties spell the name of a cache. Spring Boot drops some characters there, and variables have no case. */
    String keyOf(String cache) {
        return caches.containsKey(cache)
                ? cache
                : caches.keySet().stream()
                        .filter(key -> Spelling.isSame(key, cache))
                        .findFirst()
                        .orElse(cache);
    }

    private boolean isOn(String name, Function<Options, @Nullable Boolean> option, boolean byDefault) {
        Boolean own = option.apply(caches.getOrDefault(keyOf(name), defaults));
        return own != null ? own : Objects.requireNonNullElse(option.apply(defaults), byDefault);
    }

    /** The tables of each cache that has some, as they were written. */
    Map<String, List<String>> tablesByCache() {
        Map<String, List<String>> all = new LinkedHashMap<>();
        caches.forEach((name, options) -> {
            List<String> tables = Objects.requireNonNullElse(options.tables(), List.<String>of()).stream()
                    .flatMap(list -> Stream.of(list.split(","))) // an element of a YAML list may have several too
                    .map(String::strip)
                    .filter(table -> !table.isEmpty())
                    .toList();
            if (!tables.isEmpty()) {
                all.put(name, tables);
            } else if (options.tables() != null) {
                throw new WrongPropertyException(
                        "whatnot.cache.caches." + name + ".tables is empty",
                        "Name the tables that the cache's values come from, or remove the property and evict by hand.");
            }
        });
        return all;
    }

    private void applyTo(String name, CoherentCache.Builder<Object> builder) {
        Options own = caches.get(keyOf(name));
        defaults.applyTo(builder, "whatnot.cache.defaults");
        if (own != null) {
            own.applyTo(builder, "whatnot.cache.caches." + keyOf(name));
        }
    }
}
