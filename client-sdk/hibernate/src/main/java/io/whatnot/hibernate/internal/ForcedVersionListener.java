package io.whatnot.hibernate.internal;

import java.util.Map;
import org.hibernate.LockMode;
import org.hibernate.boot.registry.StandardServiceInitiator;
import org.hibernate.engine.jdbc.mutation.internal.MutationExecutorServiceInitiator;
import org.hibernate.engine.jdbc.mutation.spi.MutationExecutorService;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.sql.model.MutationType;

/**
 * Notes the locks that raise a version, for which Hibernate fires no event of a write. Their statement tells the table. The row is known
 * from the load that takes the lock, or else from {@link CachedRole#lockItem}.
 */
final class ForcedVersionListener implements StandardServiceInitiator<MutationExecutorService>, PostLoadEventListener {
    private final CoherentRegionFactory factory;

    ForcedVersionListener(CoherentRegionFactory factory) {
        this.factory = factory;
    }

    @Override
    public Class<MutationExecutorService> getServiceInitiated() {
        return MutationExecutorService.class;
    }

    @Override
    public MutationExecutorService initiateService(Map<String, Object> settings, ServiceRegistryImplementor registry) {
        MutationExecutorService usual = MutationExecutorServiceInitiator.INSTANCE.initiateService(settings, registry);
        return (batch, statements, session) -> {
            if (statements.getMutationType() == MutationType.UPDATE
                    && statements.getMutationTarget() instanceof EntityPersister entity
                    && entity.isVersioned()
                    && session.getFactory().getCache().getRegionFactory() == factory) {
                SessionContext.of(session)
                        .writes(changes ->
                                factory.dependents().of(entity).always().forEach(changes::addGroup));
            }
            return usual.createExecutor(batch, statements, session);
        };
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        SharedSessionContractImplementor session =
                event.getPersister().isVersioned() ? WriteListener.sessionOf(event) : null;
        if (session == null) {
            return;
        }
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(event.getEntity());
        if (entry != null
                && (entry.getLockMode() == LockMode.OPTIMISTIC_FORCE_INCREMENT
                        || entry.getLockMode() == LockMode.PESSIMISTIC_FORCE_INCREMENT)) {
            SessionContext.of(session)
                    .writes(changes ->
                            factory.dependents().of(entry.getPersister()).addRow(changes, entry.getId()));
        }
    }
}
