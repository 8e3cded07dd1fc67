package io.whatnot.hibernate.internal.session;

import io.whatnot.hibernate.internal.admission.Getters;
import java.util.List;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PersistContext;
import org.hibernate.event.spi.PersistEvent;
import org.hibernate.event.spi.PersistEventListener;

/**
 * Turns hits off during {@code persist} . Hibernate would take a new object with a cached id for a detached one, and throw
 * another exception than the database's.
 */
public abstract class PersistListener implements PersistEventListener {
    private final int step;

    private PersistListener(int step) {
        this.step = step;
    }

    /** Hibernate takes only one listener of each class. */
    public static void addTo(EventListenerRegistry events) {
        for (EventType<PersistEventListener> type : List.of(EventType.PERSIST, EventType.PERSIST_ONFLUSH)) {
            events.getEventListenerGroup(type).prependListener(new PersistListener(1) {});
            events.getEventListenerGroup(type).appendListener(new PersistListener(-1) {});
        }
    }

    @Override
    public void onPersist(PersistEvent event) {
        if (Getters.ifPresent(event, "getSession") instanceof SharedSessionContractImplementor session) {
            SessionContext.of(session).runningPersists += step;
        }
    }

    @Override
    public void onPersist(PersistEvent event, PersistContext cascade) {
        onPersist(event);
    }
}
