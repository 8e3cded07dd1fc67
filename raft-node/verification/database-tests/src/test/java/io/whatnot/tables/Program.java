package io.whatnot.tables;

import io.whatnot.tables.Write.Kind;
import io.whatnot.tables.Write.Library;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;
import java.util.SplittableRandom;
import javax.sql.DataSource;
import org.jooq.impl.DSL;
import org.jooq.tools.jdbc.JDBCUtils;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** One random unit of work. Its choices depend only on the seed, so it does the same on each side while the results are the same. */
final class Program {
    private static final int IDS = 3;
    private static final List<Kind> KINDS = List.of(
            Kind.INSERT, Kind.INSERT, Kind.INSERT, Kind.INSERT, Kind.RENAME, Kind.RENAME, Kind.RENUMBER, Kind.DELETE);

    private final Side side;
    private final SplittableRandom dice;
    private final int instance;
    private final DataSource database;

    Program(Side side, long seed) {
        this.side = side;
        this.dice = new SplittableRandom(seed);
        this.instance = dice.nextInt(2);
        this.database = side.bean(instance, DataSource.class);
    }

    void run() {
        try {
            switch (dice.nextInt(8)) {
                case 0, 1 -> withSpringsConnection(connection -> steps(connection, false));
                case 2, 3 -> inTransaction(side.bean(instance, JdbcTransactionManager.class), false);
                case 4, 5 -> inTransaction(side.bean(instance, JpaTransactionManager.class), true);
                case 6 -> inOwnTransaction();
                default -> inTransactionOfALibrary();
            }
        } catch (RuntimeException | SQLException e) {
            side.trace.add("it has failed with " + e.getClass().getName());
        }
        side.readEverywhere(1);
    }

    private interface Work {
        void on(Connection connection) throws SQLException;
    }

    private void withSpringsConnection(Work work) {
        new JdbcTemplate(database).execute((ConnectionCallback<Void>) connection -> {
            work.on(connection);
            return null;
        });
    }

    private void inTransaction(PlatformTransactionManager manager, boolean hasJpa) {
        new TransactionTemplate(manager).executeWithoutResult(status -> {
            side.trace.add("in a transaction of " + manager.getClass().getSimpleName());
            withSpringsConnection(connection -> steps(connection, hasJpa));
            if (dice.nextInt(4) == 0) {
                inInnerScope(manager, hasJpa);
            }
            if (dice.nextInt(3) == 0) {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        side.trace.add("after the commit");
                        side.readEverywhere(1);
                        withSpringsConnection(connection -> write(connection, false));
                        side.readEverywhere(1);
                    }
                });
            }
            if (hasJpa && dice.nextBoolean()) {
                nextWrite("JPA, flushed by the commit").byJpa(side.bean(instance, EntityManager.class));
            }
            if (dice.nextInt(5) == 0) {
                side.trace.add("it rolls back");
                status.setRollbackOnly();
            }
        });
    }

    /** A new transaction only reads, because it would wait for the rows of the outer one. */
    private void inInnerScope(PlatformTransactionManager manager, boolean hasJpa) {
        boolean isNested = !hasJpa && dice.nextBoolean();
        TransactionTemplate inner = new TransactionTemplate(manager);
        inner.setPropagationBehavior(
                isNested ? TransactionDefinition.PROPAGATION_NESTED : TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        inner.executeWithoutResult(status -> {
            side.trace.add(isNested ? "nested" : "in a new transaction");
            if (isNested) {
                withSpringsConnection(connection -> steps(connection, false));
            }
            read();
            if (dice.nextBoolean()) {
                status.setRollbackOnly();
            }
        });
        read();
    }

    private void inOwnTransaction() throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            int way = dice.nextInt(6);
            side.trace.add("in its own transaction, of way " + way);
            if (way == 0) {
                statement.execute("begin");
            } else {
                connection.setAutoCommit(false);
            }
            try {
                steps(connection, false);
            } finally {
                switch (way) {
                    case 0 -> statement.execute("commit");
                    case 1 -> connection.setAutoCommit(true);
                    case 2 -> connection.rollback();
                    case 3 -> statement.execute("create table if not exists other (id int)"); // MariaDB commits
                    default -> connection.commit();
                }
            }
            side.readEverywhere(1);
        }
    }

    private void inTransactionOfALibrary() throws SQLException {
        if (dice.nextBoolean()) {
            try (EntityManager entities =
                    side.bean(instance, EntityManagerFactory.class).createEntityManager()) {
                entities.getTransaction().begin();
                try {
                    nextWrite("JPA without Spring").byJpa(entities);
                } finally {
                    entities.getTransaction().commit();
                }
                side.readEverywhere(1);
            }
        } else {
            try (Connection connection = database.getConnection()) {
                DSL.using(database, JDBCUtils.dialect(connection)).transaction(transaction -> {
                    nextWrite("jOOQ without Spring").byJooq(transaction.dsl());
                    side.readEverywhere(1);
                });
            }
        }
    }

    private void steps(Connection connection, boolean hasJpa) throws SQLException {
        for (int left = 1 + dice.nextInt(5); left > 0; left--) {
            int step = dice.nextInt(10);
            if (step < 4) {
                write(connection, hasJpa);
            } else if (step < 7) {
                read();
            } else if (step < 9 || connection.getAutoCommit()) {
                side.readEverywhere(1 + dice.nextInt(2));
            } else {
                Savepoint savepoint = connection.setSavepoint();
                write(connection, hasJpa);
                read();
                side.trace.add("back to the savepoint");
                connection.rollback(savepoint);
            }
        }
    }

    private void read() {
        side.read(instance, Portal.CACHES.get(dice.nextInt(Portal.CACHES.size())), 1 + dice.nextInt(2));
    }

    private void write(Connection connection, boolean hasJpa) {
        Library library = List.of(Library.values()).get(dice.nextInt(hasJpa ? 4 : 3));
        Write write = nextWrite(library.name());
        if (write.wouldFail(connection) && dice.nextInt(20) != 0) {
            return;
        }
        switch (library) {
            case JDBC_TEMPLATE -> write.byJdbcTemplate(connection);
            case MYBATIS -> write.byMyBatis(connection);
            case JOOQ -> write.byJooq(DSL.using(connection));
            case JPA -> {
                EntityManager entities = side.bean(instance, EntityManager.class);
                write.byJpa(entities);
                entities.flush();
            }
        }
    }

    private Write nextWrite(String way) {
        Write write = new Write(
                KINDS.get(dice.nextInt(KINDS.size())),
                List.of(Table.values()).get(dice.nextInt(Table.values().length)),
                1 + dice.nextInt(IDS),
                1 + dice.nextInt(IDS),
                "n" + dice.nextInt(1_000_000),
                dice.nextInt(3) == 0);
        side.trace.add(write + " by " + way);
        return write;
    }
}
