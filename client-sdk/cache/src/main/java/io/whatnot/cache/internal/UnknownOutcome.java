package io.whatnot.cache.internal;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells whether a change that has failed may still be committed. A database goes on with a statement whose client has given up. */
public final class UnknownOutcome {
    /** Ends a cycle of causes. */
    private static final int DEPTH_MAX = 32;

    /** SQL's class "connection exception", and its state "statement completion unknown". */
    private static final String STATES = "08.*|40003";

    private UnknownOutcome() {}

    /** Whether the failure or one of its causes is a lost connection, a time-out or an interrupt. */
    public static boolean isIn(@Nullable Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(DEPTH_MAX)
                .anyMatch(UnknownOutcome::is);
    }

    private static boolean is(Throwable cause) {
        if (cause instanceof WhatnotException own) {
            return own.outcome() == Outcome.UNKNOWN;
        }
        return cause instanceof IOException
                || cause instanceof InterruptedException
                || cause instanceof CancellationException
                || cause instanceof SQLRecoverableException
                || cause instanceof SQLNonTransientConnectionException
                || (cause instanceof SQLException sql
                        && String.valueOf(sql.getSQLState()).matches(STATES))
                || isTimeOut(cause.getClass());
    }

    /** Each driver has classes of its own. */
    private static boolean isTimeOut(@Nullable Class<?> type) {
        return type != null && (type.getSimpleName().contains("Timeout") || isTimeOut(type.getSuperclass()));
    }
}
