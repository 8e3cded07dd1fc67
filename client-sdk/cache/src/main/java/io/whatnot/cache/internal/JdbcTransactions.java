package io.whatnot.cache.internal;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** What a driver knows of its transaction without asking the database. */
public final class JdbcTransactions {
    /** By the class of a driver's connection. */
    private static final ClassValue<Optional<Method>> STATE = new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> connection) {
            try {
                return Optional.of(Class.forName("org.postgresql.core.BaseConnection", false, connection.getClassLoader())
                        .getMethod("getTransactionState"));
            } catch (ReflectiveOperationException otherDriver) {
                return Optional.empty();
            }
        }
    };

    private JdbcTransactions() {}

    /**
     * Whether a commit could be a rollback without an error. PostgreSQL does that after a statement has failed. Other drivers can't tell,
     * so their answer is false.
     */
    public static boolean hasFailed(Connection connection) {
        try {
            Method state = STATE.get(physical(connection).getClass()).orElse(null);
            return state != null
                    && connection.isWrapperFor(state.getDeclaringClass())
                    && String.valueOf(state.invoke(connection.unwrap(state.getDeclaringClass())))
                            .equals("FAILED");
        } catch (SQLException | ReflectiveOperationException unknown) {
            return true;
        }
    }

    /** The driver's connection, if the pool gives it away. */
    public static Connection physical(Connection connection) {
        try {
            Connection inner = connection.unwrap(Connection.class);
            return inner == null ? connection : inner;
        } catch (SQLException hidden) {
            return connection;
        }
    }
}
