package io.whatnot.client;

import io.whatnot.core.model.Result;
import io.whatnot.core.model.Transaction;
import java.util.concurrent.CompletableFuture;

/**
 * A transaction. If all compares are true, the cluster executes all operations of {@code then}, else all operations of {@code
 * otherwise}. They take effect together, in one revision, or not at all.
 *
 * <pre>{@code
 * Result.Transacted moved = namespace.transact()
 *         .when(Compare.version("/jobs/7", 3), Compare.absent("/done/7"))
 *         .then(Op.delete("/jobs/7"), Op.put("/done/7", Value.of("ok")))
 *         .otherwise(Op.get("/jobs/7"))
 *         .commit();
 * }</pre>
 *
 * <p>A transaction has at most 128 compares and 128 operations, with 1 MiB of paths and values. The elements that it reads may
 * also have 1 MiB. The operations are executed in their order, and each sees the effects of the earlier ones. If one operation is
 * refused, because of a lock of another client for example, the whole transaction is refused with the same code, and the message
 * names the operation. Two operations of one list can't change the same path. They also can't put or register at or below a path
 * that the list deletes, or delete below a path that it deletes recursively.
 */
public interface TransactionRequest {
    /** Adds compares. */
    TransactionRequest when(Transaction.Compare... compares);

    /** Adds operations to execute if all compares are true. */
    TransactionRequest then(Op... operations);

    /** Adds operations to execute if a compare is false. */
    TransactionRequest otherwise(Op... operations);

    /**
     * Sets the owner. The transaction may write where this owner holds a lock. Default: the calling thread for blocking calls, a
     * new owner for asynchronous ones.
     */
    TransactionRequest owner(String owner);

    /**
     * Executes the transaction. The result has the outcome of the compares, and a result for each operation.
     *
     * @throws IllegalArgumentException if the transaction is too large, or operations change the same path
     */
    Result.Transacted commit() throws InterruptedException;

    /** Like {@link #commit}, without blocking. Throws an IllegalArgumentException directly. */
    CompletableFuture<Result.Transacted> commitAsync();
}
