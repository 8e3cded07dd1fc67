package io.whatnot.hibernate.differential;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.stream.Stream;

/** An empty database of its own, in H2 or on the server that {@code -Ddatabase.url} names. */
final class Database implements AutoCloseable {
    private static final String SERVER = System.getProperty("database.url", "");

    final HikariDataSource pool = new HikariDataSource();

    private final String name = "differential_" + UUID.randomUUID().toString().substring(0, 8);

    Database() {
        if (SERVER.isEmpty()) {
            pool.setJdbcUrl("jdbc:h2:mem:" + name + ";QUERY_CACHE_SIZE=500");
        } else {
            onServer("create database " + name
                    + (isPostgresql() ? "" : " character set utf8mb4 collate utf8mb4_unicode_520_ci"));
            pool.setJdbcUrl(SERVER.replace("/shop", "/" + name));
        }
        pool.setUsername("shop");
        pool.setPassword("test");
        pool.setMaximumPoolSize(5);
        execute("create table anchor (id int)");
    }

    private static boolean isPostgresql() {
        return SERVER.startsWith("jdbc:postgresql");
    }

    private static void onServer(String sql) {
        try (Connection connection = DriverManager.getConnection(SERVER, "shop", "test");
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    static void beginSnapshot(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("select count(*) from anchor");
        }
    }

    void execute(String... statements) {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Deletes all rows of these tables, and lets generated ids begin at 1. */
    void empty(Collection<String> tables) {
        if (isPostgresql()) {
            // After a delete, new rows would fill the gaps, and two databases could return them in different orders.
            execute("truncate " + String.join(", ", tables) + " cascade");
        } else {
            String checks = SERVER.isEmpty() ? "set referential_integrity " : "set foreign_key_checks = ";
            execute(Stream.of(
                            Stream.of(checks + false),
                            tables.stream().map(table -> "delete from " + table),
                            Stream.of(checks + true))
                    .flatMap(statements -> statements)
                    .toArray(String[]::new));
        }
        if (tables.contains("ByIdentity")) {
            execute(
                    "alter sequence numbers restart with 1",
                    SERVER.startsWith("jdbc:mariadb")
                            ? "alter table ByIdentity auto_increment = 1"
                            : "alter table ByIdentity alter column id restart with 1");
        }
    }

    List<String> columnsOf(String table) {
        return select(table, rows -> {
            List<String> names = new ArrayList<>();
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                names.add(rows.getMetaData().getColumnName(i));
            }
            return names;
        });
    }

    List<String> rowsOf(String table) {
        return select(table, rows -> {
            List<String> all = new ArrayList<>();
            while (rows.next()) {
                StringJoiner row = new StringJoiner(", ", "(", ")");
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    String column = rows.getMetaData().getColumnName(i);
                    // PostgreSQL has only the number of a large object there.
                    row.add(column + "="
                            + (column.equalsIgnoreCase("image")
                                    ? ""
                                    : rows.getObject(i) instanceof byte[] bytes
                                            ? Arrays.toString(bytes)
                                            : rows.getString(i)));
                }
                all.add(row.toString());
            }
            Collections.sort(all);
            return all;
        });
    }

    private interface Reader {
        List<String> read(ResultSet rows) throws SQLException;
    }

    private List<String> select(String table, Reader reader) {
        try (Connection connection = pool.getConnection();
                PreparedStatement statement = connection.prepareStatement("select * from " + table);
                ResultSet rows = statement.executeQuery()) {
            return reader.read(rows);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        pool.close();
        if (!SERVER.isEmpty()) {
            onServer("drop database " + name + (isPostgresql() ? " with (force)" : ""));
        }
    }
}
