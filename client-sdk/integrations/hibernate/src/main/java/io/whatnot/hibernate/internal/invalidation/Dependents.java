package io.whatnot.hibernate.internal.invalidation;

import io.whatnot.hibernate.internal.cluster.Changes;
import io.whatnot.hibernate.internal.cluster.Hashes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.hibernate.annotations.OnDeleteAction;
import org.hibernate.boot.Metadata;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.mapping.ForeignKey;
import org.hibernate.mapping.Table;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** Turns writes into the {@link Changes} that outdate all cached values which they can concern. For any thread. */
public final class Dependents {
    private final SessionFactoryImplementor factory;

    /** All that the mapping asks to cache. Processes of another release may store what this one refuses. */
    private final Set<String> cached = new HashSet<>();

    /** For each table, those whose rows the database deletes or changes with it. */
    private final Map<Long, Set<Long>> cascades = new HashMap<>();

    private volatile @Nullable TableReaders readers;

    public Dependents(Metadata mapping, SessionFactoryImplementor factory) {
        this.factory = factory;
        if (factory.getSessionFactoryOptions().isSecondLevelCacheEnabled()) {
            mapping.getEntityBindings().stream()
                    .filter(entity -> entity.isCached() || entity.getNaturalIdCacheRegionName() != null)
                    .forEach(entity -> cached.add(entity.getRootClass().getEntityName()));
            mapping.getCollectionBindings().stream()
                    .filter(collection -> collection.getCacheConcurrencyStrategy() != null)
                    .forEach(collection -> cached.add(collection.getRole()));
        }
        for (Table table : mapping.collectTableMappings()) {
            for (ForeignKey key : table.getForeignKeys().values()) {
                if (cascades(key) && key.getReferencedTable() != null) {
                    cascades.computeIfAbsent(
                                    Hashes.table(key.getReferencedTable().getName()), same -> new HashSet<>())
                            .add(Hashes.table(table.getName()));
                }
            }
        }
    }

    private static boolean cascades(ForeignKey key) {
        String definition = String.valueOf(key.getKeyDefinition()).toLowerCase(Locale.ROOT);
        return (key.getOnDeleteAction() != null
                        && key.getOnDeleteAction() != OnDeleteAction.NO_ACTION
                        && key.getOnDeleteAction() != OnDeleteAction.RESTRICT)
                || definition.matches("(?s).*\\bon\\s+delete\\s+(cascade|set)\\b.*");
    }

    /** The persisters exist only after the session factory has started. */
    private TableReaders readers() {
        TableReaders known = readers;
        if (known == null) {
            known = new TableReaders(factory.getMappingMetamodel(), cached);
            readers = known;
        }
        return known;
    }

    // ---- writes

    public void addRows(RowWrite write, Changes changes) {
        long table = Hashes.table(write.table());
        addQueries(table, changes);
        readers().of(table).forEach(reader -> reader.add(write, changes));
        if (write.kind() == RowWrite.Kind.DELETE && cascades.containsKey(table)) {
            addTables(cascades.get(table).stream().mapToLong(Long::longValue), changes);
        }
    }

    /** A row that nobody has reported as deleted may have had the same id. */
    public void addGeneratedId(
            EntityPersister entity, Object id, SharedSessionContractImplementor session, Changes changes) {
        if (cached.contains(entity.getRootEntityName())) {
            changes.add(Hashes.role(entity.getRootEntityName()), KeyColumns.idOf(entity, id, session));
        }
    }

    /** For a statement that may change or delete any row of these tables. */
    public void addTables(LongStream tables, Changes changes) {
        Set<Long> seen = new HashSet<>();
        Deque<Long> open = tables.boxed().collect(Collectors.toCollection(ArrayDeque::new));
        while (!open.isEmpty()) {
            long table = open.remove();
            if (seen.add(table)) {
                addQueries(table, changes);
                readers().of(table).forEach(reader -> changes.addGroup(reader.role()));
                open.addAll(cascades.getOrDefault(table, Set.of()));
            }
        }
    }

    /** For rows of an entity, or of its element and join tables, that have changed in a way that nobody knows. Leaves its own entries to the caller. */
    public void addOtherReaders(EntityPersister entity, Changes changes) {
        long own = Hashes.role(entity.getRootEntityName());
        for (long table : readers().tablesOf(entity)) {
            addQueries(table, changes);
            readers().of(table).stream()
                    .filter(reader -> reader.role() != own || reader instanceof TableReader.Whole)
                    .forEach(reader -> changes.addGroup(reader.role()));
        }
        factory.getMappingMetamodel().forEachCollectionDescriptor(collection -> {
            if (!collection.isOneToMany()
                    && collection.getOwnerEntityPersister().getRootEntityName().equals(entity.getRootEntityName())) {
                addTables(
                        LongStream.of(Hashes.table(collection
                                .getAttributeMapping()
                                .getKeyDescriptor()
                                .getKeyTable())),
                        changes);
            }
        });
    }

    public void addQueriesOn(CollectionPersister collection, Changes changes) {
        Stream.of(collection.getCollectionSpaces()).forEach(table -> addQueries(Hashes.table(table), changes));
    }

    private void addQueries(long table, Changes changes) {
        if (factory.getSessionFactoryOptions().isQueryCacheEnabled()) {
            changes.addGroup(table);
            changes.addGroup(Hashes.ANY_TABLE);
        }
    }

    // ---- what a value depends on

    /** The tables that Hibernate knows of, and those that only the statement's text has, as in a formula or a filter. */
    public LongStream tablesOf(Set<String> declared, Set<String> words) {
        return LongStream.concat(
                declared.stream().mapToLong(Hashes::table), readers().namedIn(words));
    }

    /** The items that are written when one of the elements may have left or moved. */
    public static LongStream elementsOf(
            CollectionPersister persister,
            PersistentCollection<?> collection,
            SharedSessionContractImplementor session) {
        EntityPersister entity = TableReaders.elementOf(persister);
        if (entity == null) {
            return LongStream.empty();
        }
        long role = Hashes.role(persister.getRole());
        LongStream.Builder items = LongStream.builder();
        collection.entries(persister).forEachRemaining(entry -> {
            Object element = collection.getElement(entry);
            if (element != null) {
                items.add(Hashes.ofElement(
                        role,
                        KeyColumns.idOf(entity, entity.getIdentifierMapping().getIdentifier(element), session)));
            }
        });
        return items.build();
    }
}
