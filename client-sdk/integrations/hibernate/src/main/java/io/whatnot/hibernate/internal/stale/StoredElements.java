package io.whatnot.hibernate.internal.stale;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FlushModeType;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.collection.spi.PersistentMap;
import org.hibernate.event.spi.EventSource;
import org.hibernate.metamodel.mapping.BasicValuedModelPart;
import org.hibernate.metamodel.mapping.NonAggregatedIdentifierMapping;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.EntityType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Compares the elements that a collection was loaded with to the database, in one query. That selects only plain values, because
 * a flush would take the collections of a newly loaded entity for deleted ones.
 */
final class StoredElements {
    /** A plain value of each element or key, and how to get it from one entry of the collection. */
    private record Part(String path, BasicType<?> type, UnaryOperator<@Nullable Object> of) {}

    private record Entry(@Nullable Object key, @Nullable Object element) {}

    private final PersistentCollection<?> collection;
    private final CollectionPersister persister;
    private final EventSource session;
    private final EntityManagerFactory factory;
    private final boolean isList;
    private final List<Part> parts = new ArrayList<>();

    @SuppressWarnings("removal") // version 7 still has these types
    StoredElements(PersistentCollection<?> collection, CollectionPersister persister, EventSource session) {
        this.collection = collection;
        this.persister = persister;
        this.session = session;
        this.factory = session.getFactory();
        this.isList = persister.hasIndex() && !(collection instanceof PersistentMap);
        if (collection instanceof PersistentMap) {
            add("key(e)", persister.getIndexType(), entry -> ((Entry) Objects.requireNonNull(entry)).key);
        }
        add("e", persister.getElementType(), entry -> ((Entry) Objects.requireNonNull(entry)).element);
    }

    private void add(String path, Type type, UnaryOperator<@Nullable Object> of) {
        switch (type) {
            case ComponentType embedded -> {
                for (int i = 0; i < embedded.getSubtypes().length; i++) {
                    int index = i;
                    if (embedded.getPropertyNames()[i].startsWith("{")) { // the discriminator has no path
                        continue;
                    }
                    add(
                            path + "." + embedded.getPropertyNames()[i],
                            embedded.getSubtypes()[i],
                            entry -> embedded.getPropertyValue(of.apply(entry), index));
                }
            }
            case EntityType reference ->
                addId(
                        path,
                        session.getFactory()
                                .getMappingMetamodel()
                                .getEntityDescriptor(reference.getAssociatedEntityName()),
                        of);
            case BasicType<?> basic -> parts.add(new Part(path, basic, of));
            default -> {} // an @Any has no path in a query
        }
    }

    private void addId(String path, EntityPersister target, UnaryOperator<@Nullable Object> of) {
        if (target.getIdentifierMapping() instanceof NonAggregatedIdentifierMapping idClass) {
            idClass.getVirtualIdEmbeddable().forEachAttributeMapping(attribute -> {
                if (attribute instanceof BasicValuedModelPart basic
                        && basic.getJdbcMapping() instanceof BasicType<?> type) {
                    parts.add(new Part(path + "." + attribute.getAttributeName(), type, entry -> {
                        Object entity = of.apply(entry);
                        return entity == null ? null : attribute.getValue(Hibernate.unproxy(entity));
                    }));
                }
            });
        } else {
            add(path + "." + target.getIdentifierPropertyName(), target.getIdentifierType(), entry -> {
                Object entity = of.apply(entry);
                return entity == null ? null : factory.getPersistenceUnitUtil().getIdentifier(entity);
            });
        }
    }

    boolean differFrom(@Nullable Object snapshot) {
        if (parts.isEmpty()) {
            return false;
        }
        List<List<@Nullable Object>> stored = query();
        if (stored.isEmpty()) { // a filter hides the owner, or the update will find that it is deleted
            return false;
        }
        stored.removeIf(StoredElements::isBlank);
        List<List<@Nullable Object>> known = rowsOf(snapshot);
        known.removeIf(StoredElements::isBlank);
        if (known.size() != stored.size()) {
            return true;
        } else if (isList) {
            return IntStream.range(0, known.size()).anyMatch(i -> !match(known.get(i), stored.get(i)));
        }
        Map<List<@Nullable Object>, Integer> counts = new HashMap<>();
        stored.forEach(row -> counts.merge(row, 1, Integer::sum));
        known.removeIf(row -> counts.getOrDefault(row, 0) > 0 && counts.merge(row, -1, Integer::sum) >= 0);
        stored.removeIf(row -> counts.merge(row, -1, Integer::sum) < 0);
        return !known.stream().allMatch(row -> removeMatch(row, stored));
    }

    /** A gap in a list, or the result of the outer join for an empty collection. */
    private static boolean isBlank(List<@Nullable Object> row) {
        return row.stream().allMatch(Objects::isNull);
    }

    private boolean removeMatch(List<@Nullable Object> known, List<List<@Nullable Object>> stored) {
        for (int i = 0; i < stored.size(); i++) {
            if (match(known, stored.get(i))) {
                stored.remove(i);
                return true;
            }
        }
        return false;
    }

    private boolean match(List<@Nullable Object> known, List<@Nullable Object> stored) {
        return IntStream.range(0, parts.size()).allMatch(i -> {
            BasicType<?> type = parts.get(i).type;
            return Values.match(
                    type,
                    type.convertToRelationalValue(known.get(i)),
                    type.convertToRelationalValue(stored.get(i)),
                    session);
        });
    }

    private List<List<@Nullable Object>> query() {
        EntityPersister owner = persister.getOwnerEntityPersister();
        boolean isStrict = session.getFactory()
                .getSessionFactoryOptions()
                .getJpaCompliance()
                .isJpaQueryComplianceEnabled();
        String query = "select %s from %s o left join o.%s e where o = :owner%s"
                .formatted(
                        parts.stream().map(Part::path).collect(Collectors.joining(", ")),
                        isStrict
                                ? factory.getMetamodel()
                                        .entity(owner.getMappedClass())
                                        .getName()
                                : owner.getEntityName(),
                        persister.getRole().substring(owner.getEntityName().length() + 1),
                        isList ? " order by index(e)" : "");
        List<List<@Nullable Object>> rows = new ArrayList<>();
        EntityManager entities = session; // its methods are the same in all versions
        for (Object[] row : entities.createQuery(query, Object[].class)
                .setParameter("owner", collection.getOwner())
                .setFlushMode(FlushModeType.COMMIT)
                .getResultList()) {
            rows.add(row == null ? List.of() : Arrays.asList(row));
        }
        return rows;
    }

    /** The snapshot of a set or an id bag is a map too, with the elements as its values. */
    private List<List<@Nullable Object>> rowsOf(@Nullable Object snapshot) {
        List<Entry> entries = new ArrayList<>();
        switch (snapshot) {
            case null -> {}
            case Map<?, ?> map -> map.forEach((key, element) -> entries.add(new Entry(key, element)));
            case Collection<?> all -> all.forEach(element -> entries.add(new Entry(null, element)));
            case Object array ->
                IntStream.range(0, Array.getLength(array))
                        .forEach(i -> entries.add(new Entry(null, Array.get(array, i))));
        }
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (Entry entry : entries) {
            List<@Nullable Object> row = new ArrayList<>();
            parts.forEach(part -> row.add(part.of.apply(entry)));
            rows.add(row);
        }
        return rows;
    }
}
