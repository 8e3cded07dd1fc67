package io.whatnot.client.internal.peers;

import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.sql.SQLWarning;
import java.util.Objects;
import java.util.Set;

/** Tells what the errors of PostgreSQL, MySQL, MariaDB and H2 mean, by their SQLSTATE and their vendor's code. */
final class SqlFailure {
    private static final Set<String> NO_TABLE = Set.of("42P01", "42S02", "42S03", "42S04");

    /** MySQL's and MariaDB's, for a server and for a transaction, and H2's. */
    private static final Set<Integer> READ_ONLY = Set.of(1290, 1836, 1792, 90097);

    private static final int TEXT_MAX = 300;

    private SqlFailure() {}

    private static String state(SQLException failure) {
        return Objects.requireNonNullElse(failure.getSQLState(), "");
    }

    static boolean lacksTable(SQLException failure) {
        return NO_TABLE.contains(state(failure));
    }

    static boolean isDuplicate(SQLException failure) {
        return state(failure).equals("23505") || (state(failure).equals("23000") && failure.getErrorCode() == 1062);
    }

    /** Whether the statement was rolled back for another one, as strict isolation levels do. */
    static boolean hasLostRace(SQLException failure) {
        return state(failure).equals("40001") || state(failure).equals("40P01") || failure.getErrorCode() == 1020;
    }

    static boolean isReadOnly(SQLException failure) {
        return state(failure).equals("25006") || READ_ONLY.contains(failure.getErrorCode());
    }

    static boolean isOfConnection(SQLException failure) {
        return state(failure).startsWith("08")
                || state(failure).startsWith("57P")
                || failure instanceof SQLTransientConnectionException
                || failure instanceof SQLNonTransientConnectionException;
    }

    static boolean isTimeout(SQLException failure) {
        return failure instanceof SQLTimeoutException || state(failure).equals("57014");
    }

    /** PostgreSQL's answer to {@link Dialect#onlyWithKey}. */
    static boolean lacksKey(SQLException failure) {
        return state(failure).equals("42P10");
    }

    static boolean isUnknown(SQLException failure) {
        return !isOfConnection(failure) && !isOfStatement(failure) && !isReadOnly(failure);
    }

    /** Whether another connection would fare no better. */
    static boolean isOfStatement(SQLException failure) {
        return !isOfConnection(failure)
                && (lacksTable(failure) || lacksKey(failure) || hasLostRace(failure) || isTimeout(failure));
    }

    /** Whether somebody has cancelled PostgreSQL's wait for its synchronous standby. The warning has no code of its own. */
    static boolean isUnreplicated(SQLWarning warning) {
        return String.valueOf(warning.getMessage()).contains("synchron");
    }

    /** The first line of the message, and that of the root cause if it says more. */
    static String text(Throwable failure) {
        Throwable root = failure;
        for (int depth = 0; depth < 10 && root.getCause() != null; depth++) {
            root = root.getCause();
        }
        String own = firstLine(failure);
        return own.contains(firstLine(root)) ? own : own + ": " + firstLine(root);
    }

    private static String firstLine(Throwable failure) {
        String line = Objects.requireNonNullElse(failure.getMessage(), failure.toString())
                .lines()
                .findFirst()
                .orElse("")
                .replace("; SQL statement:", "");
        return line.length() <= TEXT_MAX ? line : line.substring(0, TEXT_MAX) + "...";
    }
}
