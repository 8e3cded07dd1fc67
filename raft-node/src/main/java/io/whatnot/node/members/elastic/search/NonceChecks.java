package io.whatnot.node.members.elastic.search;

import io.whatnot.core.embedded.Directory;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.Messages;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.raft.v1.ElasticMessages.Introduction;
import io.whatnot.node.raft.v1.ElasticMessages.TableCheck;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Looks in the directory for the nonces of instances that introduce themselves, one at a time, so that renewals don't wait behind them. */
public final class NonceChecks {
    /** The caller gets a later result with its next request. */
    private static final long ANSWER_MILLIS = 400;

    private static final int WAITING_MAX = 64;
    private static final CompletableFuture<TableCheck> OPEN =
            CompletableFuture.completedFuture(TableCheck.TABLE_CHECK_OPEN);

    private final Loop loop;
    private final ThisInstance self;
    private final Directory directory;

    private final Map<Long, CompletableFuture<TableCheck>> checks = new LinkedHashMap<>();
    private CompletableFuture<TableCheck> last = OPEN;
    private int waiting;

    public NonceChecks(Loop loop, ThisInstance self, Directory directory) {
        this.loop = loop;
        this.self = self;
        this.directory = directory;
    }

    /** Completes soon on the loop, and never fails. */
    public CompletableFuture<TableCheck> of(Introduction other) {
        Generation own = self.generation();
        long nonce = other.getNonce();
        if (own == null
                || nonce == 0
                || Messages.of(own).equals(other.getGeneration())
                || (waiting >= WAITING_MAX && !checks.containsKey(nonce))) {
            return OPEN;
        }
        CompletableFuture<TableCheck> answer = new CompletableFuture<>();
        Scheduler.Timer limit = loop.after(ANSWER_MILLIS, () -> answer.complete(TableCheck.TABLE_CHECK_OPEN));
        checks.computeIfAbsent(nonce, unknown -> begin(other)).thenAccept(result -> {
            limit.cancel();
            if (answer.complete(result) && result != TableCheck.TABLE_CHECK_SAME) {
                checks.remove(nonce); // the row may only have been lost
            }
        });
        if (checks.size() > OtherInstances.LISTED_MAX) {
            checks.remove(checks.keySet().iterator().next());
        }
        return answer;
    }

    private CompletableFuture<TableCheck> begin(Introduction other) {
        waiting++;
        last = last.thenCompose(before ->
                        loop.platform("hasNonce", () -> directory.hasNonce(other.getEndpoint(), other.getNonce())))
                .handle((isFound, failure) -> {
                    waiting--;
                    if (failure != null) {
                        return TableCheck.TABLE_CHECK_OPEN;
                    }
                    return isFound ? TableCheck.TABLE_CHECK_SAME : TableCheck.TABLE_CHECK_OTHER;
                });
        return last;
    }
}
