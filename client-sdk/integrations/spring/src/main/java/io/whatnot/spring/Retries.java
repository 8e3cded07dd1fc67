package io.whatnot.spring;

import io.whatnot.client.ClientClosedException;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a step beyond the request time-out and the end of a session, where the SDK stops. */
final class Retries {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseLockProvider.class);
    private static final long PAUSE_MILLIS = 200;

    private Retries() {}

    /**
     * Repeats the step until it returns true.
     *
     * @throws WhatnotException if a repetition can't help
     */
    static void until(BooleanSupplier step) throws InterruptedException {
        while (!attempt(step)) {
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    /** Like {@link #until}, on a thread that ends with the step, or when the client closes. Logs a final failure. */
    static void inBackground(String what, BooleanSupplier step) {
        Thread thread = new Thread(
                () -> {
                    try {
                        until(step);
                    } catch (InterruptedException | WhatnotException e) {
                        LOG.warn("could not {}: {}", what, e.getMessage());
                    }
                },
                "whatnot-shedlock");
        thread.setDaemon(true);
        thread.start();
    }

    private static boolean attempt(BooleanSupplier step) {
        try {
            return step.getAsBoolean();
        } catch (WhatnotException e) {
            if (isPassing(e)) {
                return false;
            }
            throw e;
        }
    }

    private static boolean isPassing(WhatnotException e) {
        return switch (e.code()) {
            case LOCKED, TIMEOUT, SESSION_EXPIRED, RECOVERING, RATE_LIMITED -> true;
            case UNAVAILABLE -> !(e instanceof ClientClosedException);
            default -> e.outcome() == Outcome.UNKNOWN;
        };
    }
}
