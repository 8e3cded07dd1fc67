package com.example.slice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.spring.WhatnotAutoConfiguration;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** What the tests of both lines of Spring Boot do. */
final class Slices {
    static final String CACHE = "spring.jpa.properties.hibernate.cache.region.factory_class=whatnot";

    private Slices() {}

    @Transactional // that of @DataJpaTest does not reach inherited methods
    abstract static class Slice {
        @Autowired
        ApplicationContext context;

        @Autowired
        EntityManager entities;

        @Test
        void anEntityIsSavedAndFound() {
            Shop.Item item = new Shop.Item();
            item.id = 1;
            entities.persist(item);
            entities.flush();
            entities.clear();

            assertThat(entities.find(Shop.Item.class, 1L)).isNotNull();
        }
    }

    /** It must run first, because Spring keeps the contexts of the others. */
    abstract static class WithoutCache extends Slice {
        @Test
        void noClientStarts() {
            assertThat(entities.find(Shop.Item.class, 1L)).isNull();
            assertThat(context.getBeanNamesForType(NamespaceManager.class)).isEmpty();
            assertThat(Thread.getAllStackTraces().keySet()).noneMatch(thread -> thread.getName().contains("whatnot"));
        }
    }

    abstract static class WithCache extends Slice {
        @Test
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void theCacheHasHits() {
            SessionFactory unit = context.getBean(EntityManagerFactory.class).unwrap(SessionFactory.class);
            unit.inTransaction(session -> session.persist(new Shop.Item()));

            await().atMost(Duration.ofMinutes(1)).until(() -> {
                unit.inTransaction(session -> session.find(Shop.Item.class, 0L));
                return unit.getStatistics().getSecondLevelCacheHitCount() > 0;
            });
            assertThat(Thread.getAllStackTraces().keySet()).anyMatch(thread -> thread.getName().contains("whatnot"));
        }
    }

    @TestPropertySource(properties = CACHE)
    abstract static class WithProperty extends WithCache {}

    @ImportAutoConfiguration(WhatnotAutoConfiguration.class)
    @TestPropertySource(properties = {CACHE, "whatnot.endpoints=local"})
    abstract static class WithTheApplicationsClient extends WithCache {
        @Test
        void theSliceAddsNoSecondCluster() {
            assertThat(context.getBeanNamesForType(Namespace.class)).hasSize(1);
            assertThat(context.containsBean("whatnotSliceCluster")).isFalse();
        }
    }
}
