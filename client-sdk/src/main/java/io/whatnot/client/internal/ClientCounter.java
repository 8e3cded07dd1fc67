package io.whatnot.client.internal;

import io.whatnot.client.ClusterCounter;
import io.whatnot.client.Consistency;
import io.whatnot.client.Put;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Counts;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A counter. Each addition is a transaction that adds and reads. */
record ClientCounter(Requests requests, String namespace, AbsolutePath path, Put how) implements ClusterCounter {
    @Override
    public long get() throws InterruptedException {
        return Errors.await(read());
    }

    @Override
    public CompletableFuture<Long> getAsync() {
        return requests.forUser(read());
    }

    private CompletableFuture<Long> read() {
        return requests.read(new Query.Get(namespace, path), Consistency.LINEARIZABLE, Result.Found.class)
                .thenApply(this::countIn);
    }

    @Override
    public long addAndGet(long delta) throws InterruptedException {
        return Errors.await(add(delta, Owners.ofThread()));
    }

    @Override
    public CompletableFuture<Long> addAndGetAsync(long delta) {
        return requests.forUser(add(delta, Owners.FRESH));
    }

    private CompletableFuture<Long> add(long delta, String usualOwner) {
        CompletableFuture<Result.Transacted> answer = requests.commandUnder(
                how.owner() == null ? usualOwner : Owners.checked(how.owner()),
                leases -> new Transaction(
                        namespace,
                        List.of(),
                        List.of(
                                new Transaction.Operation.Change(
                                        Changes.addition(namespace, path, delta, how, leases.number(how))),
                                new Transaction.Operation.Get(path)),
                        List.of()),
                Result.Transacted.class);
        return (how.comparesWithZero() ? Changes.comparingWithZero(answer) : answer)
                .thenApply(done -> countIn((Result.Found) done.results().getLast()));
    }

    private long countIn(Result.Found found) {
        return Counts.in(found.element().map(ElementView::value).orElse(Value.NONE))
                .orElseThrow(() -> Errors.of(Counts.refusal(path)));
    }

    @Override
    public String toString() {
        return "counter at " + path;
    }
}
