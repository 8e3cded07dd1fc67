package io.whatnot.hibernate.internal.session;

import io.whatnot.hibernate.internal.admission.Getters.Getter;
import io.whatnot.hibernate.internal.stale.OldState;
import io.whatnot.hibernate.internal.stale.OldState.Cause;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;

/** Marks the entities that come from the cache as old, because a write that no statement shows may have outdated them. */
public final class HitListener implements PostLoadEventListener {
    private static final Getter SESSION = Getter.of(PostLoadEvent.class, "getSession");

    @Override
    public void onPostLoad(PostLoadEvent event) {
        if (!(SESSION.get(event) instanceof SharedSessionContractImplementor session)) {
            return;
        }
        SessionContext context = SessionContext.of(session);
        boolean isQueryHit = context.query != null && context.query.isHit();
        EntityEntry entry = isQueryHit || !context.hits.isEmpty()
                ? session.getPersistenceContextInternal().getEntry(event.getEntity())
                : null;
        if (entry != null && context.hits.remove(entry.getEntityKey())) {
            OldState.mark(entry, Cause.CACHE);
        } else if (entry != null && isQueryHit) {
            OldState.mark(entry, Cause.QUERY_CACHE);
        }
    }
}
