package io.whatnot.client.internal.peers;

import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.wire.Endpoints;
import java.io.IOException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of one cluster in the table. No statement reads a clock. */
final class PeerTable {
    private static final int ATTEMPTS = 3;
    private static final int CONTENT_MAX = 64 << 10;
    private static final int TEXTS_MAX = 5_000;
    private static final Pattern SCHEMA = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    private final KeptConnection connection;
    private final String table;
    private final String cluster;
    private final PeersContext context;
    private final long restoreMillis;

    private boolean hasExisted;
    private @Nullable Long missingSince;

    /** @param restoreMillis how long it leaves a table that has vanished to a restore, which would fail if it found one */
    PeerTable(KeptConnection connection, String table, String cluster, long restoreMillis, PeersContext context) {
        this.context = context;
        this.restoreMillis = restoreMillis;
        this.connection = connection;
        this.table = table;
        this.cluster = cluster;
    }

    String cluster() {
        return cluster;
    }

    private String creation() {
        return "create table if not exists " + table
                + " (cluster_name varchar(63) not null, name varchar(300) not null,"
                + " version bigint not null, content text not null, primary key (cluster_name, name))";
    }

    Dialect dialect() {
        return connection.dialect();
    }

    /** @param withEvidence whether the row gets the incarnation, a blank, and {@link Dialect#writerOrTime} */
    Optional<Row> read(String name, boolean withEvidence) throws IOException {
        Function<Dialect, String> evidence = dialect ->
                withEvidence ? "concat(" + dialect.incarnation(table) + ", ' ', " + dialect.writerOrTime() + ")" : "''";
        return execute(
                        dialect -> dialect.fromPrimary(selection(evidence.apply(dialect), "and name = ?")),
                        statement -> rows(statement, 1),
                        cluster,
                        name)
                .stream()
                .findAny();
    }

    /** It may read from a replica. */
    List<Row> readAll(int limit) throws IOException {
        return execute(any -> selection("''", "order by name desc"), statement -> rows(statement, limit), cluster);
    }

    private String selection(String evidence, String rest) {
        return "select cluster_name, name, version, left(content, " + CONTENT_MAX + "), " + evidence + " from " + table
                + " where cluster_name = ? " + rest;
    }

    private List<Row> rows(PreparedStatement statement, int limit) throws SQLException {
        statement.setMaxRows(limit);
        List<Row> rows = new ArrayList<>();
        try (ResultSet found = statement.executeQuery()) {
            while (found.next()) {
                String its = found.getString(1).strip();
                if (!its.equals(cluster)) {
                    throw new OtherCaseException(its);
                }
                rows.add(new Row(
                        found.getString(2),
                        found.getLong(3),
                        Objects.requireNonNullElse(found.getString(4), ""),
                        Objects.requireNonNullElse(found.getString(5), "")));
            }
        }
        return rows;
    }

    /** MySQL and MariaDB usually compare texts without regard to case. */
    private static final class OtherCaseException extends SQLException {
        private static final long serialVersionUID = 1;

        OtherCaseException(String cluster) {
            super(cluster);
        }
    }

    /** Returns false if there is such a row. */
    boolean insert(String name, String content) throws IOException {
        return insert(name, newVersion(), content, "?");
    }

    /** @param parameter the expression that takes the content */
    boolean insert(String name, long version, String content, String parameter) throws IOException {
        String sql =
                "insert into " + table + " (cluster_name, name, version, content) values (?, ?, ?, " + parameter + ")";
        return execute(dialect -> dialect.onlyWithKey(sql), PeerTable::inserts, cluster, name, version, content);
    }

    private static boolean inserts(PreparedStatement statement) throws SQLException {
        try {
            return statement.executeUpdate() == 1;
        } catch (SQLException e) {
            if (SqlFailure.isDuplicate(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Returns false unless the row has that version. */
    boolean replace(long version, Row next, String parameter) throws IOException {
        return updates(
                "set version = ?, content = " + parameter + " where cluster_name = ? and name = ? and version = ?",
                next.version(),
                next.content(),
                cluster,
                next.name(),
                version);
    }

    /** Returns false if there is no such row. */
    boolean overwrite(String name, String content) throws IOException {
        return updates(
                "set version = ?, content = ? where cluster_name = ? and name = ?",
                newVersion(),
                content,
                cluster,
                name);
    }

    /** Whether the row's content begins with this text, which has no wildcards. It writes, so that no replica answers. */
    boolean beginsWith(String name, String text) throws IOException {
        boolean isFound = updates(
                "set version = ? where cluster_name = ? and name = ? and content like ?",
                newVersion(),
                cluster,
                name,
                text + "%");
        if (!isFound) {
            connection.doubt();
        }
        return isFound;
    }

    private boolean updates(String rest, Object... parameters) throws IOException {
        int rows = execute(any -> "update " + table + " " + rest, PreparedStatement::executeUpdate, parameters);
        if (rows > 1) {
            throw wrongKey();
        }
        return rows == 1;
    }

    void delete(Collection<String> names) throws IOException {
        Object[] parameters = Stream.concat(Stream.of(cluster), names.stream()).toArray();
        execute(any -> deletion(names.size()), PreparedStatement::executeUpdate, parameters);
    }

    /** Deletes the row if that is possible at once, and returns the connection. */
    void deleteAndClose(String name) throws IOException {
        try {
            connection.closeAfter(deletion(1), cluster, name);
        } catch (SQLException e) {
            if (!SqlFailure.lacksTable(e)) {
                throw new IOException(SqlFailure.text(e), e);
            }
        }
    }

    void close() {
        connection.close();
    }

    private String deletion(int names) {
        return "delete from " + table + " where cluster_name = ? and name in ("
                + String.join(", ", Collections.nCopies(names, "?")) + ")";
    }

    /**
     * Checks that a row can exist only once, and that the cluster is not in another table of this name. Otherwise two instances
     * could each create a record.
     *
     * <p>It inserts a row twice, so the database may log one duplicate key. If a table of this name in another schema lists
     * instances of the cluster, the instance refuses to go on until the table is named with its schema.
     */
    void requireOnlyHome() throws IOException {
        String probe = "probe " + newVersion();
        try {
            if (!insert(probe, "") || insert(probe, "")) {
                throw wrongKey();
            }
            for (String schema : table.contains(".") ? List.<String>of() : schemas()) {
                List<String> names = namesIn(schema + "." + table);
                if (!names.contains(probe)
                        && names.stream().anyMatch(Endpoints::isOne)
                        && !hasOnPrimary(schema + "." + table, probe)) {
                    throw new IOException(
                            "the table " + schema + "." + table + " lists instances of the cluster \"" + cluster
                                    + "\", but this connection leads to another table " + table
                                    + ". Name the table with its schema,"
                                    + " by table(...) or whatnot.peers.table, or give this cluster another name");
                }
            }
        } finally {
            delete(List.of(probe));
        }
    }

    IOException wrongKey() {
        return new IOException(whyWrongKey());
    }

    private String whyWrongKey() {
        return "the table " + table
                + " lacks the primary key (cluster_name, name), or has another. If it is being restored, wait for that. Otherwise drop it while no instance runs, and create it by: "
                + creation();
    }

    /** See {@link Dialect#incarnation}; empty if the database does not tell. */
    String incarnation() throws IOException {
        return String.join("", texts(dialect -> "select " + dialect.incarnation(table)));
    }

    /** Whether the database has clients on several machines, as one behind a tunnel has. */
    boolean hasSeveralMachines() throws IOException {
        return (dialect().isPostgres() || dialect().isMySql())
                && texts(Dialect::clients).stream()
                                .map(address -> address.matches("localhost|::1|127\\..*") ? "" : address)
                                .distinct()
                                .count()
                        > 1;
    }

    /** In MySQL: when a row of the table was last changed, in seconds; the highest number if that is unknown. */
    long changedAt() throws IOException {
        try {
            return connection.execute(dialect -> dialect.timeOf("update_time", table), PeerTable::freshTime);
        } catch (SQLException unknown) {
            return Long.MAX_VALUE;
        }
    }

    /** MySQL keeps this figure for a day by default. MariaDB does not, and skips these comments. */
    private static long freshTime(PreparedStatement query) throws SQLException {
        try (Statement settings = query.getConnection().createStatement()) {
            settings.execute("set @whatnot = 1 /*!80003 , session information_schema_stats_expiry = 0 */");
            try (ResultSet found = query.executeQuery()) {
                long seconds = found.next() ? found.getLong(1) : 0;
                return seconds == 0 ? Long.MAX_VALUE : seconds;
            } finally {
                settings.execute("set @whatnot = null /*!80003 , session information_schema_stats_expiry = default */");
            }
        }
    }

    /** Those with a table of this name. */
    private List<String> schemas() throws IOException {
        return texts(
                        any -> "select table_schema from information_schema.tables where lower(table_name) = lower(?)",
                        table)
                .stream()
                .filter(SCHEMA.asMatchPredicate())
                .toList();
    }

    private List<String> namesIn(String other) throws IOException {
        return texts(any -> "select name from " + other + " where cluster_name = ?", cluster);
    }

    private boolean hasOnPrimary(String other, String name) throws IOException {
        return !texts(
                        dialect -> dialect.fromPrimary(
                                "select name from " + other + " where cluster_name = ? and name = ?"),
                        cluster,
                        name)
                .isEmpty();
    }

    /** Returns nothing if the database refuses the statement, as it does for the tables of other users. */
    private List<String> texts(Function<Dialect, String> sql, Object... parameters) throws IOException {
        try {
            return connection.execute(sql, PeerTable::firstColumn, parameters);
        } catch (SQLException e) {
            if (SqlFailure.isOfConnection(e) || SqlFailure.isTimeout(e)) {
                throw new IOException(explain(e, ""), e);
            }
            return List.of();
        }
    }

    private static List<String> firstColumn(PreparedStatement statement) throws SQLException {
        statement.setMaxRows(TEXTS_MAX);
        List<String> texts = new ArrayList<>();
        try (ResultSet found = statement.executeQuery()) {
            while (found.next()) {
                texts.add(String.valueOf(found.getString(1)));
            }
        }
        return texts;
    }

    long newVersion() {
        return context.random().nextLong(1, Long.MAX_VALUE);
    }

    /**
     * A missing table is created. That can fail because another instance does the same, so the statement decides. A proxy such as
     * ShardingSphere has errors of its own, so at first any unknown error may mean that the table is missing.
     */
    private <T> T execute(Function<Dialect, String> sql, KeptConnection.Use<T> use, Object... parameters)
            throws IOException {
        String whyNotCreated = "";
        for (int attempt = 1; ; attempt++) {
            try {
                T result = connection.execute(sql, use, parameters);
                exists();
                return result;
            } catch (SQLException e) {
                if (SqlFailure.lacksTable(e) && mayBeInRestore()) {
                    throw new IOException(
                            "the table " + table + " was dropped. Unless a restore brings it back within "
                                    + ReadableDuration.ofMillis(restoreMillis) + ", this instance creates it again",
                            e);
                }
                boolean mayLackTable = SqlFailure.lacksTable(e) || (!hasExisted() && SqlFailure.isUnknown(e));
                if (attempt == ATTEMPTS || !(mayLackTable || SqlFailure.hasLostRace(e))) {
                    throw new IOException(explain(e, whyNotCreated), e);
                }
                whyNotCreated = mayLackTable ? create() : "";
            }
        }
    }

    private synchronized boolean hasExisted() {
        return hasExisted;
    }

    private synchronized void exists() {
        hasExisted = true;
        missingSince = null;
    }

    private synchronized boolean mayBeInRestore() {
        if (missingSince == null) {
            missingSince = context.now();
        }
        return hasExisted && context.now() - missingSince < restoreMillis;
    }

    /** Returns why it has failed; empty if it has not. */
    private String create() throws IOException {
        try {
            connection.execute(any -> creation(), PreparedStatement::executeUpdate);
            return "";
        } catch (SQLException e) {
            return SqlFailure.text(e);
        }
    }

    private String explain(SQLException failure, String whyNotCreated) {
        String said = " (" + SqlFailure.text(failure) + "). ";
        if (!connection.dialect().isSupported() && !SqlFailure.isOfConnection(failure)) {
            return connection.dialect().whyUnsupported() + " (" + SqlFailure.text(failure) + ")";
        }
        if (SqlFailure.lacksKey(failure)) {
            return whyWrongKey();
        }
        if (failure instanceof OtherCaseException) {
            return "the table " + table + " has a cluster \"" + failure.getMessage()
                    + "\", which this database can't tell" + " from \"" + cluster
                    + "\". Use names that differ in more than their case";
        }
        if (SqlFailure.lacksTable(failure)) {
            return "the table " + table + " is missing, and can't be created (" + whyNotCreated
                    + "). Let a user with the" + " right to do so run: " + creation();
        }
        if (SqlFailure.isReadOnly(failure)) {
            return "the database is read-only" + said + "Connect to the primary, and not to a replica";
        }
        if (SqlFailure.isTimeout(failure)) {
            return "the database is too slow" + said
                    + "Check its load, that its synchronous standby runs, and that no transaction locks the table "
                    + table;
        }
        if (SqlFailure.isOfConnection(failure)) {
            return "the connection to the database has failed" + said
                    + "Check that it runs, and that this machine reaches it";
        }
        return "the database refuses a statement on the table " + table + said
                + "Check that the user may select, insert,"
                + " update and delete there, and that the table was made by: " + creation();
    }
}
