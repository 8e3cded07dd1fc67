package io.whatnot.client.internal.base;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a driver knows of its transaction without asking the database. No lazy proxy of Spring fetches a connection for it. */
public final class JdbcTransactions {
    private static final ClassValue<Optional<Method>> STATE =
            method("org.postgresql.core.BaseConnection", "getTransactionState");
    private static final ClassValue<Optional<Method>> TARGET =
            method("org.springframework.jdbc.datasource.ConnectionProxy", "getTargetConnection");

    /** The only sign that such a proxy gives of having no connection yet. */
    private static final String UNFETCHED = "Lazy Connection proxy";

    /** Ends a cycle of proxies. */
    private static final int DEPTH_MAX = 16;

    private JdbcTransactions() {}

    /** The method of an optional library, as the class of a connection sees it. */
    private static ClassValue<Optional<Method>> method(String type, String name) {
        return new ClassValue<>() {
            @Override
            protected Optional<Method> computeValue(Class<?> connection) {
                try {
                    return Optional.of(Class.forName(type, false, connection.getClassLoader())
                            .getMethod(name));
                } catch (ReflectiveOperationException absent) {
                    return Optional.empty();
                }
            }
        };
    }

    /**
     * Whether a commit could be a rollback without an error. PostgreSQL does that after a statement has failed. Other drivers can't tell,
     * so their answer is false. It is true for a connection that refuses to answer, such as a closed one.
     */
    public static boolean hasFailed(Connection connection) {
        try {
            Connection inner = physical(connection);
            Method state = STATE.get(inner.getClass()).orElse(null);
            return state != null
                    && !isUnfetched(inner)
                    && inner.isWrapperFor(state.getDeclaringClass())
                    && String.valueOf(state.invoke(inner.unwrap(state.getDeclaringClass())))
                            .equals("FAILED");
        } catch (SQLFeatureNotSupportedException | AbstractMethodError otherDriver) {
            return false;
        } catch (SQLException | ReflectiveOperationException unknown) {
            return true;
        }
    }

    /** The driver's connection, if the pool gives it away. Returns the lazy proxy itself if that has no connection yet. */
    @SuppressWarnings("ReferenceEquality") // a proxy may equal its target
    public static Connection physical(Connection connection) {
        Connection outer = connection;
        try {
            for (int depth = 0; depth < DEPTH_MAX && !isUnfetched(outer); depth++) {
                Connection inner = behind(outer);
                if (inner == null || inner == outer) {
                    break;
                }
                outer = inner;
            }
            return outer;
        } catch (SQLException | ReflectiveOperationException | AbstractMethodError hidden) {
            return outer;
        }
    }

    /** Spring's proxies answer {@code unwrap(Connection.class)} with themselves. */
    private static @Nullable Connection behind(Connection connection)
            throws SQLException, ReflectiveOperationException {
        Method target = TARGET.get(connection.getClass()).orElse(null);
        if (target != null && target.getDeclaringClass().isInstance(connection)) {
            return (Connection) target.invoke(connection);
        } else if (target != null && connection.isWrapperFor(target.getDeclaringClass())) {
            return (Connection) connection.unwrap(target.getDeclaringClass());
        }
        return connection.unwrap(Connection.class);
    }

    /** Whether it is a lazy proxy that has no connection yet. */
    public static boolean isUnfetched(Connection connection) {
        Method target = TARGET.get(connection.getClass()).orElse(null);
        return target != null
                && target.getDeclaringClass().isInstance(connection)
                && connection.toString().startsWith(UNFETCHED);
    }
}
