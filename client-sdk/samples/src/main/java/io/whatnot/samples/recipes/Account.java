package io.whatnot.samples.recipes;

import io.whatnot.client.Namespace;
import io.whatnot.client.guard.JdbcGuard;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import javax.sql.DataSource;

/** An account in a SQL database that many processes change, one at a time. */
public record Account(Namespace bank, DataSource database, String id) {
    private static final JdbcGuard GUARD = new JdbcGuard("accounts", "id", "token");

    /** Returns the new balance. */
    public long deposit(long amount) throws Exception {
        return bank.lease("/accounts/" + id).call(lease -> {
            try (Connection connection = database.getConnection()) {
                connection.setAutoCommit(false);
                GUARD.enter(connection, id, lease.token()); // refuses a process that has lost its lease
                long balance = balance(connection) + amount;
                try (PreparedStatement update =
                        connection.prepareStatement("update accounts set balance = ? where id = ?")) {
                    update.setLong(1, balance);
                    update.setString(2, id);
                    update.executeUpdate();
                }
                connection.commit();
                return balance;
            }
        });
    }

    private long balance(Connection connection) throws Exception {
        try (PreparedStatement select = connection.prepareStatement("select balance from accounts where id = ?")) {
            select.setString(1, id);
            try (ResultSet found = select.executeQuery()) {
                found.next();
                return found.getLong(1);
            }
        }
    }
}
