package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.WhatnotException;
import io.whatnot.client.guard.JdbcGuard;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's remedy for a writer that commits after it has lost its lease, and never invalidates again. */
@Tag("slow")
final class GuardedRowTest extends Processes {
    private static final String URL = "jdbc:h2:mem:guarded;LOCK_TIMEOUT=60000";

    private final JdbcGuard guard = new JdbcGuard("products", "id", "token");

    @Test
    void aLockingReadWaitsForTheWriterThatLostItsLease() throws Exception {
        try (Connection writing = DriverManager.getConnection(URL);
                Connection reading = DriverManager.getConnection(URL);
                Statement statement = writing.createStatement()) {
            statement.execute("create table products (id bigint primary key, name varchar, token bigint not null)");
            statement.execute("insert into products values (42, 'old', 0)");
            writing.setAutoCommit(false);

            assertThatThrownBy(() -> writer.update(KEY, lease -> {
                        guard.enter(writing, KEY, lease.token());
                        lease.ensureHeld(Duration.ZERO);
                        writerClient.close();
                        passUntil(() -> marks() == 0);
                        var read = inThread(
                                () -> reader.get(KEY, key -> first(reading, "select name from products for update")));
                        until(() -> first(writing, "select count(blocker_id) from information_schema.sessions")
                                .equals("1"));
                        statement.execute("update products set name = 'new'");
                        writing.commit();
                        return read.get();
                    }))
                    .isInstanceOf(WhatnotException.class);

            assertThat(reader.getIfPresent(KEY)).isEqualTo("new");
        }
    }

    private static String first(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(query)) {
            found.next();
            return found.getString(1);
        }
    }
}
