package io.whatnot.sales;

import java.util.List;
import org.springframework.transaction.annotation.Propagation;

/** A part of a {@link Program}. */
sealed interface Step {
    /** Reads the stock, writes it back less one, and inserts a row with this id. */
    record Sale(long id, int product) implements Step {}

    record Locked(Form form, int product, Step body) implements Step {}

    /** Unless it reads committed data, it has the database's default isolation. */
    record Transaction(Propagation propagation, boolean rollsBack, boolean readsCommitted, List<Step> body)
            implements Step {}

    /** Runs in an {@code @Async} method, for which its caller waits. */
    record Async(Step body) implements Step {}
}
