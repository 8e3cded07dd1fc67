package io.whatnot.hibernate.internal.admission;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.client.internal.base.JdbcTransactions;
import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.jdbc.connections.spi.ConnectionProvider;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.internal.LogicalConnectionManagedImpl;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.jspecify.annotations.Nullable;

/** Whether the loads on a connection are committed data, and how old they can be. It asks only when no result is being streamed. */
final class ConnectionRules {
    /** The pools that Hibernate owns. Nobody else has a transaction on their connections. */
    private static final Pattern OWN_POOL =
            Pattern.compile("org\\.hibernate\\..*\\.(DriverManager|C3P0|HikariCP|Agroal)ConnectionProvider\\w*");

    private final boolean hasOwnPool;
    private final Field initiallyAutoCommit;

    /** For the connections that come without auto-commit: a time before a commit that has returned. */
    private final Cache<Connection, Long> commitNanos =
            Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

    ConnectionRules(@Nullable ConnectionProvider pool) {
        this.hasOwnPool =
                pool != null && OWN_POOL.matcher(pool.getClass().getName()).matches();
        try {
            this.initiallyAutoCommit = LogicalConnectionManagedImpl.class.getDeclaredField("initiallyAutoCommit");
            initiallyAutoCommit.setAccessible(true);
        } catch (NoSuchFieldException e) {
            throw Getters.unsupported(e);
        }
    }

    static boolean isPassed(SharedSessionContractImplementor session) {
        return !(session.getJdbcCoordinator().getLogicalConnection() instanceof LogicalConnectionManagedImpl);
    }

    /** @param isFresh whether the session has got the connection for this load, so that it has written nothing there */
    @Nullable
    Refusal withoutTransaction(SharedSessionContractImplementor session, boolean isFresh) {
        LogicalConnectionImplementor logical = session.getJdbcCoordinator().getLogicalConnection();
        try {
            if (!logical.isPhysicallyConnected()) {
                return Refusal.NO_AUTO_COMMIT;
            }
            Connection connection = logical.getPhysicalConnection();
            if (connection.getAutoCommit()) {
                return hasDirtyReads(session, connection) ? Refusal.DIRTY_READS : null;
            }
            return hasOwnPool
                            && isFresh
                            && connection.getTransactionIsolation() == Connection.TRANSACTION_READ_COMMITTED
                    ? null
                    : Refusal.NO_AUTO_COMMIT;
        } catch (SQLException e) {
            return Refusal.FAILED_TRANSACTION;
        }
    }

    /** PostgreSQL has none, and its driver would ask the server each time. */
    private static boolean hasDirtyReads(SharedSessionContractImplementor session, Connection connection)
            throws SQLException {
        return !(session.getJdbcServices().getDialect() instanceof PostgreSQLDialect)
                && connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED;
    }

    /** @param sessionNanos when the session began or last committed */
    Admission.Snapshot beforeCommit(SharedSessionContractImplementor session, long sessionNanos) {
        LogicalConnectionImplementor logical = session.getJdbcCoordinator().getLogicalConnection();
        Connection connection = logical.getPhysicalConnection();
        try {
            if (JdbcTransactions.hasFailed(connection)) {
                return Admission.Snapshot.refused(Refusal.FAILED_TRANSACTION);
            } else if (initiallyAutoCommit.getBoolean(logical)) {
                return new Admission.Snapshot(
                        hasDirtyReads(session, connection) ? Refusal.DIRTY_READS : null, sessionNanos, () -> {});
            }
            return switch (connection.getTransactionIsolation()) {
                case Connection.TRANSACTION_READ_UNCOMMITTED -> Admission.Snapshot.refused(Refusal.DIRTY_READS);
                case Connection.TRANSACTION_READ_COMMITTED -> new Admission.Snapshot(null, sessionNanos, () -> {});
                default -> sinceLastCommit(JdbcTransactions.physical(connection), sessionNanos);
            };
        } catch (SQLException e) {
            return Admission.Snapshot.refused(Refusal.FAILED_TRANSACTION);
        } catch (IllegalAccessException e) {
            throw Getters.unsupported(e);
        }
    }

    /** A pool can leave the transaction of its own test query open, and so that snapshot. */
    private Admission.Snapshot sinceLastCommit(Connection physical, long sessionNanos) {
        Long last = commitNanos.getIfPresent(physical);
        long now = System.nanoTime();
        return new Admission.Snapshot(
                last == null ? Refusal.OLD_SNAPSHOT : null,
                last != null && last - sessionNanos < 0 ? last : sessionNanos,
                () -> commitNanos.put(physical, now));
    }
}
