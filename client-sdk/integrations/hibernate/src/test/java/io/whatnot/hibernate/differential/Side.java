package io.whatnot.hibernate.differential;

import com.github.benmanes.caffeine.cache.Cache;
import io.whatnot.testing.LocalCluster;
import jakarta.persistence.Cacheable;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.hibernate.SessionFactory;
import org.hibernate.SharedSessionContract;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.cache.spi.CacheImplementor;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.mapping.RootClass;
import org.hibernate.metamodel.MappingMetamodel;

/** A database with two instances of a service, with Whatnot's cache or without any. */
final class Side implements AutoCloseable {
    static final String AFTERWARDS = "after the session: ";
    static final String STALE_HIT = "refuses to write a stale hit";

    private final Database database = new Database();
    private final LocalCluster cluster;
    private final List<SessionFactory> instances = new ArrayList<>();

    Side(boolean hasCache, Variant variant, ClassLoader loader, List<Family> families) {
        this.cluster = hasCache ? new LocalCluster() : null;
        // Also two without a cache, because an instance of Hibernate keeps the lock mode of its first refresh for all
        // later ones.
        for (int i = 0; i < 2; i++) {
            Map<String, Object> settings = new HashMap<>(variant.settings());
            settings.put("hibernate.connection.datasource", database.pool);
            settings.put("hibernate.hbm2ddl.auto", i == 0 ? "create-only" : "none");
            settings.put("hibernate.hbm2ddl.halt_on_error", true);
            settings.put("hibernate.generate_statistics", true);
            settings.put("hibernate.session.events.log", false);
            settings.put("hibernate.cache.use_second_level_cache", hasCache);
            settings.put("hibernate.cache.use_query_cache", hasCache);
            if (hasCache) {
                settings.put("hibernate.cache.region.factory_class", "whatnot");
                settings.put("hibernate.cache.whatnot.reader_timeout", "20s");
                settings.put(
                        "hibernate.cache.whatnot.namespace",
                        cluster.client("instance" + i).namespace("shop"));
            }
            instances.add(start(settings, loader, families));
        }
    }

    private SessionFactory start(Map<String, Object> settings, ClassLoader loader, List<Family> families) {
        MetadataSources sources =
                new MetadataSources(new StandardServiceRegistryBuilder(new BootstrapServiceRegistryBuilder()
                                .applyClassLoader(loader)
                                .build())
                        .applySettings(settings)
                        .build());
        for (Family family : families) {
            if (family.name().equals("xml")) {
                sources.addResource("differential/legacy.hbm.xml");
            } else {
                family.types().forEach(sources::addAnnotatedClass);
            }
        }
        Metadata mapping = sources.buildMetadata();
        // As if @Cache stood on each collection, and on each entity that does not decline.
        mapping.getCollectionBindings().forEach(collection -> collection.setCacheConcurrencyStrategy("read-write"));
        mapping.getEntityBindings().forEach(entity -> {
            RootClass root = entity.getRootClass();
            if (!root.getMappedClass().isAnnotationPresent(Cacheable.class)) {
                root.setCacheConcurrencyStrategy("read-write");
                entity.setCached(true);
            }
        });
        return mapping.buildSessionFactory();
    }

    Database database() {
        return database;
    }

    List<SessionFactory> instances() {
        return instances;
    }

    private MappingMetamodel mapping() {
        return ((SessionFactoryImplementor) instances.get(0)).getMappingMetamodel();
    }

    /** The one with the column {@code name}. */
    String tableOf(Class<?> type) {
        return mapping().getEntityDescriptor(type).getPropertySpaces()[0];
    }

    Set<String> tablesOf(Family family) {
        Set<String> tables = new TreeSet<>();
        family.types()
                .forEach(type -> tables.addAll(
                        List.of(mapping().getEntityDescriptor(type).getPropertySpaces())));
        mapping().forEachCollectionDescriptor(collection -> {
            if (family.types().contains(collection.getOwnerEntityPersister().getMappedClass())) {
                tables.addAll(List.of(collection.getCollectionSpaces()));
            }
        });
        tables.removeIf(table -> table.startsWith("("));
        return tables;
    }

    void reset(Family family) {
        database.empty(tablesOf(family));
        if (cluster != null) {
            cluster.pass(Duration.ofSeconds(61)); // the marks of failed commits end
        }
        dropEntries();
    }

    void dropEntries() {
        if (cluster != null) {
            instances.forEach(instance -> dropEntries(instance, key -> true));
        }
    }

    /** As a full region would. */
    void dropEntries(long seed) {
        if (cluster != null) {
            instances.forEach(instance ->
                    dropEntries(instance, key -> new SplittableRandom(seed ^ key.hashCode()).nextBoolean()));
        }
    }

    private static void dropEntries(SessionFactory instance, Predicate<Object> which) {
        CacheImplementor cache = ((SessionFactoryImplementor) instance).getCache();
        for (String name : cache.getCacheRegionNames()) {
            Object region = cache.getRegion(name);
            for (Field field : Beans.fields(region.getClass())) {
                if (field.getType() == Cache.class) {
                    ((Cache<?, ?>) Beans.get(region, field)).asMap().keySet().removeIf(which);
                }
            }
        }
    }

    /** Returns what the application has seen. */
    List<String> run(Visit visit) {
        SessionFactory factory = instances.get(visit.instance());
        String outerUser = CurrentUser.NAME.get();
        CurrentUser.NAME.set(visit.user());
        List<String> seen = new ArrayList<>();
        List<Object> results = new ArrayList<>();
        try (SharedSessionContract session = visit.isStateless()
                ? factory.withStatelessOptions()
                        .tenantIdentifier((Object) visit.tenant())
                        .openStatelessSession()
                : factory.withOptions()
                        .tenantIdentifier((Object) visit.tenant())
                        .openSession()) {
            try {
                run(visit, new Scope(this, factory, session, results), seen);
            } catch (RuntimeException e) {
                seen.add(describe(e));
                results.clear();
            } finally {
                if (session.getTransaction().isActive()) {
                    seen.add(attempt(
                            () -> { // the pool closes a connection after some errors
                                session.getTransaction().rollback();
                                return "rolled back";
                            }));
                }
            }
        }
        results.forEach(result -> seen.add(
                AFTERWARDS + attempt(() -> Beans.show(result, 1)) + " and " + attempt(() -> Beans.show(result, 2))));
        CurrentUser.NAME.set(outerUser);
        if (cluster != null) {
            cluster.pass(Duration.ofMillis(100)); // the end of a mark may wait so long
        }
        return seen;
    }

    private static void run(Visit visit, Scope scope, List<String> seen) {
        if (visit.end() != Visit.End.NO_TRANSACTION) {
            scope.any().beginTransaction();
        }
        visit.steps().forEach(step -> seen.add(String.valueOf(step.action().apply(scope))));
        if (visit.end() == Visit.End.COMMIT) {
            scope.any().getTransaction().commit();
        }
    }

    private static String attempt(Supplier<String> read) {
        try {
            return read.get();
        } catch (RuntimeException e) {
            return describe(e);
        }
    }

    private static String describe(RuntimeException failure) {
        if (Boolean.getBoolean("differential.traces")) {
            failure.printStackTrace();
        }
        if (String.valueOf(failure.getMessage()).contains("stale entity")) {
            return STALE_HIT;
        }
        return "throws " + failure.getClass().getSimpleName();
    }

    @Override
    public void close() {
        instances.forEach(SessionFactory::close);
        database.close();
        if (cluster != null) {
            cluster.close();
        }
    }
}
