package io.whatnot.compare.hibernate;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/** Three instances of a service with one provider, and with a schema of their own. With Whatnot they are an elastic cluster. */
final class Service {
    static final int INSTANCES = 3;

    private static final String USER = "shop";

    final Provider provider;

    private final String url;
    private final String schema;
    private final List<SessionFactory> instances = new ArrayList<>();
    private final List<NamespaceManager> managers = new ArrayList<>();
    private final LongAdder statements = new LongAdder();

    Service(Provider provider, String url, String schema, List<Class<?>> entities) {
        this.provider = provider;
        this.url = url;
        this.schema = schema;
        List<Configuration> settings = new ArrayList<>();
        for (int i = 0; i < INSTANCES; i++) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            pool.setUsername(USER);
            settings.add(
                    settings(pool, entities).setProperty("hibernate.hbm2ddl.auto", i == 0 ? "create-only" : "none"));
        }
        await().atMost(Duration.ofMinutes(2))
                .until(() -> managers.stream().allMatch(each -> each.readiness().isReady()));
        settings.forEach(each -> instances.add(each.buildSessionFactory()));
        if (provider == Provider.INFINISPAN) {
            InfinispanCluster.verify(instances, INSTANCES);
        }
    }

    private Configuration settings(DataSource pool, List<Class<?>> entities) {
        Configuration settings = new Configuration()
                .setProperty("hibernate.default_schema", schema)
                .setProperty("hibernate.hbm2ddl.create_namespaces", true)
                .setProperty("hibernate.jdbc.batch_size", 100)
                .setProperty("hibernate.cache.use_second_level_cache", provider != Provider.NONE);
        entities.forEach(settings::addAnnotatedClass);
        settings.getProperties().put("hibernate.connection.datasource", pool);
        settings.setStatementInspector(sql -> {
            statements.increment();
            return sql;
        });
        switch (provider) {
            case NONE -> {}
            case INFINISPAN -> InfinispanCluster.configure(settings);
            case RELEASE, WHATNOT -> {
                NamespaceManager manager =
                        NamespaceManager.elastic(schema, Peers.jdbc(pool).host("127.0.0.1"));
                managers.add(manager);
                settings.setProperty("hibernate.cache.region.factory_class", "whatnot")
                        .setProperty("hibernate.cache.whatnot.maximum_size", Provider.REGION_SIZE);
                settings.getProperties().put("hibernate.cache.whatnot.namespace", manager.namespace("compare"));
            }
        }
        return settings;
    }

    /** Fills an empty table past Hibernate, because some providers would send messages for each row. The values can use {@code id}. */
    void fill(String table, int rows, String columns, String values) {
        try (Connection connection = DriverManager.getConnection(url, USER, "");
                Statement statement = connection.createStatement()) {
            connection.setSchema(schema);
            statement.execute("insert into %s (%s) select %s from generate_series(0, %d) id"
                    .formatted(table, columns, values, rows - 1));
            statement.execute("analyze " + table);
        } catch (SQLException e) {
            throw new IllegalStateException("The table " + table + " could not be filled.", e);
        }
    }

    /** Each thread keeps to one instance. */
    void inTransaction(int thread, Consumer<Session> work) {
        instances.get(thread % INSTANCES).inTransaction(work);
    }

    /** The statements that Hibernate has prepared in all instances. A batch is one, and a commit is none. */
    long statements() {
        return statements.sum();
    }
}
