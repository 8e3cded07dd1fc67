package io.whatnot.spring.tables;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Shows the calls of a connection to its {@link ConnectionListener}, and gives each of its statements a {@link StatementProxy}. */
final class ConnectionProxy implements InvocationHandler {
    private final Connection target;
    private final ConnectionListener listener;

    private ConnectionProxy(Connection target, ConnectionListener listener) {
        this.target = target;
        this.listener = listener;
    }

    static Connection of(Connection target, ConnectionListener listener) {
        return (Connection) proxyOf(Connection.class, new ConnectionProxy(target, listener));
    }

    /** The connection behind such a proxy; null for any other object. */
    static @Nullable Connection targetOf(@Nullable Object object) {
        return object instanceof Proxy && Proxy.getInvocationHandler(object) instanceof ConnectionProxy handler
                ? handler.target
                : null;
    }

    private static Object proxyOf(Class<?> type, InvocationHandler handler) {
        return Proxy.newProxyInstance(ConnectionProxy.class.getClassLoader(), new Class<?>[] {type}, handler);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        Object first = arguments == null ? null : arguments[0];
        return switch (method.getName()) {
            case "createStatement", "prepareStatement", "prepareCall" -> {
                Statement statement = (Statement) Objects.requireNonNull(pass(proxy, target, method, arguments));
                String sql = first instanceof String text ? text : null;
                boolean isUpdatable = arguments != null
                        && arguments.length > 1
                        && Arrays.asList(arguments).contains(ResultSet.CONCUR_UPDATABLE);
                yield proxyOf(
                        method.getReturnType(),
                        new StatementProxy(statement, sql, isUpdatable, (Connection) proxy, listener));
            }
            case "commit", "setAutoCommit", "rollback", "close", "abort", "setSchema", "setCatalog" -> {
                listener.before(method.getName(), first);
                try {
                    pass(proxy, target, method, arguments);
                } catch (Throwable failure) {
                    listener.after(method.getName(), first, failure);
                    throw failure;
                }
                listener.after(method.getName(), first, null);
                yield null;
            }
            case "unwrap" -> CopyProxy.ifOfPostgres(first, pass(proxy, target, method, arguments), listener);
            default -> pass(proxy, target, method, arguments);
        };
    }

    /** Calls the object behind a proxy. A proxy equals only itself. */
    @SuppressWarnings("ReferenceEquality")
    static @Nullable Object pass(Object proxy, Object target, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (arguments != null && method.getDeclaringClass() == Object.class) {
            return proxy == arguments[0];
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
