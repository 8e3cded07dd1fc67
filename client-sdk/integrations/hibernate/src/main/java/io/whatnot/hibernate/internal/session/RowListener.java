package io.whatnot.hibernate.internal.session;

import io.whatnot.hibernate.internal.cluster.Hashes;
import io.whatnot.hibernate.internal.invalidation.RowWrite;
import java.sql.Connection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.hibernate.boot.registry.StandardServiceInitiator;
import org.hibernate.engine.jdbc.mutation.JdbcValueBindings;
import org.hibernate.engine.jdbc.mutation.MutationExecutor;
import org.hibernate.engine.jdbc.mutation.ParameterUsage;
import org.hibernate.engine.jdbc.mutation.TableInclusionChecker;
import org.hibernate.engine.jdbc.mutation.internal.MutationExecutorServiceInitiator;
import org.hibernate.engine.jdbc.mutation.spi.BatchKeyAccess;
import org.hibernate.engine.jdbc.mutation.spi.Binding;
import org.hibernate.engine.jdbc.mutation.spi.BindingGroup;
import org.hibernate.engine.jdbc.mutation.spi.MutationExecutorService;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.generator.values.GeneratedValues;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.collection.mutation.CollectionMutationTarget;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.sql.model.MutationOperation;
import org.hibernate.sql.model.MutationOperationGroup;
import org.hibernate.sql.model.TableMapping;
import org.jspecify.annotations.Nullable;

/**
 * Sees each statement that Hibernate sends for an entity or a collection, with its values. Events would miss forced versions and the
 * collections of stateless sessions, and would make Hibernate load an entity before it deletes it.
 */
@SuppressWarnings("serial") // Hibernate serializes a session factory by its name
public final class RowListener implements MutationExecutorService {
    /** Installs it around Hibernate's own service. */
    public static final StandardServiceInitiator<MutationExecutorService> INITIATOR = new StandardServiceInitiator<>() {
        @Override
        public Class<MutationExecutorService> getServiceInitiated() {
            return MutationExecutorService.class;
        }

        @Override
        public MutationExecutorService initiateService(
                Map<String, Object> settings, ServiceRegistryImplementor registry) {
            return new RowListener(MutationExecutorServiceInitiator.INSTANCE.initiateService(settings, registry));
        }
    };

    private final MutationExecutorService usual;

    /** By the names in the mapping. */
    private final Map<String, String> plainNames = new ConcurrentHashMap<>();

    private RowListener(MutationExecutorService usual) {
        this.usual = usual;
    }

    @Override
    public MutationExecutor createExecutor(
            BatchKeyAccess batch, MutationOperationGroup statements, SharedSessionContractImplementor session) {
        MutationExecutor executor = usual.createExecutor(batch, statements, session);
        SessionContext context = SessionContext.ifCached(session);
        if (context == null || !context.services.dependents().hasAny()) {
            return executor;
        }
        return Interception.of(MutationExecutor.class, (proxy, method, arguments) -> {
            if (!method.getName().equals("execute")) {
                return Interception.proceed(executor, method, arguments);
            }
            note(context, statements, executor.getJdbcValueBindings(), (TableInclusionChecker) arguments[2]);
            Object result = context.withOwnStatements(
                            () -> Optional.ofNullable(Interception.proceed(executor, method, arguments)))
                    .orElse(null);
            if (result instanceof GeneratedValues generated
                    && statements.getMutationTarget() instanceof EntityPersister entity) {
                Object id = generated.getGeneratedValue(entity.getIdentifierMapping());
                if (id != null) {
                    context.writes(
                            changes -> context.services.dependents().addGeneratedId(entity, id, session, changes));
                }
            }
            return result;
        });
    }

    private void note(
            SessionContext context,
            MutationOperationGroup statements,
            JdbcValueBindings values,
            @Nullable TableInclusionChecker included) {
        for (int i = 0; i < statements.getNumberOfOperations(); i++) {
            MutationOperation statement = statements.getOperation(i);
            if (statement != null && (included == null || included.include(statement.getTableDetails()))) {
                TableMapping table = statement.getTableDetails();
                RowWrite write = describe(statements, table.getTableName(), values);
                Connection connection = context.connection();
                context.writes(changes -> {
                    context.services.dependents().addRows(write, connection, changes);
                    customSqlOf(table, statements)
                            .forEach(sql -> context.services.statements().addOwn(sql, Set.of(), connection, changes));
                });
            }
        }
    }

    /** The update of an optional table can insert or delete its row. */
    private static Stream<String> customSqlOf(TableMapping table, MutationOperationGroup statements) {
        Stream<TableMapping.MutationDetails> used = table.isOptional()
                ? Stream.of(table.getInsertDetails(), table.getUpdateDetails(), table.getDeleteDetails())
                : Stream.of(table.getInsertDetails(), table.getUpdateDetails(), table.getDeleteDetails())
                        .filter(details -> details.getMutationType() == statements.getMutationType());
        return used.map(TableMapping.MutationDetails::getCustomSql).filter(Objects::nonNull);
    }

    private RowWrite describe(MutationOperationGroup statements, String table, JdbcValueBindings values) {
        Map<String, @Nullable Object> set = new HashMap<>();
        Map<String, @Nullable Object> where = new HashMap<>();
        BindingGroup bound = values.getBindingGroup(table);
        for (Binding binding : bound == null ? Set.<Binding>of() : bound.getBindings()) {
            (binding.getValueDescriptor().getUsage() == ParameterUsage.SET ? set : where)
                    .put(plainNames.computeIfAbsent(binding.getColumnName(), Hashes::plainName), binding.getValue());
        }
        CollectionPersister collection = statements.getMutationTarget() instanceof CollectionMutationTarget target
                ? target.getTargetPart().getCollectionDescriptor()
                : null;
        RowWrite.Kind kind = switch (statements.getMutationType()) {
            case INSERT -> RowWrite.Kind.INSERT;
            case UPDATE -> RowWrite.Kind.UPDATE;
            case DELETE -> RowWrite.Kind.DELETE;
        };
        // A one-to-many adds and removes an element by an update of its row.
        return new RowWrite(
                collection != null && collection.isOneToMany() ? RowWrite.Kind.UPDATE : kind,
                table,
                collection,
                set,
                where);
    }
}
