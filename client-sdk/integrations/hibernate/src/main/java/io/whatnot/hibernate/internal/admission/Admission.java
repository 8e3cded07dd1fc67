package io.whatnot.hibernate.internal.admission;

import io.whatnot.cache.internal.CacheCounts;
import io.whatnot.hibernate.internal.admission.Getters.Getter;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.LockOptions;
import org.hibernate.StatelessSession;
import org.hibernate.binder.internal.TenantIdBinder;
import org.hibernate.boot.Metadata;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.jdbc.connections.spi.ConnectionProvider;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityHolder;
import org.hibernate.engine.spi.EntityUniqueKey;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.generator.internal.TenantIdGeneration;
import org.hibernate.loader.ast.spi.MultiIdEntityLoader;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.RootClass;
import org.hibernate.metamodel.mapping.AttributeMappingsList;
import org.hibernate.metamodel.mapping.CollectionPart;
import org.hibernate.metamodel.mapping.internal.EmbeddedCollectionPart;
import org.hibernate.metamodel.mapping.internal.EntityCollectionPart;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.query.spi.QueryOptions;
import org.hibernate.type.CompositeType;
import org.hibernate.type.OneToOneType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what one session factory's cache stores and serves, by the mapping, the session, the origin of the load and the connection. Each
 * method returns the reason against it, or null. The log has each mapping that is left out, and the first case of each other reason.
 */
public final class Admission {
    private static final Logger LOG = LoggerFactory.getLogger("io.whatnot.hibernate");
    private static final Getter POINT_IN_TIME = Getter.of(LoadQueryInfluencers.class, "getTemporalIdentifier");
    private static final int CALLERS_MAX = 12;
    private static final StackWalker CALLERS =
            StackWalker.getInstance(Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE), CALLERS_MAX + 2);

    /**
     * What a transaction has read from.
     *
     * @param sinceNanos its data is no older
     * @param committed must run if the commit returns
     */
    public record Snapshot(@Nullable Refusal refusal, long sinceNanos, Runnable committed) {
        static Snapshot refused(Refusal why) {
            return new Snapshot(why, 0, () -> {});
        }
    }

    private final ConnectionRules connections;
    private final boolean definesFilterOnKeys;
    private final Map<String, Refusal> byRole = new HashMap<>();
    private final Set<String> withOneToOne = new HashSet<>();
    private final Set<String> withEagerParts = new HashSet<>();
    private final Set<String> withTenant = new HashSet<>();
    private final Set<String> withRestrictedTarget = new HashSet<>();
    private final Map<String, Set<String>> filtersOfTargets = new HashMap<>();
    private final Set<Refusal> logged = ConcurrentHashMap.newKeySet();

    /** Call it before Hibernate builds its persisters, because it turns their caching off where Hibernate itself would fail. */
    public Admission(Metadata mapping, SessionFactoryImplementor factory) {
        this.connections = new ConnectionRules(factory.getServiceRegistry().getService(ConnectionProvider.class));
        this.definesFilterOnKeys = mapping.getFilterDefinitions().values().stream()
                .anyMatch(filter ->
                        filter.isAppliedToLoadByKey() && !filter.getFilterName().equals(TenantIdBinder.FILTER_NAME));
        if (!factory.getSessionFactoryOptions().isSecondLevelCacheEnabled()) {
            return;
        }
        MappingRules rules = new MappingRules(mapping, factory);
        for (org.hibernate.mapping.Collection collection : mapping.getCollectionBindings()) {
            if (collection.getCacheConcurrencyStrategy() != null) {
                leaveOut(
                        collection.getRole(), rules.of(collection), () -> collection.setCacheConcurrencyStrategy(null));
            }
        }
        for (PersistentClass entity : mapping.getEntityBindings()) {
            if (entity instanceof RootClass root && isCached(root)) {
                if (MappingRules.valuesOf(root)
                        .anyMatch(value -> value instanceof org.hibernate.mapping.OneToOne
                                || (value instanceof org.hibernate.mapping.ManyToOne reference
                                        && reference.isLogicalOneToOne()))) {
                    withOneToOne.add(root.getEntityName());
                }
                if (MappingRules.valuesOf(root).anyMatch(MappingRules::isEager)) {
                    withEagerParts.add(root.getEntityName());
                }
                if (rules.hasRestrictedTarget(root)) {
                    withRestrictedTarget.add(root.getEntityName());
                }
                filtersOfTargets.put(root.getEntityName(), rules.filtersOfTargets(root));
                if (MappingRules.hasTenant(root)) {
                    withTenant.add(root.getEntityName());
                }
                leaveOut(
                        root.getEntityName(),
                        rules.of(root),
                        () -> root.getSubclassClosure().forEach(each -> each.setCached(false)));
            }
        }
    }

    private static boolean isCached(RootClass root) {
        return root.getNaturalIdCacheRegionName() != null
                || root.getSubclassClosure().stream().anyMatch(PersistentClass::isCached);
    }

    private void leaveOut(String role, Stream<MappingRules.Finding> findings, Runnable turnOff) {
        findings.max(Comparator.comparing(MappingRules.Finding::breaksHibernate))
                .ifPresent(found -> {
                    byRole.put(role, found.refusal());
                    LOG.warn(
                            "{} is not cached, because {}. The cause is {}.",
                            role,
                            found.refusal().text(),
                            found.place());
                    if (found.breaksHibernate()) {
                        turnOff.run();
                    }
                });
    }

    /** Takes an answer of the other methods, and logs its reason once. */
    public boolean admits(String subject, @Nullable Refusal refusal) {
        if (refusal != null && !byRole.containsKey(subject) && !logged.contains(refusal) && logged.add(refusal)) {
            LOG.info(
                    "A load of {} is not cached, because {}. Further loads with this reason are not logged.",
                    subject,
                    refusal.text());
        }
        return refusal == null;
    }

    /** The same for a load, which the region counts if it is refused. */
    public boolean admits(String subject, @Nullable Refusal refusal, CacheCounts region) {
        if (refusal != null) {
            region.unstored.count(refusal);
        }
        return admits(subject, refusal);
    }

    // ---- hits and loads alike

    /** Also for its natural id. */
    public @Nullable Refusal ofEntity(SharedSessionContractImplementor session, EntityPersister entity) {
        Refusal general = ofRole(session, entity.getRootEntityName());
        LoadQueryInfluencers active = session.getLoadQueryInfluencers();
        if (general != null) {
            return general;
        } else if (session instanceof StatelessSession && withOneToOne.contains(entity.getRootEntityName())) {
            return Refusal.STATELESS;
        }
        return hasFilterOnKeys(active) && mayBeFiltered(entity, active) ? Refusal.FILTER : null;
    }

    /** Hibernate 6 overlooks the filters of eager parts, and joins these without them. After a hit, it would apply them. */
    private boolean mayBeFiltered(EntityPersister entity, LoadQueryInfluencers active) {
        return withEagerParts.contains(entity.getRootEntityName()) || entity.isAffectedByEnabledFilters(active, true);
    }

    /** The tenant is part of each key. */
    private static boolean hasFilterOnKeys(LoadQueryInfluencers active) {
        if (active.hasEnabledFilters()) {
            for (String filter : active.getEnabledFilterNames()) {
                if (!filter.equals(TenantIdBinder.FILTER_NAME)
                        && active.getEnabledFilter(filter).isAppliedToLoadByKey()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Hibernate sees only to the collection's own filters. But a hit loads the elements by their keys. */
    public @Nullable Refusal ofCollection(SharedSessionContractImplementor session, CollectionPersister collection) {
        Refusal general = ofRole(session, collection.getRole());
        LoadQueryInfluencers active = session.getLoadQueryInfluencers();
        if (general != null || !hasFilterOnKeys(active)) {
            return general;
        }
        CollectionPart element = collection.getAttributeMapping().getElementDescriptor();
        boolean isFiltered = element instanceof EntityCollectionPart entity
                ? mayBeFiltered(entity.getAssociatedEntityMappingType().getEntityPersister(), active)
                : element instanceof EmbeddedCollectionPart;
        return isFiltered ? Refusal.FILTER : null;
    }

    private @Nullable Refusal ofRole(SharedSessionContractImplementor session, String role) {
        Refusal mapped = byRole.get(role);
        if (mapped != null) {
            return mapped;
        }
        LoadQueryInfluencers active = session.getLoadQueryInfluencers();
        if (definesFilterOnKeys && active.hasEnabledCascadingFetchProfile()) {
            return Refusal.FILTERED_MERGE;
        }
        return active.hasEnabledFetchProfiles()
                        || active.getEffectiveEntityGraph().getGraph() != null
                ? Refusal.FETCH_PLAN
                : ofSession(session);
    }

    public @Nullable Refusal ofQuery(SharedSessionContractImplementor session, SqlText sql, QueryOptions options) {
        LockOptions locks = options.getLockOptions();
        if (sql.writes() || sql.locks() || (locks != null && locks.findGreatestLockMode() != LockMode.NONE)) {
            return Refusal.WRITING_QUERY;
        }
        return sql.isChanging() ? Refusal.CHANGING_QUERY : ofSession(session);
    }

    private static @Nullable Refusal ofSession(SharedSessionContractImplementor session) {
        if (ConnectionRules.isPassed(session)) {
            return Refusal.PASSED_CONNECTION;
        }
        return POINT_IN_TIME.get(session.getLoadQueryInfluencers()) == null ? null : Refusal.HISTORY;
    }

    // ---- hits

    /** The rows of entities that a session has removed are still there, but a hit would treat them otherwise than a load does. */
    public boolean isRemoving(SharedSessionContractImplementor session) {
        return session instanceof SessionImplementor stateful
                && stateful.getActionQueue().numberOfDeletions() > 0;
    }

    /**
     * Whether Hibernate can use this entry. It would spoil an entity of another class than it has asked for, or one whose row it is reading.
     * And a load with joins can overtake the rows of a running native query, which may have other values.
     *
     * @param asked the class that the session wants
     */
    public boolean fits(
            boolean isInNativeQuery,
            SharedSessionContractImplementor session,
            EntityPersister asked,
            Object id,
            CacheEntry entry) {
        if (!asked.isSubclassEntityName(entry.getSubclass())
                || (isInNativeQuery && withEagerParts.contains(asked.getRootEntityName()))) {
            return false;
        }
        if (withOneToOne.contains(asked.getRootEntityName())) {
            EntityPersister own = session.getFactory().getMappingMetamodel().getEntityDescriptor(entry.getSubclass());
            if (remembersInverse(session, own.getPropertyTypes(), own.getIdentifierType(), id)) {
                return false;
            }
        }
        PersistenceContext entities = session.getPersistenceContextInternal();
        EntityHolder holder =
                entities.isLoadFinished() ? null : entities.getEntityHolder(session.generateEntityKey(id, asked));
        return holder == null || holder.getEntityInitializer() == null;
    }

    /**
     * A hit takes the other side of a one-to-one from the session, if that has ever seen a row with this foreign key. The row may have
     * changed since, and a load would ask the database.
     */
    private static boolean remembersInverse(
            SharedSessionContractImplementor session, Type[] properties, Type idType, Object id) {
        for (Type property : properties) {
            if (property instanceof CompositeType parts && remembersInverse(session, parts.getSubtypes(), idType, id)) {
                return true;
            }
            if (property instanceof OneToOneType other && other.getRHSUniqueKeyPropertyName() != null) {
                EntityUniqueKey foreignKey = new EntityUniqueKey(
                        other.getAssociatedEntityName(),
                        other.getRHSUniqueKeyPropertyName(),
                        id,
                        idType,
                        session.getFactory());
                if (session.getPersistenceContextInternal().getEntity(foreignKey) != null) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Two callers go wrong with a hit, and only the stack tells them from others. A load of several ids would overwrite the session's
     * changes, or return duplicates. And the test whether an entity is new would make {@code persist} throw another exception.
     */
    public boolean callerCanUseHits() {
        return CALLERS.walk(frames -> frames.limit(CALLERS_MAX)
                .noneMatch(frame -> MultiIdEntityLoader.class.isAssignableFrom(frame.getDeclaringClass())
                        || frame.getMethodName().equals("isTransient")));
    }

    // ---- loads

    public @Nullable Refusal ofEntityFrom(
            Origin origin, SharedSessionContractImplementor session, EntityPersister entity, Object id) {
        if (origin == Origin.QUERY && mayHideTargets(session, entity.getRootEntityName())) {
            return Refusal.HIDDEN_TARGET;
        }
        return switch (origin) {
            case LOADER, QUERY ->
                withTenant.contains(entity.getRootEntityName())
                                && !isOfTenant(
                                        session,
                                        session.getPersistenceContextInternal()
                                                .getEntity(session.generateEntityKey(id, entity)))
                        ? Refusal.OTHER_TENANT
                        : null;
            case QUERY_WITH_GRAPH -> Refusal.FETCH_PLAN;
            case NATIVE_QUERY -> Refusal.NATIVE_QUERY;
            case UNSEEN -> Refusal.STREAM;
        };
    }

    private boolean mayHideTargets(SharedSessionContractImplementor session, String root) {
        return withRestrictedTarget.contains(root)
                || !Collections.disjoint(
                        filtersOfTargets.getOrDefault(root, Set.of()),
                        session.getLoadQueryInfluencers().getEnabledFilterNames());
    }

    /** Hibernate filters neither collections nor joins by the tenant. */
    private static boolean isOfTenant(SharedSessionContractImplementor session, @Nullable Object loaded) {
        if (loaded == null || !Hibernate.isInitialized(loaded)) {
            return false;
        }
        Object entity = Hibernate.unproxy(loaded);
        AttributeMappingsList attributes =
                session.getEntityPersister(null, entity).getAttributeMappings();
        for (int i = 0; i < attributes.size(); i++) {
            if (attributes.get(i).getGenerator() instanceof TenantIdGeneration) {
                return Objects.equals(attributes.get(i).getValue(entity), session.getTenantIdentifierValue());
            }
        }
        return false;
    }

    /** Hibernate offers a collection while it reads its rows, or after a loader has found none. */
    public @Nullable Refusal ofCollectionFrom(
            Origin origin,
            SharedSessionContractImplementor session,
            CollectionPersister persister,
            CollectionKey key,
            PersistentCollection<?> loaded) {
        if (loaded.isDirty()) {
            return Refusal.CHANGED_COLLECTION;
        } else if (loaded.empty() && session.getLoadQueryInfluencers().effectiveSubselectFetchEnabled(persister)) {
            return Refusal.EMPTY_SUBSELECT;
        }
        boolean hasRows = !loaded.empty()
                || session.getPersistenceContextInternal().getLoadContexts().findLoadingCollectionEntry(key) != null;
        if (hasRows && origin != Origin.LOADER) {
            return Refusal.PART_OF_COLLECTION;
        }
        if (persister.getAttributeMapping().getElementDescriptor() instanceof EntityCollectionPart element
                && withTenant.contains(element.getAssociatedEntityMappingType()
                        .getEntityPersister()
                        .getRootEntityName())) {
            for (Iterator<?> entries = loaded.entries(persister); entries.hasNext(); ) {
                if (!isOfTenant(session, loaded.getElement(entries.next()))) {
                    return Refusal.OTHER_TENANT;
                }
            }
        }
        return null;
    }

    /** Judges a load that is stored at once. A connection is fresh if the session has got it for this load. */
    public @Nullable Refusal withoutTransaction(SharedSessionContractImplementor session, boolean isFresh) {
        return connections.withoutTransaction(session, isFresh);
    }

    /** Judges the loads of a transaction, whose session began or last committed at this time. */
    public Snapshot beforeCommit(SharedSessionContractImplementor session, long sessionNanos) {
        return connections.beforeCommit(session, sessionNanos);
    }
}
