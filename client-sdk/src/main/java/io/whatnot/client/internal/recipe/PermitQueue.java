package io.whatnot.client.internal.recipe;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/** The FIFO queue of callers that wait for a rate limiter's permits. Also tracks whether a thread serves the queue. */
final class PermitQueue {
    private static final int CALLERS_MAX = 10_000;

    /**
     * A caller.
     *
     * @param permits how many it wants
     * @param waits whether it waits for permits if there are none
     * @param deadlineNanos when it stops waiting
     * @param granted completes with whether the permits were granted
     */
    record Caller(int permits, boolean waits, long deadlineNanos, CompletableFuture<Boolean> granted) {}

    private final ReentrantLock lock = new ReentrantLock();
    /** The queued callers, excluding those whose permits are being requested from the cluster. Guarded by the lock. */
    private final Deque<Caller> callers = new ArrayDeque<>();
    /** Whether a thread serves the queue. Guarded by the lock. */
    private boolean served;
    /** Whether there are too few permits for the first caller. Guarded by the lock. */
    private boolean exhausted;

    /** Returns whether a thread has to be started. */
    boolean add(Caller caller) {
        lock.lock();
        try {
            if (exhausted && !caller.waits) {
                caller.granted.complete(false);
                return false;
            }
            if (callers.size() >= CALLERS_MAX) {
                caller.granted.completeExceptionally(new WhatnotException(
                        ErrorCode.RESOURCE_EXHAUSTED,
                        Outcome.NOT_APPLIED,
                        CALLERS_MAX
                                + " callers of this client already wait for permits of this rate limiter; wait with a"
                                + " time-out, or send fewer requests"));
                return false;
            }
            callers.add(caller);
            boolean first = !served;
            served = true;
            return first;
        } finally {
            lock.unlock();
        }
    }

    /** Returns false if the caller is not queued: its request to the cluster is in flight or has finished. */
    boolean remove(Caller caller) {
        lock.lock();
        try {
            return callers.remove(caller);
        } finally {
            lock.unlock();
        }
    }

    /** Called by the serving thread. Returns false if the queue is empty; the thread must then end. */
    boolean isServed() {
        lock.lock();
        try {
            served = !callers.isEmpty();
            exhausted &= served;
            return served;
        } finally {
            lock.unlock();
        }
    }

    /** Removes and returns all callers, so that their permits can be requested from the cluster. */
    List<Caller> takeAll() {
        lock.lock();
        try {
            List<Caller> all = new ArrayList<>(callers);
            callers.clear();
            return all;
        } finally {
            lock.unlock();
        }
    }

    /** Selects the callers that the free permits cover. No caller overtakes a waiting caller. */
    static List<Caller> next(List<Caller> asking, long free) {
        List<Caller> next = new ArrayList<>();
        long left = free;
        for (Caller caller : asking) {
            if (caller.permits <= left) {
                next.add(caller);
                left -= caller.permits;
            } else if (caller.waits) {
                break;
            }
        }
        return next;
    }

    /**
     * Returns callers to the front of the queue, unless they have timed out.
     *
     * @param noPermits whether the first caller lacks permits; if so, callers that do not wait are refused
     * @return whether any of them waits
     */
    boolean putBack(List<Caller> asked, boolean noPermits, long nowNanos) {
        List<Caller> refused = new ArrayList<>();
        boolean waits;
        lock.lock();
        try {
            for (int i = asked.size() - 1; i >= 0; i--) {
                Caller caller = asked.get(i);
                boolean over = caller.granted.isDone() || caller.deadlineNanos - nowNanos <= 0;
                if (over || (noPermits && !caller.waits)) {
                    refused.add(caller);
                } else {
                    callers.addFirst(caller);
                }
            }
            waits = asked.size() > refused.size();
            exhausted = noPermits && waits;
            if (exhausted) {
                callers.stream().filter(caller -> !caller.waits).forEach(refused::add);
                callers.removeIf(caller -> !caller.waits);
            }
        } finally {
            lock.unlock();
        }
        refused.forEach(caller -> caller.granted.complete(false));
        return waits;
    }
}
