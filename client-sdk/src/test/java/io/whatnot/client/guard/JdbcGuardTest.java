package io.whatnot.client.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Token;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A process that has lost its lease can't change a row any more. */
@Timeout(60)
final class JdbcGuardTest {
    private static final String DATABASE = "jdbc:h2:mem:bank;DB_CLOSE_DELAY=-1";

    private final NamespaceManager whatnot = NamespaceManager.local();
    private final Namespace bank = whatnot.namespace("bank");
    private final JdbcGuard guard = new JdbcGuard("accounts", "id", "token");

    /** The tokens of an elastic cluster, of which a floating-point number can't tell neighbours apart. */
    @BeforeEach
    void raiseTokens() throws InterruptedException {
        whatnot.admin().raiseTokensAbove(8_700L << 44);
    }

    @BeforeEach
    void createTable() throws SQLException {
        execute("create table accounts (id varchar primary key, balance bigint, token bigint default 0)");
        execute("insert into accounts (id, balance) values ('ann', 100)");
    }

    @AfterEach
    void close() throws SQLException {
        execute("shutdown");
        whatnot.close();
    }

    private static void execute(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(DATABASE);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static long balance() throws SQLException {
        try (Connection connection = DriverManager.getConnection(DATABASE);
                Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("select balance from accounts where id = 'ann'")) {
            found.next();
            return found.getLong(1);
        }
    }

    /** Writes what it has computed from an older balance, as a process does that slept in between. */
    private void write(long balance, LeaseContext lease, boolean guarded) throws SQLException {
        try (Connection connection = DriverManager.getConnection(DATABASE);
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            if (guarded) {
                guard.enter(connection, "ann", lease.token());
            }
            statement.executeUpdate("update accounts set balance = " + balance + " where id = 'ann'");
            connection.commit();
        }
    }

    private LeaseContext lease(String process) throws InterruptedException {
        return bank.lease("/accounts/ann").owner(process).acquire();
    }

    @Test
    void withoutTheGuardAnUpdateIsLost() throws Exception {
        LeaseContext sleeper = lease("sleeper");
        long old = balance();
        whatnot.admin().revoke(sleeper.id());
        try (LeaseContext other = lease("other")) {
            write(balance() + 50, other, false);
        }
        write(old + 1, sleeper, false);
        assertThat(balance()).isEqualTo(101); // the 50 are gone
    }

    @Test
    void withTheGuardNoUpdateIsLost() throws Exception {
        LeaseContext sleeper = lease("sleeper");
        long old = balance();
        whatnot.admin().revoke(sleeper.id());
        try (LeaseContext other = lease("other")) {
            write(balance() + 50, other, true);
            write(balance() + 5, other, true); // as often as it likes
        }
        assertThatThrownBy(() -> write(old + 1, sleeper, true))
                .isInstanceOfSatisfying(
                        WhatnotException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STALE_TOKEN))
                .hasMessageContaining("the row of accounts with id = ann was changed with token ")
                .hasMessageContaining("but your token is " + sleeper.token());
        assertThat(balance()).isEqualTo(155);
    }

    @Test
    void whoEnteredFirstIsAloneUntilItsTransactionEnds() throws Exception {
        try (Connection first = DriverManager.getConnection(DATABASE)) {
            first.setAutoCommit(false);
            guard.enter(first, "ann", new Token(1));
            CompletableFuture<Void> second = CompletableFuture.runAsync(() -> {
                try (Connection connection = DriverManager.getConnection(DATABASE)) {
                    connection.setAutoCommit(false);
                    guard.enter(connection, "ann", new Token(2));
                    connection.commit();
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            });
            assertThatThrownBy(() -> second.get(200, TimeUnit.MILLISECONDS))
                    .isInstanceOf(java.util.concurrent.TimeoutException.class);
            first.commit();
            second.get(10, TimeUnit.SECONDS);
            assertThatThrownBy(() -> guard.enter(first, "ann", new Token(1))).hasMessageStartingWith("STALE_TOKEN");
        }
    }

    @Test
    void aDriverThatCountsOnlyChangedRowsAcceptsTheSameTokenAgain() throws SQLException {
        try (Connection connection = likeMySql("accounts")) {
            guard.enter(connection, "ann", new Token(7));
            connection.commit();
            guard.enter(connection, "ann", new Token(7));
            connection.commit();

            assertThatThrownBy(() -> guard.enter(connection, "ann", new Token(6)))
                    .hasMessageContaining("was changed with token 7");
        }
    }

    @Test
    void anOldSnapshotWithTheOwnTokenDoesNotHideAHigherOne() throws SQLException {
        execute("create table snapshot as select id, 7 as token from accounts");
        execute("update accounts set token = 8");
        try (Connection connection = likeMySql("snapshot")) {
            assertThatThrownBy(() -> guard.enter(connection, "ann", new Token(7)))
                    .hasMessageContaining("was changed with token 8");
        }
    }

    /** A connection whose updates count only changed rows, and whose reads without a lock see the given table. */
    private static Connection likeMySql(String snapshot) throws SQLException {
        Connection real = DriverManager.getConnection(DATABASE);
        real.setAutoCommit(false);
        return (Connection) Proxy.newProxyInstance(
                JdbcGuardTest.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("prepareStatement")) {
                        return method.invoke(real, arguments);
                    }
                    String sql = ((String) arguments[0]).replace("token <= ?", "token < ?");
                    return real.prepareStatement(
                            sql.endsWith("for update") ? sql : sql.replace("from accounts", "from " + snapshot));
                });
    }

    @Test
    void whatIsWrongIsNamed() throws SQLException {
        assertThatThrownBy(() -> new JdbcGuard("accounts; drop table accounts", "id", "token"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the table is \"accounts; drop table accounts\", but must be an SQL name");
        try (Connection connection = DriverManager.getConnection(DATABASE)) {
            assertThatThrownBy(() -> guard.enter(connection, "ann", new Token(1)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("call setAutoCommit(false) first");
            connection.setAutoCommit(false);
            assertThatThrownBy(() -> guard.enter(connection, "bob", new Token(1)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("there is no row of accounts with id = bob; insert it first");
        }
        execute("update accounts set token = null");
        try (Connection connection = DriverManager.getConnection(DATABASE)) {
            connection.setAutoCommit(false);
            assertThatThrownBy(() -> guard.enter(connection, "ann", new Token(1)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("has no token; set the column to 0");
        }
    }
}
