package io.whatnot.spring;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/** Decides the replicas' lag for Spring's caches and for Hibernate's, and logs an assumption once. */
@Role(BeanDefinition.ROLE_INFRASTRUCTURE) // post-processors use it
final class Replicas {
    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);
    private static final String PROPERTY = "whatnot.cache.replica-lag";
    private static final Duration ASSUMED = Duration.ofSeconds(5);
    private static final Duration LAG_MAX = Duration.ofHours(1);

    private final Environment environment;
    private final AtomicBoolean hasAssumed = new AtomicBoolean();

    Replicas(Environment environment) {
        this.environment = environment;
    }

    /**
     * Returns the lag of the property, or else an assumed one.
     *
     * @param needsOne whether a data source routes, and its caches have no setting of their own
     * @throws WrongPropertyException if the property is out of range
     */
    Optional<Duration> lagFor(boolean needsOne) {
        Duration lag = Binder.get(environment).bind(PROPERTY, Duration.class).orElse(null);
        if (lag != null && (lag.isNegative() || lag.compareTo(LAG_MAX) > 0)) {
            throw new WrongPropertyException(
                    PROPERTY + " is " + environment.getProperty(PROPERTY, lag.toString())
                            + ", but must be from 0s to 1h",
                    "Set it to the largest lag of your replicas, such as 5s, or to 0s if you read from none.");
        }
        String text = environment.getProperty(PROPERTY, "").strip();
        if (text.matches("0*[1-9][0-9]*")) { // Spring would take it for milliseconds
            throw new WrongPropertyException(
                    PROPERTY + " is " + text + ", but needs a unit", "Write " + text + "s or " + text + "ms.");
        }
        if (lag == null && !needsOne) {
            return Optional.empty();
        }
        if (lag == null && !hasAssumed.getAndSet(true)) {
            LOG.info(
                    "A data source routes its connections, so the caches assume replicas that lag by up to {} s. They store nothing that was written within that time before a load. Set {} to the largest lag of your replicas, or to 0s if you read from none.",
                    ASSUMED.toSeconds(),
                    PROPERTY);
        }
        return Optional.of(lag != null ? lag : ASSUMED);
    }
}
