package io.whatnot.client;

import java.util.concurrent.CompletableFuture;

/**
 * A number that all processes can add to, created by {@link Namespace#counter}. It is the value of an element, as decimal text, so you can
 * also put, watch and compare it. A missing element counts 0. Safe for use by many threads.
 *
 * <p>An addition is one request, however many clients add at once, and takes effect at most once. It needs feature level 16, and the rights
 * to read and write. Like a put, it replaces the element's ttl with that of its options, and fails with LOCKED under another owner's lock.
 * The methods throw {@link WhatnotException} with
 * INVALID_ARGUMENT if the element has another value than a number, or if the sum would not fit into a {@code long}.
 */
public interface ClusterCounter {
    /** The number, linearizably. */
    long get() throws InterruptedException;

    /** Like {@link #get}, without blocking. */
    CompletableFuture<Long> getAsync();

    /** Adds 1, and returns the sum. */
    default long incrementAndGet() throws InterruptedException {
        return addAndGet(1);
    }

    /** Adds a number, which may be negative, and returns the sum. */
    long addAndGet(long delta) throws InterruptedException;

    /** Like {@link #addAndGet}, without blocking. */
    CompletableFuture<Long> addAndGetAsync(long delta);
}
