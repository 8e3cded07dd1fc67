package io.whatnot.hibernate.internal.session;

import io.whatnot.hibernate.internal.admission.Getters.Getter;
import org.hibernate.CacheMode;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.internal.DefaultInitializeCollectionEventListener;
import org.hibernate.event.spi.InitializeCollectionEvent;

/**
 * Loads a collection with queued changes so that Hibernate does not try to store it. For one without rows, version 6.6 would make the
 * entry from the added elements, and fail on those that are not saved yet. Hibernate's own listener then finds nothing to do.
 */
public final class QueuedChangesListener extends DefaultInitializeCollectionEventListener {
    private static final Getter SESSION = Getter.of(InitializeCollectionEvent.class, "getSession");

    @Override
    public void onInitializeCollection(InitializeCollectionEvent event) {
        if (event.getCollection().hasQueuedOperations()
                && SESSION.get(event) instanceof SharedSessionContractImplementor session) {
            CacheMode usual = session.getCacheMode();
            session.setCacheMode(usual.isGetEnabled() ? CacheMode.GET : CacheMode.IGNORE);
            try {
                super.onInitializeCollection(event);
            } finally {
                session.setCacheMode(usual);
            }
        }
    }
}
