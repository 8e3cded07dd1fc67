package io.whatnot.compare;

import com.hazelcast.cp.CPSubsystem;
import io.whatnot.client.Namespace;
import io.whatnot.spring.WhatnotCustomizer;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** A Spring Boot service with web, JDBC and the actuator. Each request runs one query under a lock. */
final class QuietApplication {
    /** Each system has a class of its own, because the libraries of the others are absent. */
    interface Locks {
        AutoCloseable lock(int id) throws Exception;
    }

    static final class OfWhatnot {
        @Bean
        static WhatnotCustomizer address(@Value("${instance.endpoint}") String endpoint) {
            return builder -> builder.withAddress(endpoint);
        }

        @Bean
        Locks locks(Namespace shop) {
            return id -> shop.lease("/stock/" + id).acquire();
        }
    }

    static final class OfRedisson {
        @Bean
        Locks locks() {
            RedissonClient client = Redisson.create();
            return id -> take(client.getLock("stock:" + id));
        }
    }

    static final class OfHazelcast {
        @Bean
        Locks locks(@Value("${instance.number}") int number) {
            List<String> members = List.of("127.0.0.1:5701", "127.0.0.1:5702", "127.0.0.1:5703");
            CPSubsystem member = HazelcastMember.start(members.get(number), members);
            return id -> take(member.getLock("stock:" + id));
        }
    }

    static final class OfAdvisory {
        @Bean
        Locks locks(DataSource database) {
            return id -> {
                Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                statement.execute("select pg_advisory_lock(" + id + ")");
                return () -> {
                    try (connection) {
                        statement.execute("select pg_advisory_unlock(" + id + ")");
                    }
                };
            };
        }
    }

    @SuppressWarnings("LockNotBeforeTry") // the caller has the try
    private static AutoCloseable take(Lock lock) {
        lock.lock();
        return lock::unlock;
    }

    private QuietApplication() {}

    static ApplicationContext start(String system, int number, String url, String cluster) {
        Class<?> locks = switch (system) {
            case "redisson" -> OfRedisson.class;
            case "hazelcast" -> OfHazelcast.class;
            case "advisory" -> OfAdvisory.class;
            default -> OfWhatnot.class;
        };
        return SpringApplication.run(new Class<?>[] {Shop.class, locks}, new String[] {
            "--instance.number=" + number,
            "--instance.endpoint=" + endpointOf(system, number),
            "--server.address=127.0.0.1",
            "--server.port=0",
            "--spring.datasource.url=" + url,
            "--spring.main.banner-mode=off",
            "--logging.level.root=warn",
            "--whatnot.cluster=" + cluster,
            "--whatnot.namespace=shop",
            "--whatnot.peers.jdbc=true"
        });
    }

    /** The ports are fixed, because the comparison has a network of its own. */
    static String endpointOf(String system, int number) {
        return "127.0.0.1:" + ((system.equals("release") ? 8400 : 7400) + 2 * number);
    }

    /** It is nested, because Spring would load all nested classes of a configuration. */
    @EnableAutoConfiguration
    @RestController
    static class Shop {
        private final Locks locks;
        private final JdbcTemplate jdbc;

        Shop(Locks locks, JdbcTemplate jdbc) {
            this.locks = locks;
            this.jdbc = jdbc;
        }

        /** Returns the milliseconds that the lock and its release took. */
        @GetMapping("/{id}")
        String sell(@PathVariable("id") int id) throws Exception {
            long begun = System.nanoTime();
            try (AutoCloseable _ = locks.lock(id)) {
                long locked = System.nanoTime();
                jdbc.queryForObject("select ?::bigint", Long.class, id);
                begun += System.nanoTime() - locked;
            }
            return Double.toString((System.nanoTime() - begun) / 1e6);
        }
    }
}
