package io.whatnot.hibernate.internal;

import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.SessionFactoryObserver;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.cache.spi.TimestampsCacheFactory;
import org.hibernate.cfg.CacheSettings;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.service.spi.ServiceContributor;
import org.hibernate.service.spi.SessionFactoryServiceRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Installs the cache if the settings ask for it. It is no registered strategy, because Hibernate chooses the only one of those unasked, and
 * none of two. So having this module on the class path changes nothing.
 */
public final class WhatnotBootstrap implements ServiceContributor, Integrator {
    @Override
    public void contribute(StandardServiceRegistryBuilder registry) {
        if (isOurName(registry.getSettings().get(CacheSettings.CACHE_REGION_FACTORY))) {
            TimestampsCacheFactory timestamps = (cache, region) -> new TableTimestamps(region);
            CoherentRegionFactory regions = new CoherentRegionFactory();
            registry.applySetting(CacheSettings.CACHE_REGION_FACTORY, regions);
            registry.applySetting(CacheSettings.QUERY_CACHE_FACTORY, timestamps);
            registry.addInitiator(new StatementListener());
            registry.addInitiator(new ForcedVersionListener(regions));
        } else if (registry.getSettings().entrySet().stream().anyMatch(WhatnotBootstrap::mentionsTheCache)) {
            CoherentRegionFactory.LOG.warn(
                    "The settings mention Whatnot's second-level cache, but it is not in use. It needs exactly {}=whatnot.",
                    CacheSettings.CACHE_REGION_FACTORY);
        }
    }

    private static boolean mentionsTheCache(Map.Entry<?, ?> setting) {
        String name = String.valueOf(setting.getKey());
        return name.startsWith(CacheOptions.PREFIX)
                || (name.startsWith("hibernate.cache.region.") && isOurName(setting.getValue()));
    }

    private static boolean isOurName(@Nullable Object value) {
        return value instanceof String name && name.strip().equalsIgnoreCase("whatnot");
    }

    @Override
    public void integrate(Metadata metadata, BootstrapContext context, SessionFactoryImplementor factory) {
        if (factory.getServiceRegistry().getService(RegionFactory.class) instanceof CoherentRegionFactory cache) {
            cache.serve(factory);
            EventListenerRegistry events = factory.getServiceRegistry().requireService(EventListenerRegistry.class);
            new WriteListener(cache).appendTo(events);
            events.getEventListenerGroup(EventType.POST_LOAD).appendListener(new ForcedVersionListener(cache));
            CachedCollection.listenTo(events);
            factory.addObserver(new SessionFactoryObserver() {
                private static final long serialVersionUID = 1;

                @Override
                public void sessionFactoryCreated(SessionFactory created) {
                    cache.warnOfUnknownRegions();
                }
            });
        }
    }

    @Override
    public void disintegrate(SessionFactoryImplementor factory, SessionFactoryServiceRegistry registry) {}
}
