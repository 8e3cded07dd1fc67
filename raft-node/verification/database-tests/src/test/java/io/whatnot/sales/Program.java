package io.whatnot.sales;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.springframework.transaction.annotation.Propagation;

/**
 * A random request that sells some products, each under its lock. It would be right with PostgreSQL's {@code pg_advisory_xact_lock}
 * in place of each lock: only one of its transactions writes a row, and none reads one from a snapshot that is older than the lock.
 */
final class Program {
    static final int PRODUCTS = 6;
    static final int WITH_PERMITS = 2;

    final boolean usesJpa;
    /** Whether it locks in any order, and so can get into deadlocks. Its transaction then has a time-out. */
    final boolean isCareless;

    final Step root;
    /** The sales that remain if it does not fail. */
    final List<Sold> sold = new ArrayList<>();

    record Sold(long id, Form form) {}

    private final Random random;
    private final boolean needsTokens;
    private long nextId;
    private int lastProduct = -1;
    /** The products of the transaction that has sold last. */
    private List<Integer> lastTransaction;

    Program(long seed, boolean needsTokens) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.needsTokens = needsTokens;
        this.nextId = ids(seed).findFirst().orElseThrow();
        this.usesJpa = random.nextBoolean();
        this.isCareless = random.nextInt(12) == 0;
        this.root = isCareless ? careless() : step(null, true, 0);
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
            body.add(new Step.Locked(form, product, sale(form, product, true)));
        }
        return new Step.Transaction(Propagation.REQUIRED, false, true, body);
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
            return transaction(transaction, lasts, (inner, innerLasts) -> {
                List<Step> body = new ArrayList<>();
                do {
                    body.add(step(inner, innerLasts, depth + 1));
                } while (random.nextBoolean() && body.size() < 3 && lastProduct < PRODUCTS - 1);
                return body;
            });
        }
        return choice == 6 ? new Step.Async(step(null, true, depth + 1)) : locked(transaction, lasts);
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
        List<Integer> products = isNew ? new ArrayList<>() : outer;
        List<Step> steps = body.in(products, (isNew || lasts) && !rollsBack);
        // MariaDB takes its snapshot at the first read, so before the lock of a second product.
        boolean readsCommitted = isNew && products.stream().distinct().count() > 1;
        return new Step.Transaction(propagation, rollsBack, readsCommitted, steps);
    }

    /** The products ascend, so there is no deadlock. A transaction may sell its last one again. */
    @SuppressWarnings("ReferenceEquality") // a list stands for its transaction
    private Step locked(List<Integer> transaction, boolean lasts) {
        boolean repeats = transaction != null && transaction == lastTransaction && random.nextInt(3) == 0;
        int product = repeats ? lastProduct : lastProduct + 1 + random.nextInt(Math.min(3, PRODUCTS - 1 - lastProduct));
        Form form = form(product, !repeats);
        lastProduct = product;
        Body sale = (inner, innerLasts) -> {
            inner.add(product);
            lastTransaction = inner;
            return List.of(sale(form, product, innerLasts));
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
        return new Step.Locked(form, product, body);
    }

    private Form form(int product, boolean mayHand) {
        return pick(Form.usable(needsTokens).stream()
                .filter(form -> form.takesPermit() == (product == WITH_PERMITS))
                .filter(form -> mayHand || form != Form.HANDED)
                .toList());
    }

    private Step sale(Form form, int product, boolean lasts) {
        long id = nextId++;
        if (lasts) {
            sold.add(new Sold(id, form));
        }
        return new Step.Sale(id, product);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Override
    public String toString() {
        return (usesJpa ? "JPA: " : "JdbcTemplate: ") + root;
    }
}
