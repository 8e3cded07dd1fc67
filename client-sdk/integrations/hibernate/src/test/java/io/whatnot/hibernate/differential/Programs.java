package io.whatnot.hibernate.differential;

import static io.whatnot.hibernate.differential.Step.Effect.CHANGES;
import static io.whatnot.hibernate.differential.Step.Effect.FLUSHES;
import static io.whatnot.hibernate.differential.Step.Effect.READS;
import static io.whatnot.hibernate.differential.Step.Effect.WRITES;

import io.whatnot.hibernate.differential.Visit.End;
import io.whatnot.hibernate.differential.model.NotStored;
import jakarta.persistence.EntityGraph;
import jakarta.persistence.LockModeType;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.NaturalIdLoadAccess;
import org.hibernate.Session;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.annotations.Subselect;

/** Makes the program of a seed: it fills the tables, uses them at random, and reads everything again. */
final class Programs {
    private static final int VISITS = 32;
    private static final int UNUSUAL_READS = 4;

    private final Random random;
    private final Family family;
    private final Expressions values;
    private final Queries queries;

    /** Programs repeat their reads, so that they have hits. */
    private final List<Step> reads = new ArrayList<>();

    private Programs(long seed, Family family) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.family = family;
        this.values = new Expressions(random, family);
        this.queries = new Queries(random, values);
    }

    static List<Visit> of(long seed, Family family) {
        return new Programs(seed, family).make();
    }

    private List<Visit> make() {
        List<Visit> visits = new ArrayList<>();
        for (int number = 1; number < Ids.ROWS; number++) {
            for (Class<?> type : family.types()) {
                if (isWritable(type) && number == ownNumber(type, number)) {
                    Visit fill = visit(false, List.of(persist(values.entity(type, number, true))), End.COMMIT);
                    // The usual tenant must have rows, or its reads would have no hits.
                    visits.add(number == 1 ? fill.on(fill.instance()) : fill);
                }
            }
        }
        List<Step> selects = family.types().stream().map(queries::selectAll).toList();
        List<Step> finds = family.types().stream()
                .flatMap(type -> IntStream.rangeClosed(1, Ids.ROWS)
                        .mapToObj(number -> type.isAnnotationPresent(NaturalIdCache.class)
                                ? findByNaturalId(type, number, number)
                                : find(type, number, 2)))
                .toList();
        List<Step> everything = Stream.concat(finds.stream(), selects.stream()).toList();
        for (Class<?> type : family.types()) {
            // Alone, because a session that has the entity already asks no cache for its natural id.
            if (type.isAnnotationPresent(NaturalIdCache.class)) {
                Visit alone = new Visit(0, "acme", "a", false, List.of(findByNaturalId(type, 1, 1)), End.COMMIT);
                visits.addAll(List.of(alone, alone));
            }
        }
        visits.add(visit(false, finds, End.COMMIT).on(0));
        visits.add(visit(false, finds, End.COMMIT).on(0));
        for (Visit unusual : unusualReads()) {
            // Each may plant something in an empty cache, and may not get what usual reads have stored.
            Visit usual = visit(false, finds, End.COMMIT).on(0);
            visits.addAll(
                    List.of(outside("drop all entries", scope -> scope.side().dropEntries()), unusual, usual, unusual));
        }
        for (int i = 0; i < VISITS; i++) {
            visits.add(
                    i % 4 == 0
                            ? visit(false, values.any(List.of(finds, selects, selects, everything)), End.COMMIT)
                            : any());
        }
        for (Step read : Stream.concat(everything.stream(), reads.stream()).toList()) {
            visits.add(visit(false, List.of(read), End.ROLLBACK));
        }
        return visits;
    }

    private List<Visit> unusualReads() {
        List<Visit> others =
                new ArrayList<>(List.of(visit(true, List.of(find(type(), values.number(), 1)), End.COMMIT)));
        for (Class<?> type : family.types()) {
            Stream.concat(
                            queries.otherLoads(type).stream(),
                            Stream.of(findWithGraph(type, values.number()), find(type, values.number(), 2)))
                    .forEach(read -> others.add(visit(false, afterFilter(List.of(read)), End.COMMIT)));
        }
        Collections.shuffle(others, random);
        return Stream.concat(
                        family.types().stream()
                                .flatMap(type -> queries.partialFetches(type).stream())
                                .map(read -> visit(false, List.of(read), End.COMMIT)),
                        others.stream().limit(UNUSUAL_READS))
                .map(visit -> visit.on(0))
                .toList();
    }

    private static boolean isWritable(Class<?> type) {
        return !type.isAnnotationPresent(Subselect.class);
    }

    /** The classes of one hierarchy take different ids, which a table for each class would not enforce. */
    private int ownNumber(Class<?> type, int number) {
        return sharesIds(type) && (number + family.types().indexOf(type)) % 2 != 0 ? number % Ids.ROWS + 1 : number;
    }

    private Expressions.Value newEntity(Class<?> type) {
        return values.entity(type, ownNumber(type, random.nextInt(3) == 0 ? Ids.ROWS : values.number()), false);
    }

    private boolean sharesIds(Class<?> type) {
        return family.types().stream()
                .anyMatch(other -> other != type && (other.isAssignableFrom(type) || type.isAssignableFrom(other)));
    }

    private Visit visit(boolean isStateless, List<Step> steps, End end) {
        String tenant = family.name().equals("tenants") && random.nextInt(3) == 0 ? "globex" : "acme";
        String user = family.name().equals("resolved-filter") ? values.name() : "a";
        return new Visit(random.nextInt(4) / 3, tenant, user, isStateless, steps, end);
    }

    private Visit any() {
        int choice = random.nextInt(20);
        if (choice < 3) {
            long seed = random.nextLong();
            return outside("drop entries " + seed, scope -> scope.side().dropEntries(seed));
        } else if (choice == 3) {
            return writeByJdbc();
        } else if (choice < 6) {
            return visit(
                    true, steps(this::statelessStep), choice == 4 || random.nextBoolean() ? End.COMMIT : End.ROLLBACK);
        } else if (choice < 12) {
            return visit(false, afterFilter(steps(this::read)), choice == 6 ? End.NO_TRANSACTION : End.COMMIT);
        }
        List<Step> steps = family.loadsNeighboursEarly()
                ? List.of(write())
                : steps(() -> random.nextInt(5) < 2 ? read() : write());
        return visit(
                false,
                afterFilter(random.nextInt(3) == 0 && !family.loadsNeighboursEarly() ? interleaved(steps) : steps),
                random.nextInt(4) == 0 ? End.ROLLBACK : End.COMMIT);
    }

    private List<Step> steps(Supplier<Step> one) {
        return Stream.generate(one).limit(1 + random.nextInt(4)).toList();
    }

    /** Applications enable their filters first. */
    private List<Step> afterFilter(List<Step> steps) {
        return family.name().equals("filters") && random.nextBoolean()
                ? Stream.concat(Stream.of(setting()), steps.stream()).toList()
                : steps;
    }

    private Visit outside(String text, Consumer<Scope> action) {
        return visit(false, List.of(step(text, WRITES, action)), End.NO_TRANSACTION);
    }

    /** Hibernate can't know of it, so the application evicts. For a class that is not cached, only the last way reaches the cache. */
    private Visit writeByJdbc() {
        Class<?> type = type();
        String name = values.name();
        int number = values.number();
        Object id = Ids.of(type, number);
        int how = random.nextInt(4);
        boolean isOneRow = how == 0 && id instanceof Long;
        String sql = "update %s set name = '" + name + "'" + (isOneRow ? " where id = " + id : "");
        return outside(
                "jdbc " + sql.formatted(type.getSimpleName()) + "; "
                        + List.of("evict(class, id)", "evict(class)", "evictAll()", "evictAllRegions()")
                                .get(how == 0 && !isOneRow ? 1 : how),
                scope -> {
                    if (!isWritable(type) || (how < 3 && type.isAnnotationPresent(NotStored.class))) {
                        return;
                    }
                    scope.side().database().execute(sql.formatted(scope.side().tableOf(type)));
                    org.hibernate.Cache cache = scope.factory().getCache();
                    if (isOneRow) {
                        cache.evict(type, id);
                    } else if (how <= 1) {
                        cache.evict(type);
                    } else if (how == 2) {
                        cache.evictAll();
                    } else {
                        cache.evictAllRegions();
                    }
                });
    }

    /** Puts another transaction into the middle. It writes only if this one holds no row yet. */
    private List<Step> interleaved(List<Step> steps) {
        int place = random.nextInt(steps.size() + 1);
        List<Step.Effect> before =
                steps.subList(0, place).stream().map(Step::effect).toList();
        boolean mayHoldRows = before.contains(WRITES) || (before.contains(CHANGES) && before.contains(FLUSHES));
        Visit inner =
                visit(false, mayHoldRows ? List.of(find(type(), values.number(), 2)) : steps(this::write), End.COMMIT);
        List<Step> all = new ArrayList<>(steps);
        all.add(place, new Step("meanwhile " + inner, READS, scope -> {
            // A hit begins no snapshot, which the manual lists as a difference.
            scope.any().doWork(Database::beginSnapshot);
            return scope.side().run(inner);
        }));
        return all;
    }

    private Class<?> type() {
        return values.any(family.types());
    }

    /** Sometimes in another spelling. */
    private int number() {
        return values.number() + (family.name().equals("text-ids") && random.nextBoolean() ? Ids.ROWS : 0);
    }

    private static String name(Class<?> type, int number) {
        return type.getSimpleName() + "#" + number;
    }

    // ---- reading

    private Step read() {
        if (!reads.isEmpty() && random.nextBoolean()) {
            return values.any(reads);
        }
        Step read = newRead();
        if (read.effect() == WRITES) { // a query whose results get changed
            return queries.selectAll(type());
        }
        reads.add(read);
        return read;
    }

    private Step newRead() {
        Class<?> type = type();
        int number = number();
        int depth = 1 + random.nextInt(3);
        return switch (random.nextInt(14)) {
            case 0 ->
                new Step(
                        "getReference(" + name(type, number) + "), depth " + depth,
                        READS,
                        scope -> scope.show(scope.session().getReference(type, Ids.of(type, number)), depth));
            case 1 -> multiLoad(type, number);
            case 2 -> findWithGraph(type, number);
            case 3 -> random.nextInt(3) == 0 ? isReadOnly(type, number) : setting();
            case 4, 5, 6, 7, 8 -> queries.select(type);
            case 9, 10, 11 ->
                type.isAnnotationPresent(NaturalIdCache.class)
                        ? findByNaturalId(type, number, values.number())
                        : find(type, number, depth);
            default -> find(type, number, depth);
        };
    }

    private static Step find(Class<?> type, int number, int depth) {
        return new Step(
                "find(" + name(type, number) + "), depth " + depth,
                READS,
                scope -> scope.show(scope.find(type, number), depth));
    }

    private static Step isReadOnly(Class<?> type, int number) {
        return new Step(
                "isReadOnly(" + name(type, number) + ")",
                READS,
                scope -> Optional.ofNullable(scope.find(type, number)).map(scope.session()::isReadOnly));
    }

    private Step multiLoad(Class<?> type, int number) {
        boolean checksSession = random.nextBoolean();
        return new Step(
                "multiLoad(" + name(type, 1) + ", " + name(type, number) + "), session check " + checksSession,
                FLUSHES,
                scope -> scope.show(
                        scope.session()
                                .byMultipleIds(type)
                                .enableSessionCheck(checksSession)
                                .with(CacheMode.NORMAL)
                                .multiLoad(Ids.of(type, 1), Ids.of(type, number)),
                        1));
    }

    private Step findWithGraph(Class<?> type, int number) {
        String attribute = values.any(Beans.fields(type)).getName();
        return new Step("find(" + name(type, number) + ", graph of " + attribute + ")", READS, scope -> {
            EntityGraph<?> graph = scope.session().createEntityGraph(type);
            graph.addAttributeNodes(attribute);
            return scope.show(
                    scope.session().find(type, Ids.of(type, number), Map.of("jakarta.persistence.loadgraph", graph)),
                    0);
        });
    }

    private Step findByNaturalId(Class<?> type, int number, int other) {
        String handle = number == other ? (String) Ids.value(String.class, number) : values.name();
        return new Step("byNaturalId(" + name(type, number) + ", " + other + ", " + handle + ")", FLUSHES, scope -> {
            NaturalIdLoadAccess<?> access = scope.session().byNaturalId(type);
            for (Field field : Beans.fields(type)) {
                if (field.isAnnotationPresent(NaturalId.class)) {
                    Class<?> part = field.getType();
                    access.using(
                            field.getName(),
                            Beans.isEntity(part)
                                    ? scope.find(part, other)
                                    : part == String.class ? handle : Ids.value(part, number));
                }
            }
            return scope.show(access.load(), 1);
        });
    }

    private Step setting() {
        String name = values.name();
        String filter = random.nextBoolean() ? "named" : "strict";
        CacheMode mode = values.any(List.of(CacheMode.values()));
        if (family.name().equals("filters")) {
            return step(
                    "enableFilter(" + filter + ", " + name + ")",
                    READS,
                    scope -> scope.session().enableFilter(filter).setParameter("name", name));
        }
        return switch (random.nextInt(3)) {
            case 0 ->
                step(
                        "setCacheMode(" + mode + ")",
                        READS,
                        scope -> scope.session().setCacheMode(mode));
            case 1 ->
                step("setDefaultReadOnly(true)", READS, scope -> scope.session().setDefaultReadOnly(true));
            default -> step("clear()", READS, scope -> scope.session().clear());
        };
    }

    // ---- writing

    private Step write() {
        Class<?> type = type();
        int number = number();
        if (!isWritable(type)) {
            return find(type, number, 1);
        }
        Expressions.Change change = values.change(type);
        LockModeType lock = values.any(List.of(LockModeType.values()));
        return switch (random.nextInt(26)) {
            case 0, 1 -> persist(newEntity(type));
            case 2 ->
                on(
                        type,
                        number,
                        "remove(%s)",
                        CHANGES,
                        (scope, entity) -> scope.session().remove(entity));
            case 3 ->
                step(
                        "remove(getReference(" + name(type, number) + "))",
                        CHANGES,
                        scope -> scope.session().remove(scope.session().getReference(type, Ids.of(type, number))));
            case 4, 5 -> step("flush()", WRITES, scope -> scope.session().flush());
            case 6 ->
                step("flush(); clear()", WRITES, scope -> {
                    scope.session().flush();
                    scope.session().clear();
                });
            case 7 ->
                on(
                        type,
                        number,
                        "refresh(%s)",
                        WRITES,
                        (scope, entity) -> scope.session().refresh(entity));
            case 8 ->
                on(
                        type,
                        number,
                        "lock(%s, " + lock + ")",
                        WRITES,
                        (scope, entity) -> scope.session().lock(entity, lock));
            case 9 ->
                new Step(
                        "find(" + name(type, number) + ", " + lock + ")",
                        WRITES,
                        scope -> scope.show(scope.session().find(type, Ids.of(type, number), lock), 1));
            case 10 ->
                on(type, number, "detach(%s)" + change.text() + "; merge", WRITES, (scope, entity) -> {
                    Beans.show(entity, 2);
                    scope.session().detach(entity);
                    change.apply().accept(scope, entity);
                    scope.session().merge(entity);
                });
            case 11 -> merge(newEntity(type));
            case 12, 13 -> queries.bulk(type);
            case 14, 15, 17, 18 -> queries.select(type);
            case 16 ->
                step("in a child session: " + name(type, number) + change.text(), WRITES, scope -> {
                    try (Session child =
                            scope.session().sessionWithOptions().connection().openSession()) {
                        Scope inner = new Scope(scope.side(), scope.factory(), child, new ArrayList<>());
                        Optional.ofNullable(inner.find(type, number))
                                .ifPresent(entity -> change.apply().accept(inner, entity));
                        child.flush();
                    }
                });
            default -> on(type, number, "%s" + change.text(), CHANGES, change.apply());
        };
    }

    private Step statelessStep() {
        Class<?> type = type();
        int number = number();
        if (!isWritable(type)) {
            return find(type, number, 1);
        }
        Expressions.Value entity = newEntity(type);
        Expressions.Change change = values.change(type);
        return switch (random.nextInt(9)) {
            case 0 ->
                step(
                        "insert(" + entity.text() + ")",
                        WRITES,
                        scope -> scope.stateless().insert(entity.in().apply(scope)));
            case 1 ->
                step(
                        "upsert(" + entity.text() + ")",
                        WRITES,
                        scope -> scope.stateless().upsert(entity.in().apply(scope)));
            case 2 ->
                on(
                        type,
                        number,
                        "delete(%s)",
                        WRITES,
                        (scope, found) -> scope.stateless().delete(found));
            case 3 -> queries.bulk(type);
            case 4 -> queries.select(type);
            case 5 -> find(type, number, 1);
            default ->
                on(type, number, "%s" + change.text() + "; update", WRITES, (scope, found) -> {
                    change.apply().accept(scope, found);
                    scope.stateless().update(found);
                });
        };
    }

    private static Step persist(Expressions.Value entity) {
        return step(
                "persist(" + entity.text() + ")",
                WRITES,
                scope -> scope.session().persist(entity.in().apply(scope)));
    }

    private static Step merge(Expressions.Value entity) {
        return step(
                "merge(" + entity.text() + ")",
                WRITES,
                scope -> scope.session().merge(entity.in().apply(scope)));
    }

    private static Step on(
            Class<?> type, int number, String text, Step.Effect effect, BiConsumer<Scope, Object> action) {
        return new Step(text.replace("%s", name(type, number)), effect, scope -> {
            Object entity = scope.find(type, number);
            if (entity != null) {
                action.accept(scope, entity);
            }
            return entity != null;
        });
    }

    private static Step step(String text, Step.Effect effect, Consumer<Scope> action) {
        return new Step(text, effect, scope -> {
            action.accept(scope);
            return "done";
        });
    }
}
