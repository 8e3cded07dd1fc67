package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.base.JdbcTransactions;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** The look at a driver's connection relies on details of Spring's lazy proxy, so this runs under each version of Spring. */
final class LazyConnectionsTest {
    private final List<Connection> fetched = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLookFindsTheDriversConnectionButFetchesNone(boolean isWrapped) throws SQLException {
        LazyConnectionDataSourceProxy source = new LazyConnectionDataSourceProxy();
        source.setDefaultAutoCommit(true);
        source.setDefaultTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        source.setTargetDataSource(new DelegatingDataSource(new DriverManagerDataSource("jdbc:h2:mem:")) {
            @Override
            public Connection getConnection() throws SQLException {
                fetched.add(super.getConnection());
                return fetched.get(0);
            }
        });
        try (Connection lazy = source.getConnection()) {
            Connection connection = isWrapped ? ofAnotherLibrary(lazy) : lazy;

            assertThat(JdbcTransactions.hasFailed(connection)).isFalse();
            assertThat(JdbcTransactions.physical(connection)).isSameAs(lazy);
            assertThat(fetched).isEmpty();

            connection.createStatement().close();

            assertThat(JdbcTransactions.hasFailed(connection)).isFalse();
            assertThat(fetched).containsExactly(JdbcTransactions.physical(connection));
        }
    }

    private static Connection ofAnotherLibrary(Connection target) {
        return (Connection) Proxy.newProxyInstance(
                LazyConnectionsTest.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (self, method, arguments) -> method.invoke(target, arguments));
    }
}
