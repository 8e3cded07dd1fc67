package io.whatnot.spring.cache;

import io.whatnot.cache.internal.JdbcTransactions;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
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
            return TransactionSynchronizationManager.getResourceMap().values().stream()
                    .anyMatch(resource -> (HAS_JDBC && hasFailedInJdbc(resource))
                            || (HAS_HIBERNATE && hasFailedInHibernate(resource)));
        } catch (RuntimeException unknown) {
            Adapter.LOG.debug("can't tell whether the transaction has failed, so it stores nothing", unknown);
            return true;
        }
    }

    private static boolean hasFailedInJdbc(Object resource) {
        ConnectionHandle handle = resource instanceof ConnectionHolder holder ? holder.getConnectionHandle() : null;
        return handle != null
                && !isOfHibernate(handle.getClass().getName())
                && JdbcTransactions.hasFailed(((ConnectionHolder) resource).getConnection());
    }

    /** Such a handle would make its session fetch a connection, so the session is asked instead. */
    private static boolean isOfHibernate(String handle) {
        return handle.startsWith("org.springframework.orm.") && handle.contains(".Hibernate");
    }

    private static boolean hasFailedInHibernate(Object resource) {
        if (resource instanceof EntityManagerHolder holder
                && holder.getEntityManager().getDelegate() instanceof SharedSessionContractImplementor session) {
            LogicalConnectionImplementor logical = session.getJdbcCoordinator().getLogicalConnection();
            return logical.isPhysicallyConnected() && JdbcTransactions.hasFailed(logical.getPhysicalConnection());
        }
        return false;
    }
}
