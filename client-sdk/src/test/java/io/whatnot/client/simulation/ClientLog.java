package io.whatnot.client.simulation;

import io.whatnot.client.internal.base.ClientOptions;
import io.whatnot.client.internal.base.IdleLimits;
import io.whatnot.core.model.Tracing;
import io.whatnot.core.testing.simulation.SimulatedCluster;
import io.whatnot.core.testing.simulation.Simulation;
import io.whatnot.core.testing.simulation.Violations;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/**
 * The log of a simulated client. An error is a violation: the SDK logs what its own effects and the checking listeners
 * throw, and then goes on. Other lines become part of the story of a failure.
 */
final class ClientLog extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;

    private final transient Simulation simulation;
    private final transient Violations violations;

    private ClientLog(Simulation simulation, Violations violations, String client) {
        this.simulation = simulation;
        this.violations = violations;
        this.name = client;
    }

    /** Returns the options of a client that writes to such a log, and expects the simulated cluster's name. */
    static ClientOptions options(
            World world, String client, List<String> endpoints, long ttlMillis, long requestMillis, boolean follows) {
        return options(world.simulation, world.violations, client, endpoints, ttlMillis, requestMillis, follows);
    }

    static ClientOptions options(
            Simulation simulation,
            Violations violations,
            String client,
            List<String> endpoints,
            long ttlMillis,
            long requestMillis,
            boolean follows) {
        ClientLog log = new ClientLog(simulation, violations, client);
        return new ClientOptions(
                endpoints,
                client,
                SimulatedCluster.NAME,
                ttlMillis,
                requestMillis,
                0.01,
                follows,
                recovered -> {},
                reason -> {},
                of -> log,
                Tracing.NONE,
                IdleLimits.DEFAULT);
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String pattern,
            Object @Nullable [] arguments,
            @Nullable Throwable failure) {
        if (level == Level.ERROR) {
            String cause = failure == null ? "" : ": " + describe(failure);
            violations.add("a client logs no error", line(pattern, arguments) + cause);
        } else {
            simulation.say(() -> line(pattern, arguments));
        }
    }

    private String line(String pattern, Object @Nullable [] arguments) {
        return name + " logs: " + MessageFormatter.basicArrayFormat(pattern, arguments);
    }

    /** Returns a failure with its stack trace. */
    static String describe(Throwable failure) {
        return Arrays.stream(failure.getStackTrace())
                .map(frame -> "\n        at " + frame)
                .collect(Collectors.joining("", String.valueOf(failure), ""));
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    public boolean isTraceEnabled() {
        return false;
    }

    @Override
    public boolean isDebugEnabled() {
        return true;
    }

    @Override
    public boolean isInfoEnabled() {
        return true;
    }

    @Override
    public boolean isWarnEnabled() {
        return true;
    }

    @Override
    public boolean isErrorEnabled() {
        return true;
    }
}
