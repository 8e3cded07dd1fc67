package io.whatnot.spring.cache;

import io.whatnot.client.internal.base.JdbcTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** The JDBC connections of the thread's transaction. Their libraries are optional, so only method bodies name them. */
final class BoundConnections {
    private static final boolean HAS_JDBC = has("org.springframework.jdbc.datasource.ConnectionHolder");
    private static final boolean HAS_HIBERNATE =
            has("org.springframework.orm.jpa.EntityManagerHolder") && has("org.hibernate.Session");

    private BoundConnections() {}

    private static boolean has(String type) {
        return ClassUtils.isPresent(type, BoundConnections.class.getClassLoader());
    }

    /** Whether the commit may be a rollback without an error. See {@link JdbcTransactions#hasFailed}. */
    static boolean haveFailed() {
        try {
            return all().anyMatch(JdbcTransactions::hasFailed);
        } catch (RuntimeException unknown) {
            Adapter.LOG.debug("can't tell whether the transaction has failed, so it stores nothing", unknown);
            return true;
        }
    }

    /** The driver's own connections, which only a failure closes; empty if they are unknown. */
    static List<Connection> physical() {
        try {
            return all().map(JdbcTransactions::physical).toList();
        } catch (RuntimeException unknown) {
            return List.of();
        }
    }

    static boolean isLost(Connection physical) {
        try {
            return physical.isClosed();
        } catch (SQLException unknown) {
            return true;
        }
    }

    private static Stream<Connection> all() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .flatMap(resource -> Stream.concat(
                        Stream.ofNullable(HAS_JDBC ? inJdbc(resource) : null),
                        Stream.ofNullable(HAS_HIBERNATE ? inHibernate(resource) : null)));
    }

    private static @Nullable Connection inJdbc(Object resource) {
        ConnectionHandle handle = resource instanceof ConnectionHolder holder ? holder.getConnectionHandle() : null;
        return handle == null || isOfHibernate(handle.getClass().getName())
                ? null
                : ((ConnectionHolder) resource).getConnection();
    }

    /** Such a handle would make its session fetch a connection, so the session is asked instead. */
    private static boolean isOfHibernate(String handle) {
        return handle.startsWith("org.springframework.orm.") && handle.contains(".Hibernate");
    }

    private static @Nullable Connection inHibernate(Object resource) {
        if (resource instanceof EntityManagerHolder holder
                && holder.getEntityManager().getDelegate() instanceof SharedSessionContractImplementor session) {
            LogicalConnectionImplementor logical = session.getJdbcCoordinator().getLogicalConnection();
            return logical.isPhysicallyConnected() ? logical.getPhysicalConnection() : null;
        }
        return null;
    }
}
