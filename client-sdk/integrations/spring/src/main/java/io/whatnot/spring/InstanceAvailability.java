package io.whatnot.spring;

import io.whatnot.client.NamespaceManager;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Joins Spring Boot's probes: the application is ready and live only if its managers are too. Publishing an event would not
 * do, because Boot publishes "accepting traffic" itself, and the latest event wins.
 */
final class InstanceAvailability extends ApplicationAvailabilityBean {
    private final ObjectProvider<NamespaceManager> managers;

    InstanceAvailability(ObjectProvider<NamespaceManager> managers) {
        this.managers = managers;
    }

    @Override
    public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(Class<S> type) {
        AvailabilityChangeEvent<S> last = super.getLastChangeEvent(type);
        AvailabilityState state = last == null ? null : last.getState();
        if (ReadinessState.ACCEPTING_TRAFFIC.equals(state)) {
            return objection(manager -> manager.readiness().problem(), type.cast(ReadinessState.REFUSING_TRAFFIC))
                    .orElse(last);
        }
        if (LivenessState.CORRECT.equals(state)) {
            return objection(manager -> manager.liveness().problem(), type.cast(LivenessState.BROKEN))
                    .orElse(last);
        }
        return last;
    }

    /** The source of the event is the problem's text. */
    private <S extends AvailabilityState> Optional<AvailabilityChangeEvent<S>> objection(
            Function<NamespaceManager, Optional<String>> problem, S state) {
        return managers.stream()
                .flatMap(manager -> problem.apply(manager).stream())
                .findFirst()
                .map(why -> new AvailabilityChangeEvent<>(why, state));
    }
}
