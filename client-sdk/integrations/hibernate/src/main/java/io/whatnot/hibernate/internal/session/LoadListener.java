package io.whatnot.hibernate.internal.session;

import io.whatnot.hibernate.internal.admission.Getters.Getter;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;

/** Notes the id of an ordinary load, so that its hit need not look at the stack to learn who asks. */
public abstract class LoadListener implements LoadEventListener {
    private static final Getter SESSION = Getter.of(LoadEvent.class, "getSession");

    private final boolean isBefore;

    private LoadListener(boolean isBefore) {
        this.isBefore = isBefore;
    }

    /** Hibernate takes only one listener of each class. */
    public static void addTo(EventListenerRegistry events) {
        events.getEventListenerGroup(EventType.LOAD).prependListener(new LoadListener(true) {});
        events.getEventListenerGroup(EventType.LOAD).appendListener(new LoadListener(false) {});
    }

    @Override
    public void onLoad(LoadEvent event, LoadType type) {
        if (SESSION.get(event) instanceof SharedSessionContractImplementor session) {
            SessionContext.of(session).loadingId = isBefore ? event.getEntityId() : null;
        }
    }
}
