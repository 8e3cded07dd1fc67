package io.whatnot.spring;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.spring.cache.Tenants;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * What a data source and those behind it mean for a cache. Looking at them opens no connection and creates no bean. It needs neither
 * spring-jdbc nor HikariCP, so only method bodies name their classes.
 */
final class DataSourceChain {
    private static final boolean HAS_SPRING_JDBC = has("org.springframework.jdbc.datasource.DelegatingDataSource");
    private static final boolean HAS_HIKARI = has("com.zaxxer.hikari.HikariDataSource");

    private static final String BAOMIDOU_ROUTER = "com.baomidou.dynamic.datasource.ds.AbstractRoutingDataSource";

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<DataSource> routers = new ArrayList<>();
    private boolean routesByKey;
    private boolean routesReads;

    /** Each corrects a pool that hands out connections on which its own statement has begun a transaction. */
    private final List<Runnable> corrections = new ArrayList<>();

    /** A lambda's method would name the pool's class in its signature. */
    private static final class Hikari {
        static Runnable isolationOf(HikariDataSource pool) {
            return () -> pool.setIsolateInternalQueries(true);
        }
    }

    private DataSourceChain() {}

    /** Ignores the objects that are no data sources. */
    static DataSourceChain of(Iterable<?> candidates) {
        DataSourceChain chain = new DataSourceChain();
        candidates.forEach(chain::visit);
        return chain;
    }

    /** Whether reads may go to a replica. */
    boolean routes() {
        return routesByKey || routesReads;
    }

    /** Each may choose the database by a tenant. A lazy or scoped one is seen when it is created. */
    void addRoutersTo(Tenants tenants) {
        for (DataSource router : routers) {
            List<Method> choices = choicesOf(router);
            choices.forEach(ReflectionUtils::makeAccessible);
            Method first = choices.get(0);
            tenants.addRouter(
                    router,
                    choices.size() == 1
                            ? () -> ReflectionUtils.invokeMethod(first, router)
                            : () -> choices.stream()
                                    .map(choice -> ReflectionUtils.invokeMethod(choice, router))
                                    .toList());
        }
    }

    /** The methods by which it chooses. A subclass that finds the target itself may have no key. */
    private static List<Method> choicesOf(DataSource router) {
        return Stream.of("determineCurrentLookupKey", "determineTargetDataSource", "determineDataSource")
                .flatMap(name -> Stream.ofNullable(ReflectionUtils.findMethod(router.getClass(), name)))
                .filter(method -> !method.getName().equals("determineTargetDataSource")
                        || !method.getDeclaringClass().getName().startsWith("org.springframework.jdbc."))
                .toList();
    }

    static boolean hasSuperclass(Object bean, String name) {
        return Stream.<Class<?>>iterate(bean.getClass(), Objects::nonNull, Class::getSuperclass)
                .anyMatch(type -> type.getName().equals(name));
    }

    /**
     * Makes the pools end the transactions of their own statements, whose snapshots would be older than any load.
     *
     * @throws IllegalStateException if such a pool has started already
     */
    void endOldSnapshots() {
        corrections.forEach(Runnable::run);
    }

    private static boolean has(String type) {
        return ClassUtils.isPresent(type, DataSourceChain.class.getClassLoader());
    }

    private void visit(@Nullable Object candidate) {
        if (candidate instanceof DataSource source && seen.add(source)) {
            try {
                inspect(source).forEach(this::visit);
            } catch (RuntimeException e) { // as from a router that has not resolved its targets yet
                logRefusal(source, e);
            }
        }
    }

    /** Returns the data sources right behind this one. */
    private List<@Nullable Object> inspect(DataSource source) {
        List<@Nullable Object> behind = new ArrayList<>();
        if (source instanceof Advised proxy) {
            // A call would create a lazy or scoped target, so only its class is known.
            Class<?> target = proxy.getTargetClass();
            routesByKey |=
                    HAS_SPRING_JDBC && target != null && AbstractRoutingDataSource.class.isAssignableFrom(target);
            behind.add(AopProxyUtils.getSingletonTarget(proxy));
        } else if (HAS_SPRING_JDBC && source instanceof AbstractRoutingDataSource router) {
            routesByKey = true;
            routers.add(router);
            behind.addAll(router.getResolvedDataSources().values());
            behind.add(router.getResolvedDefaultDataSource());
        } else if (HAS_SPRING_JDBC && source instanceof DelegatingDataSource wrapper) {
            Object readOnly = readOnlyPartOf(wrapper);
            routesReads |= readOnly != null;
            behind.add(readOnly);
            behind.add(wrapper.getTargetDataSource());
        } else if (HAS_HIKARI && source instanceof HikariDataSource pool) {
            if (!pool.isAutoCommit()
                    && !pool.isIsolateInternalQueries()
                    && (pool.getConnectionInitSql() != null || pool.getConnectionTestQuery() != null)) {
                corrections.add(Hikari.isolationOf(pool));
            }
            behind.add(pool.getDataSource());
        } else if (hasSuperclass(source, BAOMIDOU_ROUTER)) {
            routers.add(source);
        } else {
            behind.add(unwrap(source));
        }
        return behind;
    }

    /** Spring has no getter for it. */
    private static @Nullable Object readOnlyPartOf(DataSource source) {
        Field field = ReflectionUtils.findField(LazyConnectionDataSourceProxy.class, "readOnlyDataSource");
        if (field == null || !(source instanceof LazyConnectionDataSourceProxy)) {
            return null;
        }
        ReflectionUtils.makeAccessible(field);
        return ReflectionUtils.getField(field, source);
    }

    /** Asks for a router first, because it answers any other question by calling the application for a key. */
    private static @Nullable Object unwrap(DataSource source) {
        List<Class<?>> known = new ArrayList<>();
        if (HAS_SPRING_JDBC) {
            known.addAll(List.of(AbstractRoutingDataSource.class, DelegatingDataSource.class));
        }
        if (HAS_HIKARI) {
            known.add(HikariDataSource.class);
        }
        for (Class<?> type : known) {
            try {
                if (source.isWrapperFor(type)) {
                    return source.unwrap(type);
                }
            } catch (SQLException | RuntimeException | AbstractMethodError e) {
                logRefusal(source, e); // an outer wrapper may still answer the next question
            }
        }
        return null;
    }

    private static void logRefusal(DataSource source, Throwable refusal) {
        LoggerFactory.getLogger(DataSourceChain.class)
                .debug("can't look behind the data source {}", source.getClass().getName(), refusal);
    }
}
