package io.whatnot.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The lock that protects all state of one client. A change under the lock may have to send something or notify somebody. Such actions are
 * deferred until the lock is released. So nothing that may block or call back runs while the lock is held.
 *
 * <p>The actions of one change run in order, on its thread. The actions of two threads have no order: those of a later
 * change can run first.
 */
public final class ClientLock {
    private final ReentrantLock lock = new ReentrantLock();

    /** Actions that run after the lock is released. */
    public static final class DeferredActions {
        private final List<Runnable> actions = new ArrayList<>();

        public void add(Runnable action) {
            actions.add(action);
        }

        /** Runs all actions, even if one of them fails, and then throws the first failure. */
        private void run() {
            Throwable first = null;
            for (Runnable action : actions) {
                try {
                    action.run();
                } catch (RuntimeException | Error failure) {
                    if (first == null) {
                        first = failure;
                    } else if (first != failure) {
                        first.addSuppressed(failure);
                    }
                }
            }
            if (first instanceof Error error) {
                throw error;
            }
            if (first != null) {
                throw (RuntimeException) first;
            }
        }
    }

    public void run(Consumer<DeferredActions> change) {
        DeferredActions deferred = new DeferredActions();
        lock.lock();
        try {
            change.accept(deferred);
        } finally {
            lock.unlock();
            deferred.run();
        }
    }

    public <T extends @Nullable Object> T get(Function<DeferredActions, T> change) {
        DeferredActions deferred = new DeferredActions();
        lock.lock();
        try {
            return change.apply(deferred);
        } finally {
            lock.unlock();
            deferred.run();
        }
    }
}
