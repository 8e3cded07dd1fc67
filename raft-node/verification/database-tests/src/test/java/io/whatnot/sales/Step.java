package io.whatnot.sales;

import java.util.List;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;

/** A part of a {@link Program}. */
sealed interface Step {
    /** How JPA writes a sale. */
    enum Write {
        FIELD,
        EMBEDDED,
        QUERY,
        /** Changes a detached entity, and merges it. */
        MERGE
    }

    /**
     * Reads the stock, writes it back less one, and inserts a row with this id.
     *
     * @param refreshes whether JPA reads the product again
     */
    record Sale(long id, int product, Write write, boolean refreshes) implements Step {}

    /** Reads a product without its lock. With JPA, a later merge uses that entity. */
    record Peek(int product) implements Step {}

    record Locked(Form form, int product, Step body) implements Step {}

    record Transaction(Propagation propagation, boolean rollsBack, Isolation isolation, List<Step> body) implements Step {}

    record Sequence(List<Step> steps) implements Step {}

    /** Runs in an {@code @Async} method, for which its caller waits. */
    record Async(Step body) implements Step {}

    /** Runs in a {@code @TransactionalEventListener}, after the commit. */
    record Listener(Step body) implements Step {}

    /** The program continues if the body throws. */
    record Caught(Step body) implements Step {}
}
