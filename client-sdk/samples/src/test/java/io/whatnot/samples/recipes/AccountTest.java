package io.whatnot.samples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The recipe of docs/applications/java.md for locks that protect a database. */
@Timeout(60)
final class AccountTest {
    private final NamespaceManager whatnot = NamespaceManager.local();
    private final Namespace bank = whatnot.namespace("bank");

    @AfterEach
    void close() {
        whatnot.close();
    }

    @Test
    void noDepositIsLost() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setUrl("jdbc:h2:mem:accounts");
        try (Connection keepsTheDatabase = database.getConnection();
                Statement statement = keepsTheDatabase.createStatement()) {
            statement.execute("create table accounts"
                    + " (id varchar primary key, balance bigint not null, token bigint not null default 0)");
            statement.execute("insert into accounts (id, balance) values ('ann', 100)");
            Account account = new Account(bank, database, "ann");
            ExecutorService threads = Executors.newFixedThreadPool(5);
            List<Future<Long>> deposits = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                deposits.add(threads.submit(() -> account.deposit(5)));
            }
            for (Future<Long> deposit : deposits) {
                deposit.get();
            }
            threads.shutdown();
            assertThat(account.deposit(0)).isEqualTo(200);
        }
    }
}
