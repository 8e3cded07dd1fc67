package io.whatnot.database;

import jakarta.persistence.EntityManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import javax.sql.DataSource;
import org.springframework.cache.CacheManager;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Routes without evictions. Each way to write has its own table and cache, so that one can't hide the failure of another. */
@RestController
record Stocks(CacheManager caches, DataSource database, EntityManager entities, TransactionTemplate transactions) {
    enum Way {
        AUTO_COMMIT,
        TRANSACTION,
        AFTER_COMMIT,
        OWN_TRANSACTION;

        /** Also the name of its cache. */
        String table() {
            return "stock_" + name().toLowerCase(Locale.ROOT);
        }
    }

    @GetMapping("/stock")
    long stock(@RequestParam("way") Way way) {
        return caches.getCache(way.table())
                .get(
                        "key",
                        () -> new JdbcTemplate(database)
                                .queryForObject("select amount from " + way.table(), Long.class));
    }

    @GetMapping("/stock/is-cached")
    long isCached(@RequestParam("way") Way way) {
        return caches.getCache(way.table()).get("key") == null ? 0 : 1;
    }

    @PostMapping("/stock")
    void raise(@RequestParam("way") Way way) throws SQLException {
        String sql = "update " + way.table() + " set amount = amount + 1";
        switch (way) {
            case AUTO_COMMIT -> new JdbcTemplate(database).update(sql);
            case TRANSACTION ->
                transactions.executeWithoutResult(
                        status -> entities.createNativeQuery(sql).executeUpdate());
            case AFTER_COMMIT ->
                transactions.executeWithoutResult(status ->
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                                new JdbcTemplate(database).update(sql);
                            }
                        }));
            case OWN_TRANSACTION -> {
                try (Connection connection = database.getConnection();
                        Statement statement = connection.createStatement()) {
                    connection.setAutoCommit(false);
                    statement.executeUpdate(sql);
                    connection.commit();
                }
            }
        }
    }
}
