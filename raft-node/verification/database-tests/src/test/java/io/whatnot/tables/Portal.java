package io.whatnot.tables;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.stereotype.Component;

/** The application under test. It has no evictions. */
@SpringBootApplication
@EnableCaching
public class Portal {
    static final List<String> CACHES = List.of("roles", "menus", "staff", "pages");

    @Bean
    JdbcTransactionManager jdbcTransactions(DataSource database) {
        return new JdbcTransactionManager(database);
    }

    @Bean
    JpaTransactionManager transactionManager(EntityManagerFactory factory) {
        return new JpaTransactionManager(factory);
    }

    @Component
    static class Reads {
        private final JdbcTemplate jdbc;
        private final EntityManager entities;
        private final Supplier<Reads> proxy;

        Reads(JdbcTemplate jdbc, EntityManager entities, ObjectProvider<Reads> proxy) {
            this.jdbc = jdbc;
            this.entities = entities;
            this.proxy = proxy::getObject;
        }

        @Cacheable("roles")
        public String roles(int id) {
            return jdbc.queryForList("select * from role where id >= ? order by id", id)
                    .toString();
        }

        /** The view hides its tables from the check of loads. */
        @Cacheable(cacheNames = "menus", sync = true)
        public String menus(int id) {
            return jdbc.queryForList("select * from all_menus where id >= ? order by id, name, parent", id)
                    .toString();
        }

        @Cacheable("staff")
        public String staff(int id) {
            return entities.createQuery(
                            "select concat(id, name, coalesce(parent, 0)) from staff where id >= ?1 order by id",
                            String.class)
                    .setParameter(1, id)
                    .getResultList()
                    .toString();
        }

        @Cacheable("pages")
        public String pages(int id) {
            return proxy.get().roles(id) + proxy.get().menus(id);
        }
    }
}
