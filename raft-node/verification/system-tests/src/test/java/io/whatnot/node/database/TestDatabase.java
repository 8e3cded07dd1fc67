package io.whatnot.node.database;

import com.zaxxer.hikari.HikariDataSource;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;

/** A database with a table name that no other test has. Its URL lets in the user {@code shop}, who may do everything. */
final class TestDatabase implements AutoCloseable {
    enum Kind {
        H2,
        POSTGRESQL,
        MYSQL
    }

    static final String PASSWORD = "test";

    final String table = "peers_" + ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
    final String url = System.getProperty("database.url", "jdbc:h2:mem:" + table);
    final Kind kind =
            url.startsWith("jdbc:h2") ? Kind.H2 : url.startsWith("jdbc:postgresql") ? Kind.POSTGRESQL : Kind.MYSQL;

    private final List<HikariDataSource> pools = new CopyOnWriteArrayList<>();
    private final Connection own;

    TestDatabase() throws SQLException {
        own = connect();
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(url, "shop", PASSWORD);
    }

    /** A pool of two connections, which can be changed until it is first used. */
    HikariDataSource pool() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setUsername("shop");
        pool.setPassword(PASSWORD);
        pool.setMaximumPoolSize(2);
        pool.setMinimumIdle(0);
        pools.add(pool);
        return pool;
    }

    Peers.Jdbc peers(DataSource source) {
        return Peers.jdbc(source).table(table).host("127.0.0.1");
    }

    /** Lets a cluster begin and end, so that the next start needs no fence. Other tests on this machine could cause one. */
    void useOnce() throws InterruptedException {
        if (kind != Kind.H2) {
            try (HikariDataSource pool = pool();
                    NamespaceManager first =
                            NamespaceManager.elastic("shop", peers(pool).fenceAfter(Duration.ofSeconds(5)))) {
                first.namespace("app").lease("/first").acquire().close();
            }
        }
    }

    /** Returns the name of a user without rights. */
    String createUser() throws SQLException {
        String user = "u" + table;
        run("create user " + user + (kind == Kind.MYSQL ? " identified by '" : " password '") + PASSWORD + "'");
        return user;
    }

    /** TABLE stands for the table. */
    void run(String sql) throws SQLException {
        try (Statement statement = own.createStatement()) {
            statement.execute(sql.replace("TABLE", table));
        }
    }

    List<String> column(String name, String condition) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = own.createStatement();
                ResultSet rows = statement.executeQuery("select " + name + " from " + table + " where " + condition)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    @Override
    public void close() throws SQLException {
        pools.forEach(HikariDataSource::close);
        try (own) {
            run("drop table if exists TABLE");
            run("drop table if exists TABLE_copy");
        }
    }
}
