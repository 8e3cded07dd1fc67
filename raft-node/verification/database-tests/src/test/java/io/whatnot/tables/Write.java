package io.whatnot.tables;

import jakarta.persistence.EntityManager;
import java.sql.Connection;
import java.util.List;
import java.util.Properties;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.managed.ManagedTransactionFactory;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.Query;
import org.jooq.impl.DSL;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** One change of a row, as each library would make it. A batch changes the unlisted table first. */
record Write(Kind kind, Table table, int id, int other, String name, boolean isBatch) {
    enum Kind {
        INSERT,
        RENAME,
        RENUMBER,
        DELETE
    }

    enum Library {
        JDBC_TEMPLATE,
        MYBATIS,
        JOOQ,
        JPA
    }

    interface Mapper {
        @Update("${sql}")
        void run(@Param("sql") String sql);

        @Update("update ${table} set name = #{name} where id = #{id}")
        void rename(@Param("table") String table, @Param("id") int id, @Param("name") String name);
    }

    private static final SqlSessionFactory MYBATIS = myBatis();

    /** Its sessions get their connections from the program. */
    private static SqlSessionFactory myBatis() {
        ManagedTransactionFactory transactions = new ManagedTransactionFactory();
        Properties options = new Properties();
        options.setProperty("closeConnection", "false");
        transactions.setProperties(options);
        Configuration configuration =
                new Configuration(new Environment("test", transactions, new DriverManagerDataSource()));
        configuration.addMapper(Mapper.class);
        return new SqlSessionFactoryBuilder().build(configuration);
    }

    private Integer parent() {
        return table.parent == null ? null : other;
    }

    /** Most programs should get to their commit. */
    boolean wouldFail(Connection connection) {
        return switch (kind) {
            case INSERT ->
                has(connection, table, id) || (table.parent != null && !has(connection, table.parent, other));
            case RENUMBER -> table == Table.ORG || has(connection, table, other);
            case RENAME, DELETE -> false;
        };
    }

    private static boolean has(Connection connection, Table table, int id) {
        return !templateOn(connection)
                .queryForList("select id from " + table + " where id = ?", id)
                .isEmpty();
    }

    private static JdbcTemplate templateOn(Connection connection) {
        return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    }

    private String sql() {
        return switch (kind) {
            case INSERT -> "insert into " + table + " values (" + id + ", '" + name + "', " + parent() + ")";
            case RENAME -> "UPDATE " + table + " t SET name = '" + name + "' WHERE t.id = " + id;
            case RENUMBER -> "/* menu */ update " + table + " set id = " + other + " where id = " + id;
            case DELETE -> "delete from " + table + " where id = " + id;
        };
    }

    void byJdbcTemplate(Connection connection) {
        if (isBatch) {
            templateOn(connection).batchUpdate("update audit set name = 'role'", sql());
        } else {
            templateOn(connection).update(sql());
        }
    }

    void byMyBatis(Connection connection) {
        try (SqlSession session = MYBATIS.openSession(isBatch ? ExecutorType.BATCH : ExecutorType.SIMPLE, connection)) {
            Mapper mapper = session.getMapper(Mapper.class);
            if (isBatch) {
                mapper.rename("audit", id, name);
            }
            if (kind == Kind.RENAME) {
                mapper.rename(table.toString(), id, name);
            } else {
                mapper.run(sql());
            }
            session.flushStatements();
        }
    }

    void byJooq(DSLContext jooq) {
        var target = DSL.table(DSL.name(table.toString()));
        Field<Integer> key = DSL.field(DSL.name("id"), Integer.class);
        Field<String> text = DSL.field(DSL.name("name"), String.class);
        Query query = switch (kind) {
            case INSERT ->
                jooq.insertInto(target, key, text, DSL.field(DSL.name("parent"), Integer.class))
                        .values(id, name, parent())
                        .onConflict(key)
                        .doUpdate()
                        .set(text, name);
            case RENAME -> jooq.update(target).set(text, name).where(key.eq(id));
            case RENUMBER -> jooq.update(target).set(key, other).where(key.eq(id));
            case DELETE -> jooq.deleteFrom(target).where(key.eq(id));
        };
        if (isBatch) {
            jooq.batch(List.of(jooq.update(DSL.table("audit")).set(text, name), query))
                    .execute();
        } else {
            query.execute();
        }
    }

    /** Leaves the flush to the caller. */
    void byJpa(EntityManager entities) {
        entities.clear();
        Table.Row row = table.entity.get();
        if (kind == Kind.INSERT) {
            row.id = id;
            row.name = name;
            row.parent = parent();
            entities.persist(row);
        } else if (kind == Kind.RENUMBER) {
            entities.createNativeQuery(sql()).executeUpdate();
        } else if (isBatch) {
            String verb =
                    kind == Kind.RENAME ? "update " + table + " set name = '" + name + "'" : "delete from " + table;
            entities.createQuery(verb + " where id = " + id).executeUpdate();
        } else if ((row = entities.find(row.getClass(), id)) != null) {
            row.name = name;
            if (kind == Kind.DELETE) {
                entities.remove(row);
            }
        }
    }
}
