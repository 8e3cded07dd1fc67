package io.whatnot.spring.tables;

import io.whatnot.cache.internal.sql.SqlTokens;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Shows PostgreSQL's {@code COPY ... FROM STDIN} to the listener of its connection. That statement has no form in JDBC, so programs unwrap
 * the driver's connection for it. This follows them from there to the driver's executor, and to the running operation.
 */
final class CopyProxy implements InvocationHandler {
    private static final Set<String> CONNECTIONS =
            Set.of("org.postgresql.PGConnection", "org.postgresql.core.BaseConnection");

    private final Object target;
    private final ConnectionListener listener;

    /** Whether the target is an operation that may commit at its end. */
    private boolean isRunning;

    private CopyProxy(Object target, ConnectionListener listener, boolean isRunning) {
        this.target = target;
        this.listener = listener;
        this.isRunning = isRunning;
    }

    /** Takes the argument and the result of {@code unwrap}. */
    static @Nullable Object ifOfPostgres(
            @Nullable Object asked, @Nullable Object unwrapped, ConnectionListener listener) {
        return asked instanceof Class<?> type && CONNECTIONS.contains(type.getName()) && unwrapped != null
                ? new CopyProxy(unwrapped, listener, false).proxy()
                : unwrapped;
    }

    private Object proxy() {
        return Proxy.newProxyInstance(target.getClass().getClassLoader(), ClassUtils.getAllInterfaces(target), this);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        String name = method.getName();
        if (name.equals("getCopyAPI")) {
            return method.getReturnType().getConstructors()[0].newInstance(proxy);
        } else if (name.equals("startCopy") && arguments != null && arguments[0] instanceof String sql) {
            return start(sql, method, arguments);
        }
        Object result;
        try {
            result = ConnectionProxy.pass(proxy, target, method, arguments);
        } catch (Throwable failure) {
            finish(failure);
            throw failure;
        }
        if (name.equals("endCopy") || name.equals("cancelCopy")) {
            finish(null);
        }
        return name.equals("getQueryExecutor") && result != null
                ? new CopyProxy(result, listener, false).proxy()
                : result;
    }

    private @Nullable Object start(String sql, Method method, @Nullable Object[] arguments) throws Throwable {
        boolean mayCommit = !Collections.disjoint(SqlTokens.wordsOf(sql), Set.of("stdin", "returning"))
                && listener.beforeStatement(listener.effectOf(sql, null), null);
        Object operation;
        try {
            operation = ConnectionProxy.pass(target, target, method, arguments);
        } catch (Throwable failure) {
            if (mayCommit) {
                listener.afterWrite(failure, false);
            }
            throw failure;
        }
        if (!mayCommit || operation == null) {
            return operation;
        }
        listener.beginUnfinishedWrite();
        return new CopyProxy(operation, listener, true).proxy();
    }

    private void finish(@Nullable Throwable failure) throws SQLException {
        if (isRunning) {
            isRunning = false;
            listener.afterWrite(failure, false);
        }
    }
}
