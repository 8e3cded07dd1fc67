package io.whatnot.hibernate.internal.invalidation;

import io.whatnot.hibernate.internal.admission.SqlText;
import io.whatnot.hibernate.internal.cluster.Hashes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.MappingMetamodel;
import org.hibernate.metamodel.mapping.ForeignKeyDescriptor;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.metamodel.mapping.internal.EntityCollectionPart;
import org.hibernate.metamodel.mapping.internal.ManyToManyCollectionPart;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.persister.entity.UnionSubclassEntityPersister;
import org.hibernate.type.CompositeType;
import org.hibernate.type.ManyToOneType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Finds in the mapping which cached roles read each table. Hibernate itself knows of neither an inverse side nor a second mapping. */
final class TableReaders {

    private final List<EntityPersister> entities = new ArrayList<>();
    private final List<CollectionPersister> collections = new ArrayList<>();

    /** By the tables' hashes. */
    private final Map<Long, List<TableReader>> readers = new HashMap<>();

    /** By their {@linkplain Dependents#keyOf keys}, the hashes of those that are mapped, or that a formula may read. */
    private final Map<String, Long> tables = new HashMap<>();

    private final Map<Long, String> keys = new HashMap<>();
    private final Set<String> mapped = new HashSet<>();

    /** @param cached the names of root entities, and the roles of collections */
    TableReaders(MappingMetamodel mapping, Set<String> cached) {

        mapping.forEachEntityDescriptor(entities::add);
        mapping.forEachCollectionDescriptor(collections::add);
        entities.forEach(entity -> know(entity.getPropertySpaces()));
        collections.forEach(collection -> know(collection.getCollectionSpaces()));
        entities.stream()
                .filter(entity -> cached.contains(entity.getEntityName()))
                .forEach(this::addEntity);
        collections.stream()
                .filter(collection -> cached.contains(collection.getRole()))
                .forEach(this::addCollection);
    }

    private void know(String[] names) {
        for (String name : names) {
            know(name);
            mapped.add(Dependents.keyOf(name));
        }
    }

    private long know(String name) {
        long table = Hashes.table(name);
        tables.put(Dependents.keyOf(name), table);
        keys.put(table, Dependents.keyOf(name));
        return table;
    }

    List<TableReader> of(long table) {
        return readers.getOrDefault(table, List.of());
    }

    Set<String> knownTables() {
        return tables.keySet();
    }

    Set<String> mappedTables() {
        return mapped;
    }

    long hashOf(String key) {
        Long known = tables.get(key);
        return known != null ? known : Hashes.table(key);
    }

    /** Saves each write the work of {@link Dependents#keyOf}. */
    String keyOf(long table, String name) {
        String known = keys.get(table);
        return known != null ? known : Dependents.keyOf(name);
    }

    Set<String> tablesReadBy(long role) {
        return keys.keySet().stream()
                .filter(table -> of(table).stream().anyMatch(reader -> reader.role() == role))
                .map(keys::get)
                .collect(Collectors.toSet());
    }

    private void add(long table, TableReader reader) {
        List<TableReader> all = readers.computeIfAbsent(table, same -> new ArrayList<>());
        if (!all.contains(reader)) {
            all.add(reader);
        }
    }

    // ---- entities

    private void addEntity(EntityPersister root) {
        long role = Hashes.role(root.getEntityName());
        Map<Long, KeyColumns> ids = idsOf(root);
        Set<CollectionPersister> ignored = collections.stream()
                .filter(collection -> collection.isOneToMany()
                        && hierarchyOf(root)
                                .noneMatch(entity -> readsColumnsOf(entity, collection.getAttributeMapping())))
                .collect(Collectors.toCollection(HashSet::new));
        for (long table : tablesOf(root)) {
            KeyColumns id = ids.get(table);
            add(table, id == null ? new TableReader.Whole(role, false) : new TableReader.OfEntity(role, id, ignored));
        }
        hierarchyOf(root).forEach(entity -> addReferences(role, entity.getPropertyTypes(), root.getFactory()));
        addSubqueries(role, root);
    }

    /** Any word of a formula with a subquery may be a table. */
    private void addSubqueries(long role, EntityPersister member) {
        hierarchyOf(member)
                .flatMap(entity -> columnsOf(entity).stream())
                .filter(SelectableMapping::isFormula)
                .map(formula -> SqlText.of(formula.getSelectionExpression()).names())
                .filter(words -> words.contains("select"))
                .flatMap(Set::stream)
                .forEach(word -> add(know(word), new TableReader.Whole(role, false)));
    }

    private Stream<EntityPersister> hierarchyOf(EntityPersister member) {
        return entities.stream().filter(entity -> entity.getRootEntityName().equals(member.getRootEntityName()));
    }

    /** With those of all classes that have the same root. */
    Set<Long> tablesOf(EntityPersister member) {
        return hierarchyOf(member)
                .flatMap(entity -> Stream.of(entity.getPropertySpaces()))
                .map(Hashes::table)
                .collect(Collectors.toSet());
    }

    private Map<Long, KeyColumns> idsOf(EntityPersister member) {
        Map<Long, KeyColumns> ids = new HashMap<>();
        hierarchyOf(member)
                .forEach(entity -> entity.visitConstraintOrderedTables((table, columns) -> {
                    List<String> names = new ArrayList<>();
                    columns.get().accept((index, column) -> names.add(column.getSelectionExpression()));
                    ids.put(Hashes.table(table), new KeyColumns(names, entity));
                }));
        return ids;
    }

    private static List<SelectableMapping> columnsOf(EntityPersister entity) {
        List<SelectableMapping> own = new ArrayList<>();
        entity.getIdentifierMapping().forEachSelectable((index, column) -> own.add(column));
        entity.forEachAttributeMapping(attribute -> {
            if (!attribute.isPluralAttributeMapping()
                    && !attribute.getAttributeName().endsWith("Backref")) {
                attribute.forEachSelectable((index, column) -> own.add(column));
            }
        });
        return own;
    }

    /** Whether the entity may depend on a column by which a one-to-many finds or orders its elements. */
    private static boolean readsColumnsOf(EntityPersister entity, PluralAttributeMapping collection) {
        List<String> written = namesOf(collection.getKeyDescriptor().getKeyPart());
        if (collection.getIndexDescriptor() != null) {
            written.addAll(namesOf(collection.getIndexDescriptor()));
        }
        return entity.hasWhereRestrictions()
                || columnsOf(entity).stream()
                        .anyMatch(column -> column.isFormula()
                                || written.contains(Hashes.plainName(column.getSelectionExpression())));
    }

    private static List<String> namesOf(ModelPart part) {
        List<String> names = new ArrayList<>();
        part.forEachSelectable((index, column) -> names.add(Hashes.plainName(column.getSelectionExpression())));
        return names;
    }

    /** A cached reference is null or not as its target was hidden or missing at the load. */
    private void addReferences(long role, Type[] properties, SessionFactoryImplementor factory) {
        for (Type property : properties) {
            if (property instanceof CompositeType embedded) {
                addReferences(role, embedded.getSubtypes(), factory);
            } else if (property instanceof ManyToOneType reference) {
                EntityPersister target = reference.getAssociatedEntityPersister(factory);
                boolean isRestricted =
                        reference.isNullable() || target.hasWhereRestrictions(); // the first stands for @NotFound
                if (isRestricted || target.getSoftDeleteMapping() != null) {
                    tablesOf(target).forEach(table -> add(table, new TableReader.Whole(role, !isRestricted)));
                }
            }
        }
    }

    // ---- collections

    private void addCollection(CollectionPersister collection) {
        long role = Hashes.role(collection.getRole());
        PluralAttributeMapping mapping = collection.getAttributeMapping();
        ForeignKeyDescriptor key = mapping.getKeyDescriptor();
        long keyTable = Hashes.table(key.getKeyTable());
        KeyColumns owner = new KeyColumns(namesOf(key.getKeyPart()), collection.getOwnerEntityPersister());
        EntityPersister element = elementOf(collection);
        boolean isRestricted = mapping.hasWhereRestrictions() || (element != null && element.hasWhereRestrictions());
        boolean isSorted = collection.hasOrdering() || collection.hasManyToManyOrdering() || collection.hasIndex();
        Set<Long> all = Stream.of(collection.getCollectionSpaces())
                .map(Hashes::table)
                .collect(Collectors.toCollection(HashSet::new));
        Map<Long, KeyColumns> elementIds = element == null ? new HashMap<>() : idsOf(element);
        if (element != null) {
            all.addAll(tablesOf(element));
            if (isSorted) {
                addSubqueries(role, element);
            }
        }
        if (mapping.getElementDescriptor() instanceof ManyToManyCollectionPart link && element != null) {
            elementIds.put(
                    keyTable,
                    new KeyColumns(namesOf(link.getForeignKeyDescriptor().getKeyPart()), element));
        }
        boolean isInAllTables = collection.isOneToMany() && element instanceof UnionSubclassEntityPersister;
        boolean isKnown = key.getTargetPart().isEntityIdentifierMapping() && (isInAllTables || all.contains(keyTable));
        boolean hasOptionalOwner =
                element != null && collection.isOneToMany() && (!collection.isInverse() || omitsNulls(element, owner));
        for (long table : all) {
            add(
                    table,
                    !isKnown
                            ? new TableReader.Whole(role, false)
                            : new TableReader.OfCollection(
                                    role,
                                    isInAllTables || table == keyTable ? owner : null,
                                    elementIds.get(table),
                                    isRestricted,
                                    !isRestricted && !isSorted && (collection.isOneToMany() || table != keyTable),
                                    hasOptionalOwner));
        }
    }

    private static boolean omitsNulls(EntityPersister element, KeyColumns owner) {
        List<String> inserted = new ArrayList<>();
        element.forEachAttributeMapping(attribute -> {
            if (!attribute.isPluralAttributeMapping()) {
                attribute.forEachInsertable(
                        (index, column) -> inserted.add(Hashes.plainName(column.getSelectionExpression())));
            }
        });
        return inserted.containsAll(owner.names());
    }

    /** Null if they are values. */
    static @Nullable EntityPersister elementOf(CollectionPersister collection) {
        return collection.getAttributeMapping().getElementDescriptor() instanceof EntityCollectionPart element
                ? element.getAssociatedEntityMappingType().getEntityPersister()
                : null;
    }
}
