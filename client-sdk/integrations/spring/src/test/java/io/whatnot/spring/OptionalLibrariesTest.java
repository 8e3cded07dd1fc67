package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Spring Boot's FilteredClassLoader hides classes only from conditions, so this test has a class path of its own. */
@Tag("slow")
@Timeout(120)
final class OptionalLibrariesTest {
    @Test
    void cachesNeedNoLibraryForDatabases() throws Exception {
        runWithout(
                ".*/(spring-jdbc|spring-orm|HikariCP|hibernate-core)-[^/]*",
                "org/springframework/jdbc/datasource/DelegatingDataSource.class",
                Application.class);
    }

    @Test
    void oldEntitiesAreVerifiedWithoutTheLibrariesForCaches() throws Exception {
        runWithout(
                ".*/(caffeine-|kryo|whatnot-cache-|cache/target/).*",
                "io/whatnot/cache/CoherentCache.class",
                WithJpa.class);
    }

    /** Sells from a stale entity. */
    public static final class WithJpa implements Runnable {
        @Override
        @SuppressWarnings("JUnitMethodInvoked") // it must run in the class loader without those libraries
        public void run() {
            OldEntitiesTest test = new OldEntitiesTest();
            try {
                test.fillTheShelves();
                test.aQueryOfAnEarlierTransactionExcusesNothing();
            } finally {
                test.close();
            }
        }
    }

    private static void runWithout(String absent, String absentClass, Class<? extends Runnable> program)
            throws Exception {
        List<URL> kept = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.replace(File.separatorChar, '/').matches(absent)) {
                kept.add(Path.of(entry).toUri().toURL());
            }
        }
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(kept.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThat(loader.getResource(absentClass)).isNull();
            Thread.currentThread().setContextClassLoader(loader);
            ((Runnable) loader.loadClass(program.getName()).getConstructor().newInstance()).run();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** Loads a value in a transaction, beside a data source. */
    public static final class Application implements Runnable {
        @Override
        public void run() {
            CachingInstance.Database transactions = new CachingInstance.Database();
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(WhatnotAutoConfiguration.class, WhatnotCacheAutoConfiguration.class))
                    .withPropertyValues(
                            "whatnot.endpoints=local",
                            "whatnot.namespace=shop",
                            "whatnot.cache.enabled=true",
                            "whatnot.cache.defaults.read-wait=1m",
                            "whatnot.cache.defaults.reader-timeout=1m")
                    .withBean(DataSource.class, JdbcDataSource::new)
                    .withBean(CachingInstance.Database.class, () -> transactions)
                    .run(context -> {
                        Cache cache = Objects.requireNonNull(
                                context.getBean(CacheManager.class).getCache("products"));
                        cache.get(0); // starts the cache
                        new TransactionTemplate(transactions).executeWithoutResult(status -> {
                            TransactionSynchronizationManager.bindResource(this, "of another library");
                            cache.get(1, () -> "loaded");
                        });
                        TransactionSynchronizationManager.unbindResource(this);
                        assertThat(cache.get(1, String.class)).isEqualTo("loaded");
                    });
        }
    }
}
