package io.whatnot.hibernate.internal;

import io.whatnot.cache.internal.Declarations;
import io.whatnot.cache.internal.WaitLimit;
import io.whatnot.client.Namespace;
import io.whatnot.hibernate.internal.admission.Admission;
import io.whatnot.hibernate.internal.cluster.ClusterLink;
import io.whatnot.hibernate.internal.invalidation.Dependents;
import io.whatnot.hibernate.internal.invalidation.Statements;
import io.whatnot.hibernate.internal.region.DomainRegion;
import io.whatnot.hibernate.internal.region.LocalRegion;
import io.whatnot.hibernate.internal.region.QueryRegion;
import io.whatnot.hibernate.internal.session.CacheServices;
import io.whatnot.hibernate.internal.session.PlainStatements;
import io.whatnot.hibernate.internal.session.SessionContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.cfg.spi.DomainDataRegionBuildingContext;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.spi.CacheTransactionSynchronization;
import org.hibernate.cache.spi.DomainDataRegion;
import org.hibernate.cache.spi.QueryResultsRegion;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.cache.spi.TimestampsRegion;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cfg.CacheSettings;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.transaction.spi.TransactionCoordinatorBuilder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The second-level cache of one session factory. */
@SuppressWarnings("serial") // Hibernate serializes a session factory by its name
public final class CoherentRegionFactory implements RegionFactory {
    static final Logger LOG = LoggerFactory.getLogger("io.whatnot.hibernate");

    private final List<LocalRegion> regions = new CopyOnWriteArrayList<>();

    private volatile @Nullable CacheOptions options;
    private volatile @Nullable CacheServices services;
    private volatile @Nullable ClusterLink cluster;
    private volatile @Nullable SessionFactoryImplementor owner;
    private final AtomicBoolean hasJoined = new AtomicBoolean();
    private final List<Runnable> stops = new CopyOnWriteArrayList<>();
    private String prefix = "";

    CoherentRegionFactory() {}

    @Override
    public void start(SessionFactoryOptions settings, Map<String, Object> values) {
        if (settings.getServiceRegistry()
                .requireService(TransactionCoordinatorBuilder.class)
                .isJta()) {
            throw new CacheException(
                    "Whatnot's second-level cache does not work under JTA, where a transaction can be older than its session, and can commit without it. Use RESOURCE_LOCAL transactions, or remove "
                            + CacheSettings.CACHE_REGION_FACTORY);
        }
        options = new CacheOptions(values);
        prefix = settings.getCacheRegionPrefix() == null ? "" : settings.getCacheRegionPrefix() + ".";
    }

    void serve(Metadata mapping, SessionFactoryImplementor factory) {
        if (owner != null && owner.isOpen()) {
            throw new CacheException(
                    "two session factories can't share Whatnot's second-level cache; build each with a service registry of its own");
        }
        owner = factory;
        Dependents dependents = new Dependents(mapping, factory); // first, because the admission changes the mapping
        Admission admission = new Admission(mapping, factory);
        Statements statements = new Statements(dependents);
        Host host = options().host;
        services = new CacheServices(
                admission,
                dependents,
                statements,
                new PlainStatements(statements, this::cluster),
                this::cluster,
                options().replicaLag,
                host::hasStarted,
                host::tenant);
    }

    /** The session factory is complete, and has updated the schema if it should. */
    void created() {
        warnOfUnknownRegions();
        stops.add(options().host.showStatementsTo(services().plain()));
        if (options().host.hasStarted()) {
            join();
        }
    }

    /**
     * Tells the other instances what this one caches, and empties their caches, because its start or an earlier one that has failed may
     * have migrated the database. Call it when the host has started; a second call does nothing.
     */
    public void join() {
        if (hasJoined.getAndSet(true)) {
            return;
        }
        ClusterLink link = cluster();
        Declarations declarations = new Declarations(
                options().namespace.get(),
                ClusterLink.PATH,
                services().dependents().declaration(options().host.application()),
                (caches, goesOn) -> link.coherence.writer.hideWhile(Dependents.groupsOf(caches), goesOn),
                LOG);
        stops.add(declarations::close);
        link.invalidateAtStart();
        declarations.await();
    }

    private void warnOfUnknownRegions() {
        Set<String> unknown = options().regions();
        List<String> known = regions.stream().map(LocalRegion::getName).sorted().toList();
        known.forEach(unknown::remove);
        if (!unknown.isEmpty()) {
            LOG.warn(
                    "The settings of the regions {} have no effect, unless queries name them. The mapping has the regions {}.",
                    unknown,
                    known);
        }
    }

    @Override
    public void stop() {
        stops.forEach(Runnable::run);
        stops.clear();
        hasJoined.set(false);
        regions.forEach(LocalRegion::destroy);
        cluster = null;
    }

    private CacheOptions options() {
        return Objects.requireNonNull(options, "the region factory has not started");
    }

    private CacheServices services() {
        return Objects.requireNonNull(services, "the session factory has not started");
    }

    /** The namespace may depend on the database's schema, and that on the session factory. So it is asked for late, and under no lock. */
    private ClusterLink cluster() {
        ClusterLink known = cluster;
        return known != null ? known : connect(options().namespace.get());
    }

    private synchronized ClusterLink connect(Namespace namespace) {
        if (cluster == null) {
            cluster = new ClusterLink(
                    namespace,
                    options().readerTimeout,
                    () -> options().waitLimit,
                    regions.stream()
                            .mapToLong(region -> options().sizeOf(region.getName()))
                            .sum());
        }
        return cluster;
    }

    /** Counts waiting callers together with other caches on the same pool of connections, unless the settings have a limit. */
    public void share(WaitLimit limit) {
        if (!options().hasOwnWaitLimit) {
            options().waitLimit = limit;
        }
    }

    /** A named region of queries exists only from its first use on. */
    public List<LocalRegion> regions() {
        return List.copyOf(regions);
    }

    @Override
    public CacheTransactionSynchronization createTransactionContext(SharedSessionContractImplementor session) {
        return new SessionContext(services(), session);
    }

    @Override
    public DomainDataRegion buildDomainDataRegion(
            DomainDataRegionConfig config, DomainDataRegionBuildingContext context) {
        return added(new DomainRegion(settingsOf(config.getRegionName()), config, context.getSessionFactory()));
    }

    @Override
    public QueryResultsRegion buildQueryResultsRegion(String name, SessionFactoryImplementor factory) {
        return added(new QueryRegion(settingsOf(name)));
    }

    @Override
    public TimestampsRegion buildTimestampsRegion(String name, SessionFactoryImplementor factory) {
        return new QueryRegion(settingsOf(name));
    }

    private LocalRegion.Settings settingsOf(String region) {
        return new LocalRegion.Settings(
                region,
                options().sizeOf(region),
                options().storeOf(region),
                options().hasOwnExpiry(region),
                this::services,
                this);
    }

    private <R extends LocalRegion> R added(R region) {
        regions.add(region);
        return region;
    }

    @Override
    public boolean isMinimalPutsEnabledByDefault() {
        return true;
    }

    @Override
    public AccessType getDefaultAccessType() {
        return AccessType.READ_WRITE;
    }

    @Override
    public String qualify(String region) {
        return region.startsWith(prefix) ? region : prefix + region;
    }

    @Override
    public long nextTimestamp() {
        return System.nanoTime();
    }
}
