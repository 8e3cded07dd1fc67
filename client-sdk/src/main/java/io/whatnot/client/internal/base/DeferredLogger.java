package io.whatnot.client.internal.base;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/**
 * Writes the messages that arise under the client lock on a callback thread. An appender can block, on its output or
 * behind the application's threads, and heartbeats must not wait for that.
 */
final class DeferredLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;

    private final transient Logger target;
    private final transient ClientLock lock;
    private final transient Executor callbacks;

    DeferredLogger(Logger target, ClientLock lock, Executor callbacks) {
        this.target = target;
        this.lock = lock;
        this.callbacks = callbacks;
        this.name = target.getName();
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String pattern,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        String message = MessageFormatter.basicArrayFormat(pattern, arguments); // the arguments may need the lock
        Runnable write = () -> target.atLevel(level).setCause(thrown).log(message);
        if (lock.isHeld()) {
            lock.later(() -> callbacks.execute(write));
        } else {
            write.run();
        }
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    public boolean isErrorEnabled() {
        return target.isErrorEnabled();
    }

    @Override
    public boolean isWarnEnabled() {
        return target.isWarnEnabled();
    }

    @Override
    public boolean isInfoEnabled() {
        return target.isInfoEnabled();
    }

    @Override
    public boolean isDebugEnabled() {
        return target.isDebugEnabled();
    }

    @Override
    public boolean isTraceEnabled() {
        return target.isTraceEnabled();
    }
}
