package io.whatnot.hibernate.internal;

import java.sql.PreparedStatement;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.hibernate.boot.registry.StandardServiceInitiator;
import org.hibernate.engine.jdbc.internal.JdbcServicesImpl;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.sql.exec.internal.StandardJdbcMutationExecutor;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcMutationExecutor;
import org.hibernate.sql.exec.spi.JdbcOperationQueryMutation;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;

/** Sees each bulk or native statement with its tables. Hibernate's own report leaves out join tables, and for stateless sessions all tables. */
@SuppressWarnings("serial") // Hibernate serializes a session factory by its name
final class StatementListener implements StandardServiceInitiator<JdbcServices>, JdbcMutationExecutor {
    @Override
    public Class<JdbcServices> getServiceInitiated() {
        return JdbcServices.class;
    }

    @Override
    public JdbcServices initiateService(Map<String, Object> settings, ServiceRegistryImplementor registry) {
        return new JdbcServicesImpl(registry) {
            @Override
            public JdbcMutationExecutor getJdbcMutationExecutor() {
                return StatementListener.this;
            }
        };
    }

    @Override
    public int execute(
            JdbcOperationQueryMutation statement,
            JdbcParameterBindings parameters,
            Function<String, PreparedStatement> prepare,
            BiConsumer<Integer, PreparedStatement> check,
            ExecutionContext context) {
        note(statement, context.getSession());
        int rows = StandardJdbcMutationExecutor.INSTANCE.execute(statement, parameters, prepare, check, context);
        note(statement, context.getSession()); // without a transaction, it may have outlasted its mark
        return rows;
    }

    private static void note(JdbcOperationQueryMutation statement, SharedSessionContractImplementor session) {
        if (session.getFactory().getCache().getRegionFactory() instanceof CoherentRegionFactory cache) {
            SessionContext.of(session)
                    .writes(changes -> cache.dependents()
                            .ofTables(statement.getAffectedTableNames())
                            .forEach(changes::addGroup));
        }
    }
}
