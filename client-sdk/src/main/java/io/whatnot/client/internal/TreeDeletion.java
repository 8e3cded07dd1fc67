package io.whatnot.client.internal;

import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.model.Transaction;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Deletes a subtree in as many steps as needed. If the subtree is too large for one step, its children are deleted
 * first, many per transaction and with several transactions in flight. If a transaction is refused, its children are
 * deleted one by one. It keeps the names of two pages of children for each level of the tree, so its memory is bounded.
 */
final class TreeDeletion {
    /** How many transactions are sent before the first of them is answered. */
    private static final int UNDER_WAY_MAX = 8;

    /** Another client may delete the children first. If a round fails again, the children are not the cause. */
    private static final int FRUITLESS_ROUNDS_MAX = 3;

    /** Errors that refuse a whole transaction although most of its children may be deletable. */
    private static final Set<ErrorCode> ONE_BY_ONE =
            Set.of(ErrorCode.RESOURCE_EXHAUSTED, ErrorCode.LOCKED, ErrorCode.NO_SUCH_ELEMENT);

    private final Namespace namespace;
    private final Listings listings;
    private final Function<List<AbsolutePath>, CompletableFuture<Result.Transacted>> together;
    private final LongConsumer progress;
    private long deleted;

    /** The children that one transaction deletes, and its pending result. */
    private record Batch(List<SubPath> children, CompletableFuture<Result.Transacted> answer) {}

    /** @param together deletes some subtrees in one transaction */
    TreeDeletion(
            Namespace namespace,
            Listings listings,
            Function<List<AbsolutePath>, CompletableFuture<Result.Transacted>> together,
            LongConsumer progress) {
        this.namespace = namespace;
        this.listings = listings;
        this.together = together;
        this.progress = progress;
    }

    /** Returns the number of elements that this object has deleted. */
    long delete(AbsolutePath path) throws InterruptedException {
        int fruitlessRounds = 0;
        while (true) {
            try {
                count(namespace.deleteRecursive(path.toString(), Put.with()).count());
                return deleted;
            } catch (WhatnotException e) {
                if (e.code() == ErrorCode.NO_SUCH_ELEMENT || e.code() == ErrorCode.NO_SUCH_NAMESPACE) {
                    return deleted;
                }
                if (e.code() != ErrorCode.RESOURCE_EXHAUSTED || fruitlessRounds == FRUITLESS_ROUNDS_MAX) {
                    throw e;
                }
            }
            long before = deleted;
            deleteChildren(path);
            fruitlessRounds = deleted == before ? fruitlessRounds + 1 : 0;
        }
    }

    private void deleteChildren(AbsolutePath path) throws InterruptedException {
        Queue<Batch> underWay = new ArrayDeque<>();
        try {
            Listings.Names page = null;
            do {
                page = listings.nextChildren(path, page);
                List<SubPath> children = page.names();
                for (int sent = 0; sent < children.size(); sent += Transaction.OPERATIONS_MAX) {
                    if (underWay.size() == UNDER_WAY_MAX) {
                        finish(path, underWay.remove());
                    }
                    int end = Math.min(children.size(), sent + Transaction.OPERATIONS_MAX);
                    List<SubPath> next = children.subList(sent, end);
                    underWay.add(new Batch(
                            next,
                            together.apply(next.stream().map(path::resolve).toList())));
                }
            } while (page.more());
            while (!underWay.isEmpty()) {
                finish(path, underWay.remove());
            }
        } catch (WhatnotException e) {
            for (Batch batch : underWay) { // so that nothing is deleted after the caller has the error
                Errors.await(batch.answer.handle((done, failure) -> true));
            }
            throw e;
        }
    }

    private void finish(AbsolutePath parent, Batch batch) throws InterruptedException {
        try {
            count(Errors.await(batch.answer).results().stream()
                    .mapToLong(result -> ((Result.Deleted) result).count())
                    .sum());
        } catch (WhatnotException e) {
            if (!ONE_BY_ONE.contains(e.code())) {
                throw e;
            }
            for (SubPath child : batch.children) {
                delete(parent.resolve(child));
            }
        }
    }

    private void count(long elements) {
        deleted += elements;
        progress.accept(deleted);
    }
}
