package io.whatnot.sales;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;

/**
 * A random request that sells some products, each under its lock. Only one of its transactions writes a row. Most programs are
 * correct, and must succeed. The others read too early, or lose a lease, and may fail; but they must not lose a sale either.
 *
 * <p>{@code -Dwithout=peeks,snapshots,losses,listeners} leaves these variations out, to find the cause of a lost sale.
 */
final class Program {
    static final int PRODUCTS = 6;
    static final int WITH_PERMITS = 2;
    static final String WITHOUT = System.getProperty("without", "");

    final boolean usesJpa;

    /** As under {@code open-in-view}. */
    final boolean hasOpenSession;

    /** Whether it locks in any order, and so can get into deadlocks. Its transaction then has a timeout. */
    final boolean isCareless;

    final Step root;

    /** Null if it loses no lease. */
    final Loss loss;

    /** The sales that remain if it does not fail. */
    final List<Sold> sold = new ArrayList<>();

    /** Whether it sells from an entity that it has loaded before the lock. */
    boolean mayBeStale;

    record Sold(long id, Form form) {}

    private final Random random;
    private final boolean needsTokens;
    private final long firstId;
    private long nextId;
    private int lastProduct = -1;

    /** The products of the transaction that has sold last. */
    private List<Integer> lastTransaction;

    Program(long seed, boolean needsTokens) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.needsTokens = needsTokens;
        this.firstId = ids(seed).findFirst().orElseThrow();
        this.nextId = firstId;
        this.usesJpa = random.nextBoolean();
        this.hasOpenSession = usesJpa && random.nextInt(4) == 0;
        this.isCareless = random.nextInt(12) == 0;
        this.root = isCareless ? careless() : step(null, true, 0);
        this.loss = isCareless || needsTokens || !oneIn(6, "losses")
                ? null
                : new Loss(random.nextLong(firstId, nextId), pick(List.of(Loss.Moment.values())));
    }

    private boolean oneIn(int cases, String variation) {
        return random.nextInt(cases) == 0 && !WITHOUT.contains(variation);
    }

    /** The ids that the sales of a program can have. */
    static LongStream ids(long seed) {
        return LongStream.range(100 * seed, 100 * (seed + 1));
    }

    private Step careless() {
        List<Step> body = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            int product = random.nextInt(PRODUCTS);
            Form form = form(product, false);
            body.add(new Step.Locked(form, product, sale(form, product, true, false)));
        }
        return new Step.Transaction(Propagation.REQUIRED, false, Isolation.READ_COMMITTED, body);
    }

    /**
     * Makes any kind of step.
     *
     * @param transaction the products that the surrounding transaction has read; null outside of one
     * @param lasts whether no surrounding step rolls it back
     */
    private Step step(List<Integer> transaction, boolean lasts, int depth) {
        int choice = depth == 3 ? 9 : random.nextInt(10);
        if (choice < 6 - 2 * depth) {
            boolean isOutermost = transaction == null;
            return transaction(transaction, lasts, (inner, innerLasts) -> {
                List<Step> body = new ArrayList<>();
                do {
                    body.add(step(inner, innerLasts, depth + 1));
                } while (random.nextBoolean() && body.size() < 3 && lastProduct < PRODUCTS - 1);
                if (isOutermost && lastProduct < PRODUCTS - 1 && oneIn(2, "listeners")) {
                    body.add(listener(innerLasts));
                }
                return body;
            });
        }
        return choice == 6 ? new Step.Async(step(null, true, depth + 1)) : locked(transaction, lasts);
    }

    private Step listener(boolean runs) {
        int product = ++lastProduct;
        Form form = product == WITH_PERMITS ? Form.CLAIM : pick(List.of(Form.ANNOTATION, Form.CALL, Form.ACQUIRE));
        List<Step> sale = List.of(sale(form, product, runs, false));
        lastTransaction = null;
        return new Step.Listener(new Step.Locked(form, product, new Step.Transaction(Propagation.REQUIRES_NEW, false, Isolation.DEFAULT, sale)));
    }

    private interface Body {
        List<Step> in(List<Integer> transaction, boolean lasts);
    }

    private Step transaction(List<Integer> outer, boolean lasts, Body body) {
        Propagation propagation = pick(
                usesJpa // whose manager has no savepoints
                        ? List.of(Propagation.REQUIRED, Propagation.REQUIRES_NEW)
                        : List.of(Propagation.REQUIRED, Propagation.REQUIRES_NEW, Propagation.NESTED));
        boolean isNew = outer == null || propagation == Propagation.REQUIRES_NEW;
        boolean rollsBack = (isNew || propagation == Propagation.NESTED) && random.nextInt(6) == 0;
        List<Step> steps = body.in(isNew ? new ArrayList<>() : outer, (isNew || lasts) && !rollsBack);
        Isolation isolation = oneIn(2, "snapshots") ? pick(List.of(Isolation.DEFAULT, Isolation.REPEATABLE_READ)) : Isolation.READ_COMMITTED;
        return new Step.Transaction(propagation, rollsBack, isNew ? isolation : Isolation.DEFAULT, steps);
    }

    /** The products ascend, so there is no deadlock. A transaction may sell its last one again. */
    @SuppressWarnings("ReferenceEquality") // a list stands for its transaction
    private Step locked(List<Integer> transaction, boolean lasts) {
        boolean repeats = transaction != null && transaction == lastTransaction && random.nextInt(3) == 0;
        int product = repeats ? lastProduct : lastProduct + 1 + random.nextInt(Math.min(3, PRODUCTS - 1 - lastProduct));
        Form form = form(product, !repeats);
        boolean peeks = !repeats && oneIn(3, "peeks");
        lastProduct = product;
        Body sale = (inner, innerLasts) -> {
            inner.add(product);
            lastTransaction = inner;
            return List.of(sale(form, product, innerLasts, peeks));
        };
        Step body;
        if (form == Form.HANDED) {
            body = transaction(null, true, sale);
        } else if (transaction != null && (repeats || random.nextInt(3) > 0)) {
            body = sale.in(transaction, lasts).get(0);
        } else if (transaction == null && form == Form.BOTH_ANNOTATIONS) {
            body = sale.in(new ArrayList<>(), true).get(0);
        } else {
            body = transaction(transaction, lasts, sale);
        }
        Step locked = new Step.Locked(form, product, body);
        locked = !needsTokens && random.nextInt(4) == 0 ? new Step.Caught(locked) : locked;
        return peeks ? new Step.Sequence(List.of(new Step.Peek(product), locked)) : locked;
    }

    private Form form(int product, boolean mayHand) {
        return pick(Form.usable(needsTokens).stream()
                .filter(form -> form.takesPermit() == (product == WITH_PERMITS))
                .filter(form -> mayHand || form != Form.HANDED)
                .toList());
    }

    private Step sale(Form form, int product, boolean lasts, boolean hasPeeked) {
        long id = nextId++;
        if (lasts) {
            sold.add(new Sold(id, form));
        }
        boolean refreshes = hasPeeked && random.nextBoolean();
        mayBeStale |= usesJpa && hasPeeked && !refreshes;
        return new Step.Sale(id, product, pick(List.of(Step.Write.values())), refreshes);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Whether it asks for a new lock in a transaction that keeps a snapshot and has run a statement. */
    boolean locksAfterASnapshot(boolean defaultKeepsOne) {
        return locksAfterASnapshot(root, null, defaultKeepsOne);
    }

    /** A database transaction, as far as the program has come. */
    private static final class Running {
        final Set<Integer> locked = new HashSet<>();
        final boolean keepsSnapshot;
        boolean hasRun;

        Running(boolean keepsSnapshot) {
            this.keepsSnapshot = keepsSnapshot;
        }
    }

    private static boolean locksAfterASnapshot(Step step, Running transaction, boolean byDefault) {
        return switch (step) {
            case Step.Sale _, Step.Peek _ -> {
                if (transaction != null) {
                    transaction.hasRun = true;
                }
                yield false;
            }
            case Step.Locked(Form form, int product, Step body) ->
                (transaction != null && transaction.locked.add(product) && transaction.keepsSnapshot && transaction.hasRun)
                        || locksAfterASnapshot(body, form == Form.HANDED ? null : transaction, byDefault);
            case Step.Transaction(Propagation propagation, _, Isolation isolation, List<Step> body) -> {
                Running inner = transaction != null && propagation != Propagation.REQUIRES_NEW
                        ? transaction
                        : new Running(isolation == Isolation.REPEATABLE_READ || (isolation == Isolation.DEFAULT && byDefault));
                inner.hasRun |= transaction != null && propagation == Propagation.NESTED; // a savepoint is a statement
                yield locksAfterASnapshot(new Step.Sequence(body), inner, byDefault);
            }
            case Step.Sequence(List<Step> steps) -> steps.stream().anyMatch(each -> locksAfterASnapshot(each, transaction, byDefault));
            case Step.Caught(Step body) -> locksAfterASnapshot(body, transaction, byDefault);
            case Step.Async(Step body) -> locksAfterASnapshot(body, null, byDefault);
            case Step.Listener(Step body) -> locksAfterASnapshot(body, null, byDefault);
        };
    }

    @Override
    public String toString() {
        return (usesJpa ? "JPA" : "JdbcTemplate") + (hasOpenSession ? " with an open session" : "") + (loss == null ? "" : ", " + loss) + ": " + root;
    }
}
