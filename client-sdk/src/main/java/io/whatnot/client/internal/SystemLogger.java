package io.whatnot.client.internal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/**
 * Forwards one class's log messages to a JDK logger, prefixed with the class name. A failure of that logger does not
 * stop the client.
 */
final class SystemLogger extends LegacyAbstractLogger {
    private static final Logger LOG = LoggerFactory.getLogger(SystemLogger.class);
    private static final long serialVersionUID = 1;

    private final transient System.Logger target;

    SystemLogger(System.Logger target, Class<?> of) {
        this.target = target;
        this.name = of.getSimpleName();
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String pattern,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        String message = name + ": " + MessageFormatter.basicArrayFormat(pattern, arguments);
        try {
            target.log(levelOf(level), message, thrown);
        } catch (RuntimeException | Error e) {
            LOG.error("the logger of withLogger(...) failed for this message: {}", message, e);
        }
    }

    private boolean isLoggable(Level level) {
        try {
            return target.isLoggable(levelOf(level));
        } catch (RuntimeException | Error e) {
            LOG.error("the logger of withLogger(...) failed to return its level", e);
            return false;
        }
    }

    private static System.Logger.Level levelOf(Level level) {
        return switch (level) {
            case ERROR -> System.Logger.Level.ERROR;
            case WARN -> System.Logger.Level.WARNING;
            case INFO -> System.Logger.Level.INFO;
            case DEBUG -> System.Logger.Level.DEBUG;
            case TRACE -> System.Logger.Level.TRACE;
        };
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    public boolean isErrorEnabled() {
        return isLoggable(Level.ERROR);
    }

    @Override
    public boolean isWarnEnabled() {
        return isLoggable(Level.WARN);
    }

    @Override
    public boolean isInfoEnabled() {
        return isLoggable(Level.INFO);
    }

    @Override
    public boolean isDebugEnabled() {
        return isLoggable(Level.DEBUG);
    }

    @Override
    public boolean isTraceEnabled() {
        return isLoggable(Level.TRACE);
    }
}
