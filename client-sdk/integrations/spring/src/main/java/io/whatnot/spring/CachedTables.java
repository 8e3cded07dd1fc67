package io.whatnot.spring;

import io.whatnot.spring.tables.TableName;
import jakarta.persistence.EntityManagerFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.MappingMetamodel;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;

/** Needs Hibernate and spring-orm. */
final class CachedTables {
    private CachedTables() {}

    /** Returns the tables in any second-level cache, each with an entity or a collection that it holds. */
    static Map<String, String> ofHibernate(ListableBeanFactory beans) {
        Map<String, String> roles = new HashMap<>();
        for (EntityManagerFactory unit : beans.getBeanProvider(EntityManagerFactory.class)) {
            Object provider =
                    unit instanceof EntityManagerFactoryInfo info ? info.getNativeEntityManagerFactory() : unit;
            if (provider instanceof SessionFactoryImplementor factory
                    && factory.getSessionFactoryOptions().isSecondLevelCacheEnabled()) {
                add(factory.getMappingMetamodel(), roles);
            }
        }
        return roles;
    }

    private static void add(MappingMetamodel mapping, Map<String, String> roles) {
        mapping.forEachEntityDescriptor(entity -> {
            if (entity.canReadFromCache() || entity.hasNaturalIdCache()) {
                Stream.of(entity.getPropertySpaces())
                        .forEach(table -> roles.put(TableName.parse(table).table(), entity.getEntityName()));
            }
        });
        mapping.forEachCollectionDescriptor(collection -> {
            if (collection.hasCache()) {
                Stream.of(collection.getCollectionSpaces())
                        .forEach(table -> roles.put(TableName.parse(table).table(), collection.getRole()));
            }
        });
    }
}
