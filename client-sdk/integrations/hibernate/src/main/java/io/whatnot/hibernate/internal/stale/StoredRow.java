package io.whatnot.hibernate.internal.stale;

import java.sql.Blob;
import java.sql.Clob;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.hibernate.engine.jdbc.spi.JdbcCoordinator;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.metamodel.mapping.TableDetails;
import org.hibernate.persister.entity.AbstractEntityPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.jspecify.annotations.Nullable;

/**
 * Compares an entity's columns with the database, in one select. Hibernate's own {@code getDatabaseSnapshot} leaves embedded values
 * empty, and a query of HQL would apply filters, and could load entities in the middle of a flush.
 */
final class StoredRow {
    private final SharedSessionContractImplementor session;
    private final List<Column> id;

    /** The aliases of the entity's tables, beginning with the one that has a row for every id. */
    private final Map<String, String> aliases = new LinkedHashMap<>();

    private final List<Column> compared = new ArrayList<>();
    private final String sql;

    StoredRow(EntityEntry entry, List<Column> columns, SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        this.session = session;
        this.id = Column.ofId(entry, session);

        TableDetails root = persister.getIdentifierTableMapping();
        StringBuilder from = new StringBuilder(root.getTableName()).append(" t0");
        aliases.put(root.getTableName(), "t0");
        persister.forEachMutableTable(table -> {
            String alias = "t" + aliases.size();
            if (aliases.putIfAbsent(table.getTableName(), alias) == null) {
                from.append(
                        " left join %s %s on %s".formatted(table.getTableName(), alias, keyEquals(alias, table, root)));
            }
        });
        StringJoiner select = new StringJoiner(",").add("1");
        for (Column column : columns) {
            String alias =
                    aliases.get(((AbstractEntityPersister) persister).physicalTableNameForMutation(column.mapping()));
            if (alias != null
                    && !isOfId(column)
                    && !(column.value() instanceof Blob || column.value() instanceof Clob)) {
                compared.add(column);
                select.add(new ColumnReference(alias, column.mapping()).getExpressionText());
            }
        }
        this.sql = "select " + select + " from " + from + " where " + keyEquals("t0", root, null);
    }

    /** With an id class, Hibernate lists these among the attributes too, without their values. */
    private boolean isOfId(Column column) {
        return id.stream()
                .anyMatch(part -> part.mapping()
                                .getSelectionExpression()
                                .equals(column.mapping().getSelectionExpression())
                        && part.mapping()
                                .getContainingTableExpression()
                                .equals(column.mapping().getContainingTableExpression()));
    }

    /** @param root null to compare with parameters */
    private static String keyEquals(String alias, TableDetails table, @Nullable TableDetails root) {
        StringJoiner conditions = new StringJoiner(" and ");
        for (int i = 0; i < table.getKeyDetails().getColumnCount(); i++) {
            conditions.add(alias + "." + keyColumn(table, i) + "=" + (root == null ? "?" : "t0." + keyColumn(root, i)));
        }
        return conditions.toString();
    }

    private static String keyColumn(TableDetails table, int position) {
        return table.getKeyDetails().getKeyColumn(position).getColumnName();
    }

    /** Describes the first difference; empty if there is none. */
    @SuppressWarnings("unchecked") // Hibernate declares a raw binder
    Optional<String> difference() {
        JdbcCoordinator jdbc = session.getJdbcCoordinator();
        PreparedStatement statement = jdbc.getStatementPreparer().prepareStatement(sql);
        try {
            for (int i = 0; i < id.size(); i++) {
                typeOf(id.get(i)).getJdbcValueBinder().bind(statement, id.get(i).value(), i + 1, session);
            }
            return differenceIn(jdbc.getResultSetReturn().extract(statement, sql));
        } catch (SQLException e) {
            throw session.getJdbcServices().getSqlExceptionHelper().convert(e, "could not verify an entity", sql);
        } finally {
            jdbc.getLogicalConnection().getResourceRegistry().release(statement);
            jdbc.afterStatementExecution();
        }
    }

    private Optional<String> differenceIn(ResultSet row) throws SQLException {
        if (!row.next()) {
            return Optional.of("its row was deleted");
        }
        for (int i = 0; i < compared.size(); i++) {
            Column column = compared.get(i);
            Object stored = typeOf(column).getJdbcValueExtractor().extract(row, i + 2, session);
            if (!Values.match(typeOf(column), column.value(), stored, session)
                    && !Values.isAdjusted(column.value(), stored, row.getMetaData(), i + 2)) {
                return Optional.of("its column " + column.mapping().getSelectionExpression() + " has changed");
            }
        }
        return Optional.empty();
    }

    private static JdbcMapping typeOf(Column column) {
        return column.mapping().getJdbcMapping();
    }
}
