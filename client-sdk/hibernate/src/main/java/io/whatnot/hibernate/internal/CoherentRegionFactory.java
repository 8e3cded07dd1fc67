package io.whatnot.hibernate.internal;

import io.whatnot.cache.internal.WaitLimit;
import io.whatnot.client.Namespace;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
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

    /** When a stateless session that did not name itself has last written each group. */
    private final Map<Long, Long> anonymousWriteNanos = new ConcurrentHashMap<>();

    private volatile @Nullable CacheOptions options;
    private volatile @Nullable Dependents dependents;
    private volatile @Nullable ClusterLink cluster;
    private volatile @Nullable SessionFactoryImplementor owner;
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

    void serve(SessionFactoryImplementor factory) {
        if (owner != null && owner.isOpen()) {
            throw new CacheException(
                    "two session factories can't share Whatnot's second-level cache; build each with a service registry of its own");
        }
        owner = factory;
        dependents = null;
    }

    void warnOfUnknownRegions() {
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
        regions.forEach(LocalRegion::destroy);
        cluster = null;
    }

    CacheOptions options() {
        return Objects.requireNonNull(options, "the region factory has not started");
    }

    Dependents dependents() {
        Dependents known = dependents;
        if (known == null) {
            known = new Dependents(Objects.requireNonNull(owner, "the session factory has not started"));
            dependents = known;
        }
        return known;
    }

    /** The namespace may depend on the database's schema, and that on the session factory. So it is asked for late, and under no lock. */
    ClusterLink cluster() {
        ClusterLink known = cluster;
        return known != null ? known : connect(options().namespace.get());
    }

    private synchronized ClusterLink connect(Namespace namespace) {
        if (cluster == null) {
            cluster = new ClusterLink(
                    namespace,
                    options(),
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

    /** The regions of entities, collections and natural ids. */
    public List<LocalRegion> domainRegions() {
        return regions.stream().filter(DomainRegion.class::isInstance).toList();
    }

    /** It may have committed already, or belong to any stateless transaction that is open. */
    void anonymousWrite(Consumer<Changes> write) {
        Changes changes = new Changes();
        write.accept(changes);
        changes.wholeGroups().forEach(group -> anonymousWriteNanos.compute(group, (same, before) -> System.nanoTime()));
        cluster().hideForAWhile(changes);
    }

    void addAnonymousWritesSince(long nanos, Changes changes) {
        anonymousWriteNanos.forEach((group, writtenNanos) -> {
            if (writtenNanos - nanos >= 0) {
                changes.addGroup(group);
            }
        });
    }

    @Override
    public CacheTransactionSynchronization createTransactionContext(SharedSessionContractImplementor session) {
        return new SessionContext(this, cluster(), session);
    }

    @Override
    public DomainDataRegion buildDomainDataRegion(
            DomainDataRegionConfig config, DomainDataRegionBuildingContext context) {
        return added(new DomainRegion(this, config));
    }

    @Override
    public QueryResultsRegion buildQueryResultsRegion(String name, SessionFactoryImplementor factory) {
        return added(new QueryRegion(this, name));
    }

    @Override
    public TimestampsRegion buildTimestampsRegion(String name, SessionFactoryImplementor factory) {
        return new QueryRegion(this, name);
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
