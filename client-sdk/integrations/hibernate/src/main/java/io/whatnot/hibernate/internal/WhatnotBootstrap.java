package io.whatnot.hibernate.internal;

import io.whatnot.hibernate.internal.region.NoTimestamps;
import io.whatnot.hibernate.internal.session.HitListener;
import io.whatnot.hibernate.internal.session.LoadListener;
import io.whatnot.hibernate.internal.session.QueuedChangesListener;
import io.whatnot.hibernate.internal.session.ReadOnlyListener;
import io.whatnot.hibernate.internal.session.RowListener;
import io.whatnot.hibernate.internal.session.StatementListener;
import io.whatnot.hibernate.internal.stale.DetachedEntities;
import io.whatnot.hibernate.internal.stale.Verifier;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.SessionFactoryObserver;
import org.hibernate.Version;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.internal.NoCachingRegionFactory;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.cache.spi.TimestampsCacheFactory;
import org.hibernate.cfg.CacheSettings;
import org.hibernate.engine.config.spi.ConfigurationService;
import org.hibernate.engine.jdbc.mutation.spi.MutationExecutorService;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.service.Service;
import org.hibernate.service.spi.ServiceContributor;
import org.hibernate.service.spi.SessionFactoryServiceRegistry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs the cache if the settings ask for it. It is no registered strategy, because Hibernate chooses the only one of those unasked, and
 * none of two. So having this module on the class path turns no cache on.
 *
 * <p>It also installs the {@link Verifier}, if the cache or Spring's transactions can give it work.
 */
public final class WhatnotBootstrap implements ServiceContributor, Integrator {
    private static final Logger LOG = LoggerFactory.getLogger("io.whatnot.hibernate");

    /** Whether the settings mention this cache, but name no factory. Hibernate writes its own choice there later. */
    private static final String LACKS_FACTORY = CacheOptions.PREFIX + "lacks_factory";

    /** With other forms of entries, a hit can differ from a load. The last would add nothing but a load before each deletion. */
    private static final Map<String, Object> FIXED_SETTINGS = Map.of(
            CacheSettings.QUERY_CACHE_LAYOUT,
            "FULL",
            CacheSettings.USE_STRUCTURED_CACHE,
            "false",
            CacheSettings.USE_DIRECT_REFERENCE_CACHE_ENTRIES,
            "false",
            CacheSettings.AUTO_EVICT_COLLECTION_CACHE,
            "false");

    @Override
    public void contribute(StandardServiceRegistryBuilder registry) {
        if (isOurName(registry.getSettings().get(CacheSettings.CACHE_REGION_FACTORY))) {
            requireTested(Version.getVersionString());
            TimestampsCacheFactory timestamps = (cache, region) -> new NoTimestamps(region);
            CoherentRegionFactory regions = new CoherentRegionFactory();
            registry.applySetting(CacheSettings.CACHE_REGION_FACTORY, regions);
            registry.applySetting(CacheSettings.QUERY_CACHE_FACTORY, timestamps);
            registry.applySettings(FIXED_SETTINGS);
            registry.addInitiator(new StatementListener.Initiator(true));
            registry.addInitiator(RowListener.INITIATOR);
            return;
        }
        if (hasSpring() && isTested(Version.getVersionString())) {
            registry.addInitiator(new StatementListener.Initiator(false));
        } else if (hasSpring()) {
            LOG.warn(
                    "Whatnot verifies the entities from before a lease only with Hibernate 6.6 and 7, but this is {}. Load each entity under its lease, or give it a @Version.",
                    Version.getVersionString());
        }
        if (registry.getSettings().entrySet().stream().anyMatch(WhatnotBootstrap::mentionsTheCache)) {
            LOG.warn(
                    "The settings mention Whatnot's second-level cache, but it is not in use. It needs exactly {}=whatnot.",
                    CacheSettings.CACHE_REGION_FACTORY);
            registry.applySetting(
                    LACKS_FACTORY, registry.getSettings().get(CacheSettings.CACHE_REGION_FACTORY) == null);
        }
    }

    private static boolean hasSpring() {
        return WhatnotBootstrap.class.getResource("/org/springframework/orm/jpa/EntityManagerHolder.class") != null;
    }

    /** A jar without a manifest has no version. */
    private static boolean isTested(String version) {
        return !version.matches("[0-9]+\\..*") || version.matches("(6\\.6|7)\\..*");
    }

    /** The cache relies on Hibernate's internals to see writes. */
    static void requireTested(String version) {
        if (!isTested(version)) {
            throw new CacheException("Whatnot's second-level cache works with Hibernate 6.6 and 7, but this is "
                    + version + ", whose writes it might not see. Use one of these versions, or remove "
                    + CacheSettings.CACHE_REGION_FACTORY);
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
        EventListenerRegistry events = factory.getServiceRegistry().requireService(EventListenerRegistry.class);
        if (factory.getServiceRegistry().getService(JdbcServices.class) instanceof StatementListener) {
            if (hasSpring()) {
                DetachedEntities.addTo(events);
            }
            events.getEventListenerGroup(EventType.FLUSH_ENTITY).appendListener(new Verifier());
        }
        if (factory.getServiceRegistry().getService(RegionFactory.class) instanceof CoherentRegionFactory cache) {
            require(factory, JdbcServices.class, StatementListener.class);
            require(factory, MutationExecutorService.class, RowListener.class);
            cache.serve(metadata, factory);
            LoadListener.addTo(events);
            events.getEventListenerGroup(EventType.INIT_COLLECTION).prependListener(new QueuedChangesListener());
            events.getEventListenerGroup(EventType.POST_LOAD).prependListener(new ReadOnlyListener());
            events.getEventListenerGroup(EventType.POST_LOAD).prependListener(new HitListener());
            factory.addObserver(new SessionFactoryObserver() {
                private static final long serialVersionUID = 1;

                @Override
                public void sessionFactoryCreated(SessionFactory created) {
                    cache.created();
                }
            });
        } else {
            refuseOtherCache(factory);
        }
    }

    /** Hibernate takes the only other provider on the class path unasked. */
    private static void refuseOtherCache(SessionFactoryImplementor factory) {
        RegionFactory other = factory.getServiceRegistry().getService(RegionFactory.class);
        if (other != null
                && other.getClass() != NoCachingRegionFactory.class
                && Boolean.TRUE.equals(factory.getServiceRegistry()
                        .requireService(ConfigurationService.class)
                        .getSettings()
                        .get(LACKS_FACTORY))) {
            throw new CacheException("The settings mention Whatnot's second-level cache, but Hibernate has chosen "
                    + other.getClass().getName() + ", which may keep old values. Set exactly "
                    + CacheSettings.CACHE_REGION_FACTORY + "=whatnot, or name the other one there");
        }
    }

    private static void require(SessionFactoryImplementor factory, Class<? extends Service> role, Class<?> listener) {
        Service found = factory.getServiceRegistry().requireService(role);
        if (!listener.isInstance(found)) {
            throw new CacheException("Whatnot's second-level cache sees writes through Hibernate's service "
                    + role.getSimpleName() + ", but " + found.getClass().getName()
                    + " has replaced it. Remove that service, or " + CacheSettings.CACHE_REGION_FACTORY);
        }
    }

    @Override
    public void disintegrate(SessionFactoryImplementor factory, SessionFactoryServiceRegistry registry) {}
}
