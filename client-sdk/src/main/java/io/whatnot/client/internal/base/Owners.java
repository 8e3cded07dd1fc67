package io.whatnot.client.internal.base;

import io.whatnot.core.model.Request;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The default owners of calls that do not name an owner. */
public final class Owners {
    /** Gives a request a new owner that no other request shares. */
    public static final String FRESH = "";

    /** The owner that the current thread acts for; null if the thread itself is the owner. */
    private static final ThreadLocal<@Nullable String> WORKS_FOR = new ThreadLocal<>();

    private static final AtomicLong TASKS = new AtomicLong();

    private Owners() {}

    /** An owner for a body that some thread will run under a lease. Random, because a body may use several clients. */
    public static String ofBody(ClientContext context) {
        return "body-" + Long.toHexString(context.lock().get(context.random()::nextLong));
    }

    /** Until the turn is closed, the thread acts for this owner, as if it had acquired the owner's leases. */
    public static Turn actFor(String owner) {
        Turn turn = new Turn(WORKS_FOR.get());
        WORKS_FOR.set(owner);
        return turn;
    }

    /**
     * Until the turn is closed, the thread acts for a new owner. A pooled thread does that for each request or task, so that it can't
     * enter a lease that an earlier one has handed to another thread.
     */
    public static Turn beginTask() {
        return actFor(threadItself() + "/" + TASKS.incrementAndGet());
    }

    /** The time in which a thread acts for an owner. */
    public record Turn(@Nullable String before) implements AutoCloseable {
        @Override
        public void close() {
            if (before == null) {
                WORKS_FOR.remove();
            } else {
                WORKS_FOR.set(before);
            }
        }
    }

    /** Validates an owner name and returns it. */
    public static String checked(String owner) {
        if (owner.length() > Request.OWNER_MAX) {
            throw new IllegalArgumentException(
                    "owner has " + owner.length() + " characters, but may have at most " + Request.OWNER_MAX);
        }
        if (owner.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("owner has a control character; remove it");
        }
        return owner;
    }

    /** Returns the owner that this thread acts for, by default the thread itself. */
    public static String ofThread() {
        String owner = WORKS_FOR.get();
        return owner == null ? threadItself() : owner;
    }

    /** A process never reuses thread ids. */
    private static String threadItself() {
        return "thread-" + Thread.currentThread().threadId();
    }
}
