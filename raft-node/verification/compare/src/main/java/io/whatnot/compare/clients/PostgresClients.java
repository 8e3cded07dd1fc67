package io.whatnot.compare.clients;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/** Locks in PostgreSQL. Each client has a HikariCP pool with its default of ten connections. */
public final class PostgresClients implements Clients {
    /** The two usual ways to lock in a database. */
    public enum Kind {
        /** A lock of the session, which keeps its connection meanwhile. */
        ADVISORY,
        /** A row with the time until which it is locked. */
        TABLE
    }

    private static final long RETRY_MILLIS = 2;

    private final Kind kind;
    private final List<DataSource> pools = new ArrayList<>();

    public PostgresClients(Kind kind, String url, int count, Connections connections) throws SQLException {
        this.kind = kind;
        for (int i = 0; i < count; i++) {
            HikariDataSource pool = connections.add(new HikariDataSource());
            pool.setJdbcUrl(url);
            pool.setUsername("shop");
            pools.add(pool);
        }
        try (Connection connection = pools.get(0).getConnection();
                Statement statement = connection.createStatement()) {
            // Instances that start together must not create it at once.
            statement.execute(
                    "begin; select pg_advisory_xact_lock(0, 0);"
                            + " create table if not exists locks (name text primary key, locked_until timestamptz not null); commit");
        }
    }

    @Override
    public Mutex.Blocking mutex(int client, String path) {
        DataSource pool = pools.get(client);
        return body -> {
            if (kind == Kind.ADVISORY) {
                withAdvisoryLock(pool, path, body);
            } else {
                withRow(pool, path, body);
            }
        };
    }

    private static void withAdvisoryLock(DataSource pool, String path, Runnable body) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            execute(connection, "select pg_advisory_lock(hashtextextended(?, 0))", path);
            body.run();
            execute(connection, "select pg_advisory_unlock(hashtextextended(?, 0))", path);
        }
    }

    private static void withRow(DataSource pool, String path, Runnable body) throws SQLException, InterruptedException {
        String lock = "insert into locks values (?, now() + interval '30 s')"
                + " on conflict (name) do update set locked_until = excluded.locked_until where locks.locked_until <= now()";
        while (update(pool, lock, path) == 0) {
            Thread.sleep(RETRY_MILLIS);
        }
        body.run();
        update(pool, "update locks set locked_until = now() where name = ?", path);
    }

    private static int update(DataSource pool, String sql, String path) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return execute(connection, sql, path);
        }
    }

    private static int execute(Connection connection, String sql, String path) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, path);
            statement.execute();
            return statement.getUpdateCount();
        }
    }
}
