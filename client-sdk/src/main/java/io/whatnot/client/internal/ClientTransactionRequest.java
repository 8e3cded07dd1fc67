package io.whatnot.client.internal;

import io.whatnot.client.Op;
import io.whatnot.client.TransactionRequest;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.session.NamedLeases;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Transaction.Operation;
import io.whatnot.core.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a transaction and sends it on commit. */
final class ClientTransactionRequest implements TransactionRequest {
    private final Requests requests;
    private final String namespace;
    private final List<Transaction.Compare> compares = new ArrayList<>();
    private final List<Op> then = new ArrayList<>();
    private final List<Op> otherwise = new ArrayList<>();
    private @Nullable String owner;

    ClientTransactionRequest(Requests requests, String namespace) {
        this.requests = requests;
        this.namespace = namespace;
    }

    @Override
    public TransactionRequest when(Transaction.Compare... more) {
        compares.addAll(List.of(more));
        return this;
    }

    @Override
    public TransactionRequest then(Op... operations) {
        then.addAll(List.of(operations));
        return this;
    }

    @Override
    public TransactionRequest otherwise(Op... operations) {
        otherwise.addAll(List.of(operations));
        return this;
    }

    @Override
    public TransactionRequest owner(String label) {
        owner = Owners.checked(label);
        return this;
    }

    @Override
    public Result.Transacted commit() throws InterruptedException {
        return Errors.await(send(owner == null ? Owners.ofThread() : owner));
    }

    @Override
    public CompletableFuture<Result.Transacted> commitAsync() {
        return requests.forUser(send(owner == null ? Owners.FRESH : owner));
    }

    private CompletableFuture<Result.Transacted> send(String label) {
        CompletableFuture<Result.Transacted> answer = requests.commandUnder(
                label,
                leases -> new Transaction(
                        namespace,
                        compares,
                        then.stream()
                                .map(op -> operation(namespace, op, leases))
                                .toList(),
                        otherwise.stream()
                                .map(op -> operation(namespace, op, leases))
                                .toList()),
                Result.Transacted.class);
        return Stream.concat(then.stream(), otherwise.stream())
                        .anyMatch(op -> op.how().comparesWithZero())
                ? Changes.comparingWithZero(answer)
                : answer;
    }

    /** Converts an operation to the form that is sent to the cluster. */
    static Operation operation(String namespace, Op op, NamedLeases leases) {
        if (op.kind() == Op.Kind.GET) {
            return new Operation.Get(op.path());
        }
        Value value = Objects.requireNonNullElse(op.value(), Value.NONE);
        return new Operation.Change(
                Changes.command(op.kind(), namespace, op.path(), value, op.how(), leases.number(op.how())));
    }
}
