package io.whatnot.hibernate.differential;

import static io.whatnot.hibernate.differential.Step.Effect.FLUSHES;
import static io.whatnot.hibernate.differential.Step.Effect.WRITES;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MapsId;
import jakarta.persistence.OneToMany;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.query.MutationQuery;
import org.hibernate.query.NativeQuery;
import org.hibernate.query.SelectionQuery;

/** Random queries and bulk statements, in HQL and in SQL. */
final class Queries {
    /** @param entity the class of the results, if the program may change them */
    private record Query(String text, Class<?> entity, Function<Scope, SelectionQuery<?>> create) {}

    /** Programs repeat their queries, so that they have hits. */
    private final List<Query> known = new ArrayList<>();

    private final Random random;
    private final Expressions values;

    Queries(Random random, Expressions values) {
        this.random = random;
        this.values = values;
    }

    Step select(Class<?> type) {
        if (known.isEmpty() || random.nextInt(3) == 0) {
            known.add(newQuery(type));
        }
        Query query = random.nextInt(3) == 0 ? all(type) : values.any(known);
        Expressions.Change change = query.entity != null && random.nextInt(3) == 0 ? values.change(query.entity) : null;
        return run(
                query,
                random.nextInt(6) > 0,
                random.nextInt(10) == 0 && !query.text.contains("fetch"),
                1 + random.nextInt(2),
                change);
    }

    Step selectAll(Class<?> type) {
        return run(all(type), true, false, 1, null);
    }

    /** Each fetches only some elements of a collection. */
    List<Step> partialFetches(Class<?> type) {
        return Beans.fields(type).stream()
                .filter(field ->
                        field.isAnnotationPresent(OneToMany.class) || field.isAnnotationPresent(ManyToMany.class))
                .map(field ->
                        "from " + type.getName() + " e join fetch e." + field.getName() + " x where x.name = :name")
                .map(text -> run(hql(text, values.name(), type), false, false, 1, null))
                .toList();
    }

    /** They return entities in other ways than a load by the id. */
    List<Step> otherLoads(Class<?> type) {
        Stream<Query> fetches = Beans.fields(type).stream()
                .filter(field -> Beans.isEntity(field.getType()))
                .map(field -> hql("from " + type.getName() + " e left join fetch e." + field.getName(), null, null));
        Query disguised = nativeEntities(type, "'old' as name");
        return Stream.concat(
                        Stream.concat(fetches, Stream.of(all(type), disguised))
                                .map(query -> run(query, false, false, 2, null)),
                        Stream.of(run(disguised, false, true, 1, null)))
                .toList();
    }

    private static Query all(Class<?> type) {
        return hql("from " + type.getName() + " e", null, type);
    }

    private Query newQuery(Class<?> type) {
        Field field = values.any(Beans.fields(type));
        boolean isAssociation = Beans.isEntity(field.getType())
                || field.isAnnotationPresent(OneToMany.class)
                || field.isAnnotationPresent(ManyToMany.class)
                || field.isAnnotationPresent(ElementCollection.class);
        String from = "from " + type.getName() + " e";
        String path = "e." + field.getName();
        String name = values.name();
        return switch (random.nextInt(12)) {
            case 0 -> hql("select count(*) " + from + " where e.name = :name", name, type);
            case 1, 2 -> hql(from + " where e.name = :name", name, type);
            case 3, 4 ->
                hql(
                        isAssociation ? "select x " + from + " join " + path + " x" : "select " + path + " " + from,
                        null,
                        null);
            case 5 ->
                hql(
                        isAssociation ? from + " left join fetch " + path : "select e.name, " + path + " " + from,
                        null,
                        null);
            case 6 ->
                field.isAnnotationPresent(OneToMany.class) || field.isAnnotationPresent(ManyToMany.class)
                        ? hql(from + " join fetch " + path + " x where x.name = :name", name, type)
                        : hql(from, null, type);
            case 7 -> nativeEntities(type, "name");
            case 8 -> nativeEntities(type, random.nextBoolean() ? "'old' as name" : "name");
            case 9 -> nativeScalars(type);
            default -> all(type);
        };
    }

    private static Query hql(String text, String name, Class<?> entity) {
        return new Query(
                text.replace(Family.MODEL + ".", "").replaceAll("\\w+\\$", "").replace(":name", "'" + name + "'"),
                text.contains("count(") ? null : entity,
                scope -> {
                    SelectionQuery<?> query = scope.any().createSelectionQuery(text, null);
                    return name == null ? query : query.setParameter("name", name);
                });
    }

    /** Such a query knows neither tenants nor restrictions, and may take its rows from anywhere. */
    private static Query nativeEntities(Class<?> asked, String name) {
        Class<?> type = ownerOfTable(asked);
        return new Query("sql select ..., " + name + " from " + type.getSimpleName(), type, scope -> {
            String table = scope.side().tableOf(type);
            String columns = scope.side().database().columnsOf(table).stream()
                    .map(column -> column.equalsIgnoreCase("name") ? name : column)
                    .collect(Collectors.joining(", "));
            return scope.any().createNativeQuery("select " + columns + " from " + table, type);
        });
    }

    /** A query that returned all rows of a single table as those of one subclass would be wrong. */
    private static Class<?> ownerOfTable(Class<?> type) {
        Class<?> root = type;
        while (root.getSuperclass().isAnnotationPresent(Entity.class)) {
            root = root.getSuperclass();
        }
        Inheritance kind = root.getAnnotation(Inheritance.class);
        return kind == null || kind.strategy() == InheritanceType.SINGLE_TABLE ? root : type;
    }

    private Query nativeScalars(Class<?> type) {
        boolean namesTable = random.nextBoolean();
        return new Query(
                "sql select name from " + type.getSimpleName() + (namesTable ? ", naming the table" : ""),
                null,
                scope -> {
                    NativeQuery<String> query = scope.any()
                            .createNativeQuery(
                                    "select name from " + scope.side().tableOf(type), String.class);
                    return namesTable ? query.addSynchronizedEntityClass(type) : query;
                });
    }

    private static Step run(Query asked, boolean isCacheable, boolean streams, int depth, Expressions.Change change) {
        return new Step(
                "query(" + asked.text + ")" + (isCacheable ? ".cacheable()" : "") + (streams ? ".stream()" : ".list()")
                        + ", depth " + depth + (change == null ? "" : ", each" + change.text()),
                change == null ? FLUSHES : WRITES,
                scope -> {
                    SelectionQuery<?> query = asked.create.apply(scope).setCacheable(isCacheable);
                    List<?> rows = streams ? streamed(query) : query.list();
                    List<?> sorted = rows.stream()
                            .sorted(Comparator.comparing(row -> Beans.show(row, 0)))
                            .toList();
                    List<String> shown =
                            sorted.stream().map(row -> scope.show(row, depth)).toList();
                    if (change != null) {
                        sorted.stream()
                                .filter(row -> asked.entity.isInstance(
                                        Hibernate.unproxy(row))) // a native query may return other classes
                                .forEach(row -> change.apply().accept(scope, row));
                    } else {
                        sorted.forEach(Queries::scribbleOn);
                    }
                    return shown;
                });
    }

    private static List<?> streamed(SelectionQuery<?> query) {
        try (Stream<?> rows = query.getResultStream()) {
            return rows.toList();
        }
    }

    /** A value that belongs to no entity is the application's own. */
    private static void scribbleOn(Object value) {
        if (value instanceof Map<?, ?> map) {
            map.clear();
        } else if (value instanceof byte[] bytes) {
            Arrays.fill(bytes, (byte) 9);
        } else if (value instanceof String[] words) {
            Arrays.fill(words, "scribble");
        } else if (value instanceof Object[] row) {
            Stream.of(row).forEach(Queries::scribbleOn);
        }
    }

    Step bulk(Class<?> type) {
        String old = values.name();
        String name = values.name();
        String where = " where name = '" + old + "'";
        Field field = values.any(Beans.fields(type));
        boolean moves = field.isAnnotationPresent(ManyToOne.class)
                && !Beans.isId(field)
                && !field.isAnnotationPresent(MapsId.class);
        boolean isNative = random.nextInt(3) == 0;
        String text = random.nextInt(4) == 0
                ? "delete from %s" + where
                : "update %s set " + (moves && !isNative ? field.getName() + " = :target" : "name = '" + name + "'")
                        + where;
        boolean namesTable = random.nextBoolean();
        int target = values.number();
        return new Step(
                (isNative ? "sql " : "")
                        + text.formatted(type.getSimpleName()).replace(":target", "#" + target)
                        + (isNative && namesTable ? ", naming the table" : ""),
                WRITES,
                scope -> {
                    if (isNative) {
                        NativeQuery<?> statement = scope.any()
                                .createNativeQuery(text.formatted(scope.side().tableOf(type)), Object.class);
                        return (namesTable ? statement.addSynchronizedEntityClass(type) : statement).executeUpdate();
                    }
                    MutationQuery statement = scope.any().createMutationQuery(text.formatted(type.getName()));
                    return (text.contains(":target")
                                    ? statement.setParameter("target", scope.find(field.getType(), target))
                                    : statement)
                            .executeUpdate();
                });
    }
}
