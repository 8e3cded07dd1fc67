package io.whatnot.node.database;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The way of one instance to its database. It counts statements, and can be cut. */
final class DatabaseLink {
    final AtomicInteger statements = new AtomicInteger();
    final AtomicInteger connections = new AtomicInteger();
    final DataSource source;
    volatile boolean isCut;
    /** The real connection that was given out last. */
    volatile @Nullable Connection latest;

    /** Sees each statement before it is prepared, and may change it, block or throw. */
    volatile Interceptor interceptor = (connection, sql) -> sql;

    /** Replaces the name of the database's product. */
    volatile @Nullable String product;

    interface Interceptor {
        String before(Connection connection, String sql) throws SQLException, InterruptedException;
    }

    DatabaseLink(DataSource real) {
        this.source = watched(DataSource.class, real);
    }

    private <T> T watched(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String name = method.getName();
                    if (isCut && Set.of("getConnection", "prepareStatement").contains(name)) {
                        throw new SQLException("Connection refused", "08001");
                    }
                    statements.addAndGet(name.equals("prepareStatement") ? 1 : 0);
                    connections.addAndGet(name.equals("close") ? -1 : 0);
                    if (name.equals("prepareStatement")) {
                        arguments[0] = interceptor.before((Connection) real, (String) arguments[0]);
                    }
                    if (name.equals("getDatabaseProductName") && product != null) {
                        return product;
                    }
                    try {
                        Object result = method.invoke(real, arguments);
                        if (result instanceof Connection connection) {
                            latest = connection;
                            connections.incrementAndGet();
                            return watched(Connection.class, connection);
                        }
                        return result instanceof DatabaseMetaData data ? watched(DatabaseMetaData.class, data) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
