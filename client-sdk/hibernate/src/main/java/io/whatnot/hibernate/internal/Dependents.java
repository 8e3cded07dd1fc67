package io.whatnot.hibernate.internal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.metamodel.mapping.SelectableConsumer;
import org.hibernate.metamodel.mapping.internal.EntityCollectionPart;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CompositeType;
import org.hibernate.type.EntityType;
import org.hibernate.type.ManyToOneType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** What else a write outdates, by the tables of the mapping. Hibernate itself reports neither the inverse side nor a second mapping. */
final class Dependents {
    /**
     * What depends on the rows of an entity. All numbers are groups of {@link Hashes}.
     *
     * @param always its tables if queries are cached, and other roles on them
     * @param inverses those in which a new row changes only one owner
     * @param ofUpdate the roles that find, sort or hide it by its columns
     * @param ofDeletion the same, and all collections that can contain it
     * @param owned its collections and their dependents
     */
    record OfEntity(
            EntityPersister persister,
            long role,
            Set<Long> always,
            List<Inverse> inverses,
            Set<Long> ofUpdate,
            Set<Long> ofDeletion,
            Set<Long> owned) {
        void addRow(Changes changes, Object id) {
            if (isCached(persister)) {
                changes.add(role, persister.getIdentifierType().disassemble(id, persister.getFactory()));
            }
        }
    }

    /** A cached collection whose elements name their owner's id in the property with this index. */
    record Inverse(EntityPersister owner, long role, int property) {}

    /** @param others the roles that map its table too */
    record OfCollection(long role, Set<Long> others) {}

    private final boolean cachesQueries;
    private final List<EntityPersister> entities = new ArrayList<>();
    private final List<CollectionPersister> collections = new ArrayList<>();
    private final Map<String, OfEntity> byEntity = new ConcurrentHashMap<>();
    private final Map<String, OfCollection> byCollection = new ConcurrentHashMap<>();
    private final Map<String, Set<Long>> byRole = new ConcurrentHashMap<>();
    private final Cache<Long, Set<Long>> byTable =
            Caffeine.newBuilder().maximumSize(10_000).build();

    Dependents(SessionFactoryImplementor factory) {
        this.cachesQueries = factory.getSessionFactoryOptions().isQueryCacheEnabled();
        factory.getMappingMetamodel().forEachEntityDescriptor(entities::add);
        factory.getMappingMetamodel().forEachCollectionDescriptor(collections::add);
    }

    OfEntity of(EntityPersister entity) {
        return byEntity.computeIfAbsent(entity.getEntityName(), name -> find(entity));
    }

    private OfEntity find(EntityPersister entity) {
        Set<Long> own = hashesOf(entity.getPropertySpaces());
        OfEntity found = new OfEntity(
                entity,
                Hashes.role(entity.getRootEntityName()),
                forQueries(own),
                new ArrayList<>(),
                new HashSet<>(),
                new HashSet<>(),
                new HashSet<>());
        cachedEntitiesOn(own)
                .filter(other -> !isSameRoot(other, entity))
                .forEach(other -> found.always.add(Hashes.role(other.getRootEntityName())));
        entities.stream()
                .filter(Dependents::isCached)
                .forEach(other -> addReferrer(found, other, other.getPropertyTypes()));
        for (CollectionPersister collection : collections) {
            if (isSameRoot(collection.getOwnerEntityPersister(), entity)) {
                found.owned.addAll(wholeOf(collection));
            }
            if (collection.hasCache()) {
                addCollection(found, entity, own, collection);
            }
        }
        return found;
    }

    private static void addCollection(
            OfEntity found, EntityPersister entity, Set<Long> ownTables, CollectionPersister collection) {
        long role = Hashes.role(collection.getRole());
        PluralAttributeMapping mapping = collection.getAttributeMapping();
        if (!(mapping.getElementDescriptor() instanceof EntityCollectionPart element)
                || !isSameRoot(element.getAssociatedEntityMappingType().getEntityPersister(), entity)) {
            if (isOn(collection, ownTables)) {
                found.always.add(role);
            }
        } else if (collection.isInverse() && (collection.isOneToMany() || isOn(collection, ownTables))) {
            int property = Arrays.asList(entity.getPropertyNames()).indexOf(collection.getMappedByProperty());
            if (property >= 0
                    && entity.getPropertyTypes()[property] instanceof EntityType owner
                    && owner.isReferenceToPrimaryKey()
                    && entity.getPropertyInsertability()[property]) {
                found.inverses.add(new Inverse(collection.getOwnerEntityPersister(), role, property));
                // Not even a version proves who the old owner was, since bulk statements need not raise it.
                found.ofUpdate.add(role);
                found.ofDeletion.add(role);
            } else {
                found.always.add(role);
            }
        } else if (collection.isOneToMany() && mapsKeyOf(entity, mapping)) {
            found.always.add(role);
        } else {
            found.ofDeletion.add(role);
            if (collection.hasOrdering()
                    || collection.hasManyToManyOrdering()
                    || collection.hasIndex()
                    || mapping.hasWhereRestrictions()
                    || entity.hasWhereRestrictions()) {
                found.ofUpdate.add(role);
            }
        }
    }

    /** Whether the element has an attribute on a column by which the collection finds or orders it. */
    private static boolean mapsKeyOf(EntityPersister element, PluralAttributeMapping collection) {
        Set<String> columns = new HashSet<>();
        SelectableConsumer add =
                (index, column) -> columns.add(column.getSelectionExpression().toLowerCase(Locale.ROOT));
        element.getIdentifierMapping().forEachSelectable(add);
        element.forEachAttributeMapping(attribute -> {
            if (!attribute.isPluralAttributeMapping()
                    && !attribute.getAttributeName().endsWith("Backref")) {
                attribute.forEachSelectable(add);
            }
        });
        return Stream.of(collection.getKeyDescriptor().getKeyPart(), collection.getIndexDescriptor())
                .anyMatch(part -> part != null
                        && columns.contains(
                                part.getSelectable(0).getSelectionExpression().toLowerCase(Locale.ROOT)));
    }

    /** A cached reference is null or not as its target was hidden or missing at the load. */
    private static void addReferrer(OfEntity found, EntityPersister referrer, Type[] properties) {
        EntityPersister target = found.persister;
        for (Type property : properties) {
            if (property instanceof CompositeType embedded) {
                addReferrer(found, referrer, embedded.getSubtypes());
            } else if (property instanceof ManyToOneType reference
                    && isSameRoot(reference.getAssociatedEntityPersister(target.getFactory()), target)) {
                if (reference.isNullable() || target.hasWhereRestrictions()) { // the first stands for @NotFound
                    found.always.add(Hashes.role(referrer.getRootEntityName()));
                } else if (target.getSoftDeleteMapping() != null) {
                    found.ofDeletion.add(Hashes.role(referrer.getRootEntityName()));
                }
            }
        }
    }

    OfCollection of(CollectionPersister collection) {
        return byCollection.computeIfAbsent(collection.getRole(), name -> {
            Set<Long> own = collection.isInverse() && !collection.hasIndex()
                    ? Set.of()
                    : hashesOf(collection.getCollectionSpaces());
            Set<Long> others = new HashSet<>();
            cachedEntitiesOn(own)
                    .filter(entity -> !collection.isOneToMany() || mapsKeyOf(entity, collection.getAttributeMapping()))
                    .forEach(entity -> others.add(Hashes.role(entity.getRootEntityName())));
            // A one-to-many can take an element from another owner.
            collections.stream()
                    .filter(other -> other.hasCache()
                            && isOn(other, own)
                            && (!other.equals(collection) || collection.isOneToMany()))
                    .forEach(other -> others.add(Hashes.role(other.getRole())));
            return new OfCollection(Hashes.role(name), others);
        });
    }

    /** For a statement that may change any instance of a root entity or a collection. */
    Set<Long> ofRole(String role) {
        return byRole.computeIfAbsent(role, same -> {
            Set<Long> groups = new HashSet<>(Set.of(Hashes.role(role)));
            entities.stream()
                    .filter(entity -> entity.getRootEntityName().equals(role))
                    .forEach(entity -> groups.addAll(wholeOf(entity)));
            return groups;
        });
    }

    /** For a statement that may change any row of these tables, or of all if it names none. */
    Set<Long> ofTables(@Nullable Set<String> tables) {
        if (tables == null || tables.isEmpty()) {
            return Set.of(Hashes.EVERYTHING);
        }
        return tables.stream()
                .flatMap(table -> byTable.get(Hashes.table(table), this::ofTable).stream())
                .collect(Collectors.toSet());
    }

    private Set<Long> ofTable(long table) {
        Set<Long> groups = forQueries(Set.of(table));
        entities.stream()
                .filter(entity -> hashesOf(entity.getPropertySpaces()).contains(table))
                .forEach(entity -> groups.addAll(wholeOf(entity)));
        collections.stream()
                .filter(collection -> isOn(collection, Set.of(table)))
                .forEach(collection -> groups.addAll(wholeOf(collection)));
        return groups;
    }

    private Set<Long> wholeOf(EntityPersister persister) {
        OfEntity entity = of(persister);
        Set<Long> groups = new HashSet<>(isCached(persister) ? Set.of(entity.role) : Set.of());
        Stream.of(entity.always, entity.ofDeletion, entity.owned).forEach(groups::addAll);
        return groups;
    }

    private Set<Long> wholeOf(CollectionPersister collection) {
        Set<Long> groups = forQueries(hashesOf(collection.getCollectionSpaces()));
        groups.addAll(of(collection).others);
        if (collection.hasCache()) {
            groups.add(of(collection).role);
        }
        return groups;
    }

    private Set<Long> forQueries(Set<Long> written) {
        Set<Long> groups = new HashSet<>();
        if (cachesQueries) {
            groups.addAll(written);
            groups.add(Hashes.ANY_TABLE);
        }
        return groups;
    }

    private Stream<EntityPersister> cachedEntitiesOn(Set<Long> written) {
        return entities.stream()
                .filter(entity ->
                        isCached(entity) && !Collections.disjoint(written, hashesOf(entity.getPropertySpaces())));
    }

    private static boolean isOn(CollectionPersister collection, Set<Long> written) {
        return !Collections.disjoint(written, hashesOf(collection.getCollectionSpaces()));
    }

    private static Set<Long> hashesOf(String[] names) {
        return Stream.of(names).map(Hashes::table).collect(Collectors.toSet());
    }

    private static boolean isCached(EntityPersister entity) {
        return entity.canWriteToCache() || entity.hasNaturalIdCache();
    }

    private static boolean isSameRoot(EntityPersister one, EntityPersister other) {
        return one.getRootEntityName().equals(other.getRootEntityName());
    }
}
