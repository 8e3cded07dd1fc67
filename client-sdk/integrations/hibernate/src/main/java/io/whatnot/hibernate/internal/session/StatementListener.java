package io.whatnot.hibernate.internal.session;

import io.whatnot.hibernate.internal.admission.Getters;
import io.whatnot.hibernate.internal.admission.Origin;
import io.whatnot.hibernate.internal.admission.SqlText;
import io.whatnot.hibernate.internal.stale.BoundSessions;
import io.whatnot.hibernate.internal.stale.OldState;
import io.whatnot.hibernate.internal.stale.Verifier;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.hibernate.JDBCException;
import org.hibernate.boot.registry.StandardServiceInitiator;
import org.hibernate.engine.jdbc.internal.JdbcServicesImpl;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.graph.spi.AppliedGraph;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.sql.exec.internal.JdbcSelectExecutorStandardImpl;
import org.hibernate.sql.exec.internal.StandardJdbcMutationExecutor;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcMutationExecutor;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.hibernate.sql.exec.spi.JdbcParameterBindings;
import org.hibernate.sql.exec.spi.JdbcSelectExecutor;
import org.hibernate.sql.results.jdbc.internal.JdbcValuesMappingProducerStandard;
import org.hibernate.sql.results.spi.ResultsConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sees each query and each bulk or native statement. Hibernate's own report of writes leaves out join tables, and for stateless sessions
 * all tables. And it does not tell a cache where a load comes from. Without the cache, it only serves the {@link Verifier}.
 */
@SuppressWarnings("serial") // Hibernate serializes a session factory by its name
public final class StatementListener extends JdbcServicesImpl implements BoundSessions.Verifying {
    /** Installs it in place of Hibernate's own service. */
    public record Initiator(boolean hasCache) implements StandardServiceInitiator<JdbcServices> {
        @Override
        public Class<JdbcServices> getServiceInitiated() {
            return JdbcServices.class;
        }

        @Override
        public JdbcServices initiateService(Map<String, Object> settings, ServiceRegistryImplementor registry) {
            return new StatementListener(registry, hasCache);
        }
    }

    /** All its other methods end in those that take a creator of statements. */
    private final JdbcSelectExecutor selects = Interception.of(JdbcSelectExecutor.class, (proxy, method, arguments) -> {
        if (method.getName().equals("executeQuery")
                && arguments[arguments.length - 2] instanceof JdbcSelectExecutor.StatementCreator) {
            return select(method, arguments);
        }
        return method.isDefault()
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : proceed(method, arguments);
    });

    private final boolean hasCache;

    /** Without the cache, queries matter only once there are old entities, because some of them write. */
    private volatile boolean seesQueries;

    private StatementListener(ServiceRegistryImplementor registry, boolean hasCache) {
        super(registry);
        this.hasCache = hasCache;
        this.seesQueries = hasCache;
    }

    /** Without the cache, the libraries that a context needs may be missing. */
    private @Nullable SessionContext contextOf(ExecutionContext execution) {
        return hasCache ? SessionContext.ifCached(execution.getSession()) : null;
    }

    @Override
    public void expectOldEntities() {
        seesQueries = true;
    }

    @Override
    public JdbcMutationExecutor getJdbcMutationExecutor() {
        return (statement, parameters, prepare, check, execution) -> {
            Verifier.beforeStatement(statement, parameters, execution.getSession());
            SessionContext context = contextOf(execution);
            SessionContext.Sending<Integer, RuntimeException> sending = () ->
                    StandardJdbcMutationExecutor.INSTANCE.execute(statement, parameters, prepare, check, execution);
            if (context == null) {
                return sending.run();
            }
            try {
                noteWrite(context, statement.getSqlString(), statement.getAffectedTableNames());
                return context.withOwnStatements(sending);
            } catch (JDBCException e) {
                context.statementFailed();
                throw e;
            }
        };
    }

    private static void noteWrite(SessionContext context, String sql, @Nullable Set<String> tables) {
        Set<String> declared =
                tables == null || tables.stream().anyMatch(name -> name == null || name.isBlank()) ? Set.of() : tables;
        Connection connection = context.connection();
        context.writes(changes -> context.services.statements().addOwn(sql, declared, connection, changes));
    }

    @Override
    public JdbcSelectExecutor getJdbcSelectExecutor() {
        return seesQueries ? selects : super.getJdbcSelectExecutor();
    }

    private @Nullable Object select(Method method, @Nullable Object[] arguments) throws Throwable {
        JdbcOperation statement = (JdbcOperation) Objects.requireNonNull(arguments[0]);
        ExecutionContext execution = (ExecutionContext) Objects.requireNonNull(arguments[2]);
        if (!statement.getSqlString().regionMatches(true, 0, "select", 0, "select".length())) {
            Verifier.beforeStatement(
                    statement, (JdbcParameterBindings) Objects.requireNonNull(arguments[1]), execution.getSession());
        }
        SessionContext context = contextOf(execution);
        if (context == null) {
            return proceed(method, arguments);
        }
        Origin outer = context.origin;
        CachedQuery outerQuery = context.query;
        if (outer == Origin.UNSEEN) {
            context.hasFreshConnection = !execution
                    .getSession()
                    .getJdbcCoordinator()
                    .getLogicalConnection()
                    .isPhysicallyConnected();
        }
        context.hasNativeStream |= execution.isScrollResult() && isNative(statement);
        try {
            context.origin = originOf(statement, execution);
            context.query = null;
            return context.origin == Origin.LOADER
                    ? proceed(method, arguments)
                    : query(context, statement, execution, method, arguments);
        } catch (JDBCException e) {
            context.statementFailed();
            throw e;
        } finally {
            context.origin = outer;
            context.query = outerQuery;
        }
    }

    private static Origin originOf(JdbcOperation statement, ExecutionContext execution) {
        if (execution.isScrollResult()) {
            return Origin.UNSEEN;
        } else if (isNative(statement)) {
            return Origin.NATIVE_QUERY;
        } else if (!execution.hasQueryExecutionToBeAddedToStatistics()) {
            return Origin.LOADER;
        }
        AppliedGraph graph = execution.getQueryOptions().getAppliedGraph();
        return graph == null || graph.getGraph() == null ? Origin.QUERY : Origin.QUERY_WITH_GRAPH;
    }

    private static boolean isNative(JdbcOperation select) {
        return !(Getters.ifPresent(select, "getJdbcValuesMappingProducer")
                instanceof JdbcValuesMappingProducerStandard);
    }

    private static @Nullable Object query(
            SessionContext context,
            JdbcOperation statement,
            ExecutionContext execution,
            Method method,
            @Nullable Object[] arguments)
            throws Throwable {
        ResultsConsumer<?, ?> consumer =
                (ResultsConsumer<?, ?>) Objects.requireNonNull(arguments[arguments.length - 1]);
        boolean isCacheable = Boolean.TRUE.equals(execution.getQueryOptions().isResultCachingEnabled())
                && consumer.canResultsBeCached()
                && execution
                        .getSession()
                        .getFactory()
                        .getSessionFactoryOptions()
                        .isQueryCacheEnabled();
        if (!isCacheable
                && context.origin == Origin.QUERY
                && statement.getSqlString().startsWith("select ")) {
            return proceed(method, arguments); // most queries need no scan
        }
        SqlText sql = SqlText.of(statement.getSqlString());
        @SuppressWarnings("unchecked") // so Hibernate declares it
        Set<String> tables = Objects.requireNonNullElse(
                (Set<String>) Getters.ifPresent(statement, "getAffectedTableNames"), Set.of());
        if (sql.writes()) {
            // A bulk statement on several tables can be such a query. The tables of a native one may be only its
            // result's.
            noteWrite(context, statement.getSqlString(), context.origin == Origin.QUERY ? tables : null);
        }
        if (!isCacheable) {
            return proceed(method, arguments);
        }
        CachedQuery query = CachedQuery.ifAdmitted(
                context,
                statement,
                sql,
                tables,
                (JdbcParameterBindings) Objects.requireNonNull(arguments[1]),
                execution);
        if (query != null) {
            try {
                context.query = query;
                arguments[arguments.length - 1] = query.around(consumer, statement, execution.getSession());
                Object result = proceed(method, arguments);
                if (query.isHit() && statement.getSqlString().contains(" join ")) { // it may have fetched collections
                    OldState.markCollections(
                            execution.getSession().getPersistenceContextInternal(), OldState.Cause.QUERY_CACHE);
                }
                return result;
            } catch (RuntimeException | AssertionError e) {
                if (!query.hasUnfitHit() && hasKey(execution)) {
                    throw e;
                }
            }
        }
        arguments[arguments.length - 1] = Interception.of(
                ResultsConsumer.class,
                (proxy, call, values) -> call.getName().equals("canResultsBeCached")
                        ? (Object) false
                        : Interception.proceed(consumer, call, values));
        return proceed(method, arguments);
    }

    /** Hibernate makes its key before the statement, and fails for some arguments, such as those that are not Serializable. */
    private static boolean hasKey(ExecutionContext execution) {
        try {
            execution.getQueryParameterBindings().generateQueryKeyMemento(execution.getSession());
            return true;
        } catch (RuntimeException | AssertionError e) {
            return false;
        }
    }

    private static @Nullable Object proceed(Method method, @Nullable Object[] arguments) throws Throwable {
        return Interception.proceed(JdbcSelectExecutorStandardImpl.INSTANCE, method, arguments);
    }
}
