package io.whatnot.hibernate.internal.invalidation;

import io.whatnot.cache.internal.Declaration;
import io.whatnot.cache.internal.sql.Change;
import io.whatnot.cache.internal.sql.TableName;
import io.whatnot.hibernate.internal.cluster.Changes;
import io.whatnot.hibernate.internal.cluster.Hashes;
import java.sql.Connection;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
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
    /** In a {@link Declaration}, the queries on each table count as one cache. */
    private static final String QUERIES_ON = "the queries on ";

    final Catalogs catalogs = new Catalogs();

    private final SessionFactoryImplementor factory;

    /** All that the mapping asks to cache. Processes of another release may store what this one refuses. */
    private final Set<String> cached = new HashSet<>();

    /** For each table, those whose rows the mapping lets the database delete or change with it. A driver may not report them. */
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

    /** Whether any write can concern a cached value. */
    public boolean hasAny() {
        return !cached.isEmpty() || factory.getSessionFactoryOptions().isQueryCacheEnabled();
    }

    /** The name of a table as a scan and a catalog have it. */
    static String keyOf(String table) {
        return TableName.shortened(Hashes.plainName(table));
    }

    /** The keys of the tables that are mapped, or that a formula may read. */
    Set<String> knownTables() {
        return readers().knownTables();
    }

    public void addRows(RowWrite write, Connection connection, Changes changes) {
        long table = Hashes.table(write.table());
        List<TableReader> all = readers().of(table);
        addQueries(table, changes);
        all.forEach(reader -> reader.add(write, changes));
        if (write.kind() == RowWrite.Kind.DELETE && cascades.containsKey(table)) {
            addTables(cascades.get(table).stream().mapToLong(Long::longValue), changes);
        }
        String key = readers().keyOf(table, write.table());
        if (write.kind() != RowWrite.Kind.INSERT) {
            Set<Change> kind = Set.of(write.kind() == RowWrite.Kind.DELETE ? Change.DELETE : Change.UPDATE);
            catalogs.ask(
                    connection,
                    changes,
                    catalog ->
                            addCascades(catalog.cascadesOf(key, kind, write.set()::containsKey, connection), changes));
            return;
        }
        for (TableReader reader : all) {
            if (reader instanceof TableReader.OfCollection collection
                    && collection.owner() != null
                    && !collection.owner().anyIn(write.set())) {
                List<String> omitted = collection.owner().names();
                catalogs.ask(connection, changes, catalog -> {
                    if (catalog.hasDefault(key, omitted, connection)) {
                        changes.addGroup(reader.role());
                    }
                });
            }
        }
    }

    void addCascades(Set<String> keys, Changes changes) {
        keys.forEach(key -> addTable(key, false, changes));
    }

    /** For a statement that may change any row of the table with this key. */
    void addTable(String key, boolean mayDelete, Changes changes) {
        long table = readers().hashOf(key);
        if (mayDelete) {
            addTables(LongStream.of(table), changes);
        } else {
            addWhole(table, changes);
        }
    }

    private void addWhole(long table, Changes changes) {
        addQueries(table, changes);
        readers().of(table).forEach(reader -> changes.addGroup(reader.role()));
    }

    /** A row that nobody has reported as deleted may have had the same id. */
    public void addGeneratedId(
            EntityPersister entity, Object id, SharedSessionContractImplementor session, Changes changes) {
        if (cached.contains(entity.getRootEntityName())) {
            changes.add(Hashes.role(entity.getRootEntityName()), KeyColumns.idOf(entity, id, session));
        }
    }

    /** For a statement that may change or delete any row of these tables. */
    private void addTables(LongStream tables, Changes changes) {
        Set<Long> seen = new HashSet<>();
        Deque<Long> open = tables.boxed().collect(Collectors.toCollection(ArrayDeque::new));
        while (!open.isEmpty()) {
            long table = open.remove();
            if (seen.add(table)) {
                addWhole(table, changes);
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

    // ---- beside other versions

    public Declaration declaration(String application) {
        Map<String, Set<String>> caches = new HashMap<>();
        cached.forEach(name -> caches.put(name, readers().tablesReadBy(Hashes.role(name))));
        Set<String> mapped = readers().mappedTables();
        if (factory.getSessionFactoryOptions().isQueryCacheEnabled()) {
            mapped.forEach(table -> caches.put(QUERIES_ON + table, Set.of(table)));
        }
        return new Declaration(application, mapped, caches);
    }

    /** The groups of the caches that a declaration names. */
    public static Set<Long> groupsOf(Set<String> caches) {
        Set<Long> groups = new HashSet<>();
        for (String cache : caches) {
            if (cache.startsWith(QUERIES_ON)) {
                groups.add(Hashes.table(cache.substring(QUERIES_ON.length())));
                groups.add(Hashes.ANY_TABLE);
            } else {
                groups.add(Hashes.role(cache));
            }
        }
        return groups;
    }

    // ---- what a value depends on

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
