package io.whatnot.cache.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.SocketException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class UnknownOutcomeTest {
    @SuppressWarnings("serial")
    private static final class Slow extends SQLTimeoutException {}

    @Test
    void lostConnectionsAndTimeOutsLeaveItUnknown() {
        assertThat(List.of(
                        new Slow(),
                        new TimeoutException(),
                        new SQLNonTransientConnectionException(),
                        new SQLException("lost", "08006"),
                        new SQLException("unknown", "40003"),
                        new IllegalStateException(new SocketException())))
                .allMatch(UnknownOutcome::isIn);
    }

    @Test
    void refusalsDoNot() {
        assertThat(List.of(
                        new SQLException("duplicate key", "23505"),
                        new SQLException("deadlock", "40001"),
                        new SQLTransientConnectionException("the pool is empty"),
                        new IllegalArgumentException()))
                .noneMatch(UnknownOutcome::isIn);
    }
}
