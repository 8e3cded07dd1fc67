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

/** Callers of a rate limiter who wait for permits, in the order in which they came, and whether a thread serves them. */
final class PermitQueue {
    private static final int CALLERS_MAX = 10_000;

    /**
     * A caller.
     *
     * @param permits how many it wants
     * @param waits whether it waits for permits if there are none
     * @param deadlineNanos until when
     * @param granted completes when that is known
     */
    record Caller(int permits, boolean waits, long deadlineNanos, CompletableFuture<Boolean> granted) {}

    private final ReentrantLock lock = new ReentrantLock();
    /** Those for whom the cluster is not being asked at the moment. Guarded. */
    private final Deque<Caller> callers = new ArrayDeque<>();
    /** Whether there is a thread that serves them. Guarded. */
    private boolean served;
    /** Whether the first of them waits for permits that there are not. Guarded. */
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

    /** Returns false if it is not there: the cluster is being asked for its permits, or that is over. */
    boolean remove(Caller caller) {
        lock.lock();
        try {
            return callers.remove(caller);
        } finally {
            lock.unlock();
        }
    }

    /** To be asked by the thread, which ends if nobody waits. */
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

    /** The cluster is going to be asked for the permits of these. */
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

    /** Those for whom there are permits. Nobody overtakes a caller who waits. */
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
     * These go on waiting, before all who have come since, unless their time is over.
     *
     * @param noPermits whether there are no permits for the first of them; then those who don't want to wait are refused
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
