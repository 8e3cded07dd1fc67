package io.whatnot.spring.tables;

import io.whatnot.cache.internal.SecondLevelCache;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** Shows what a statement executes to the listener of its connection. It keeps neither the parameters nor the texts of a batch. */
final class StatementProxy implements InvocationHandler {
    private final Statement target;
    private final @Nullable String prepared;
    private final Connection connection;
    private final ConnectionListener listener;
    private final boolean isUpdatable;
    private final @Nullable SecondLevelCache sender;

    /** That of the texts in its batch. MySQL's prepared statements also take texts. */
    private Effect batched = Effect.NONE;

    /** That of a write which may commit only when its results are read. */
    private @Nullable Effect unfinishedWrite;

    /** @param connection the proxy that has made it */
    StatementProxy(
            Statement target,
            @Nullable String prepared,
            boolean isUpdatable,
            Connection connection,
            ConnectionListener listener) {
        this.isUpdatable = isUpdatable;
        this.target = target;
        this.prepared = prepared;
        this.connection = connection;
        this.listener = listener;
        this.sender = listener.sender();
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        String name = method.getName();
        if (name.startsWith("execute")) {
            return execute(proxy, method, arguments);
        }
        if (name.equals("close") && unfinishedWrite != null) {
            finishAndClose(unfinishedWrite);
            return null;
        }
        Object result = ConnectionProxy.pass(proxy, target, method, arguments);
        if (name.equals("addBatch") && arguments != null && arguments[0] instanceof String sql) {
            batched = batched.and(listener.effectOf(sql, sender));
        } else if (name.equals("clearBatch")) {
            batched = Effect.NONE;
        }
        return name.equals("getConnection") ? connection : result;
    }

    /** MariaDB's driver would leave the results of further statements for the next use of the connection. */
    private void finishAndClose(Effect write) throws SQLException {
        unfinishedWrite = null;
        try (target) {
            boolean hasMore = write.hasSeveral() && !target.isClosed();
            while (hasMore) {
                hasMore = target.getMoreResults() || target.getUpdateCount() != -1;
            }
        } catch (SQLException | RuntimeException failure) {
            listener.afterWrite(failure, false);
            throw failure;
        }
        listener.afterWrite(null, false);
    }

    private @Nullable Object execute(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        String sql = arguments != null && arguments[0] instanceof String given ? given : prepared;
        boolean isBatch = method.getName().endsWith("Batch");
        Effect own = sql == null ? Effect.NONE : listener.effectOf(sql, sender);
        Effect effect = isBatch
                ? own.and(batched)
                : isUpdatable && sql != null ? own.and(listener.effectOfUpdatable(sql)) : own;
        boolean mayCommitWrite = listener.beforeStatement(effect, target) || unfinishedWrite != null;
        Object result;
        try {
            result = ConnectionProxy.pass(proxy, target, method, arguments);
        } catch (Throwable failure) {
            if (mayCommitWrite) {
                listener.afterWrite(failure, false);
            }
            throw failure;
        }
        batched = isBatch ? Effect.NONE : batched;
        if (mayCommitWrite) {
            // A driver that streams returns before the database has ended the statement, or begun the next.
            boolean isUnfinished = result instanceof ResultSet
                    || (result instanceof Boolean hasRows && (hasRows || effect.hasSeveral()));
            unfinishedWrite = isUnfinished ? effect : null;
            listener.afterWrite(null, isUnfinished);
        }
        return result;
    }
}
