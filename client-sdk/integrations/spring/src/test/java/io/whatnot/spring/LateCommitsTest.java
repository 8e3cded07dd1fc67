package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import java.util.function.Supplier;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.jdbc.datasource.DataSourceUtils;

/** A database goes on with a statement or a commit whose client has given up. Another program plays that late commit here. */
@SuppressWarnings("NullAway.Init") // each test starts its own instances
final class LateCommitsTest extends TableInstances {
    private static final String CONNECTION_LOST = "08006";
    private static final String DUPLICATE_KEY = "23505";

    private boolean listsTable;
    private TableInstance reader;
    private TableInstance writer;

    /** Its cache lists no table. */
    static class Names {
        @Cacheable(cacheNames = "names", key = "'key'")
        public String find(Supplier<String> body) {
            return body.get();
        }

        @CacheEvict(cacheNames = "names", allEntries = true)
        public void evicting(Runnable change) {
            change.run();
        }
    }

    private void start(boolean listsTable) {
        this.listsTable = listsTable;
        reader = start(context -> context.registerBean(Names.class, Names::new));
        writer = start(context -> context.registerBean(Names.class, Names::new));
        assertThat(readerStores()).isTrue();
    }

    private String read(TableInstance instance) {
        return listsTable
                ? instance.role()
                : instance.context.getBean(Names.class).find(instance::uncached);
    }

    private boolean readerStores() {
        read(reader);
        return reader.cache(listsTable ? "roles" : "names").get("key") != null;
    }

    private void write(Runnable change) {
        if (listsTable) {
            change.run();
        } else {
            writer.context.getBean(Names.class).evicting(change);
        }
    }

    private void failWith(String state) {
        writer.jdbc.update("update role set name = signal(?, 'the statement fails')", state);
    }

    private void assertALateCommitIsRead() {
        assertThat(read(reader)).isEqualTo("old/1");
        assertThat(read(writer)).isEqualTo("old/1");

        otherProgram.update("update role set name = 'late'");

        assertThat(read(reader)).isEqualTo("late/1");
        assertThat(read(writer)).isEqualTo("late/1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStatementThatLosesItsConnectionKeepsTheCacheHidden(boolean listsTable) {
        start(listsTable);

        assertThatThrownBy(() -> write(() -> failWith(CONNECTION_LOST))).hasMessageContaining("the statement fails");

        assertALateCommitIsRead();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void soDoesACommit(boolean listsTable) throws SQLException {
        start(listsTable);

        assertThatThrownBy(() -> writer.transactions.executeWithoutResult(status -> {
                    write(() -> writer.jdbc.update("update role set name = 'late'"));
                    breakConnection();
                }))
                .hasRootCauseInstanceOf(SQLException.class);
        writer.database.unwrap(HikariDataSource.class).getHikariPoolMXBean().softEvictConnections();

        assertALateCommitIsRead();
    }

    private void breakConnection() {
        try {
            DataSourceUtils.getConnection(writer.database)
                    .unwrap(JdbcConnection.class)
                    .close();
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStatementThatTheDatabaseRefusesHidesNothing(boolean listsTable) {
        start(listsTable);

        assertThatThrownBy(() -> write(() -> failWith(DUPLICATE_KEY))).hasMessageContaining("the statement fails");

        assertThat(readerStores()).isTrue();
    }
}
