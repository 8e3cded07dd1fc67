package io.whatnot.client.guard;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Token;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Protects a resource of an HTTP service from clients that have lost their lease. Clients send the token of their lease in the
 * header {@value #HEADER}. Safe for use by many threads.
 *
 * <p>The guard keeps the highest token in the memory of this process. If the resource outlives the process, or several processes
 * serve it, store the token with the resource: use {@link JdbcGuard}, and read the header with {@link #token}.
 */
public final class HttpGuard {
    /** The name of the header. */
    public static final String HEADER = "Whatnot-Token";

    private final ReentrantLock lock = new ReentrantLock();
    private long highest;

    /** Creates a guard for a resource that no client has changed yet. */
    public HttpGuard() {}

    /**
     * Reads the token from a header.
     *
     * @param header the value of the header; null if the request has none
     * @throws IllegalArgumentException if it is not a token: answer with status 400
     */
    public static Token token(@Nullable String header) {
        String problem;
        if (header == null) {
            problem = "the request has no header " + HEADER;
        } else {
            try {
                long value = Long.parseLong(header.strip());
                if (value > 0) {
                    return new Token(value);
                }
                problem = HEADER + " is " + value + ", but tokens are greater than 0";
            } catch (NumberFormatException e) {
                problem = HEADER + " is not a number";
            }
        }
        throw new IllegalArgumentException(problem + "; send lease.token() of the lease that protects the resource");
    }

    /**
     * Changes the resource, unless there was a request with a higher token before. Only one change runs at a time.
     *
     * @param header the value of the header; null if the request has none
     * @return the result of the change
     * @throws IllegalArgumentException if the header is not a token: answer with status 400
     * @throws WhatnotException STALE_TOKEN if there was a higher token: answer with status 409
     * @throws Exception the exceptions of the change
     */
    public <T extends @Nullable Object> T run(@Nullable String header, Callable<T> change) throws Exception {
        Token token = token(header);
        lock.lockInterruptibly();
        try {
            if (token.value() < highest) {
                throw new WhatnotException(
                        ErrorCode.STALE_TOKEN,
                        Outcome.NOT_APPLIED,
                        "there was a request with token " + highest + " before, but your token is " + token
                                + ": your lease is lost, and another client has held the lock since");
            }
            highest = token.value();
            return change.call();
        } finally {
            lock.unlock();
        }
    }
}
