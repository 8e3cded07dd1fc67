package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** One attempt to tell the readers keys that take effect together. Guarded by the client lock. */
final class Invalidation implements Broadcast.Write {
    /** Together with the longest paths, so many fit into a transaction. */
    private static final int ITEMS_MAX = 50_000;

    final Map<Registration, CacheKeys> keys = new LinkedHashMap<>();
    private final Map<Registration, ElementCommand.Put> puts = new LinkedHashMap<>();

    /** Takes the keys of at least one cache, all of one namespace of one client. Empties the caches whose keys don't fit. */
    Invalidation(Map<Registration, CacheKeys> written) {
        int items = 0;
        for (Map.Entry<Registration, CacheKeys> ofCache : written.entrySet()) {
            CacheKeys its = items + ofCache.getValue().size() > ITEMS_MAX ? CacheKeys.ALL : ofCache.getValue();
            keys.put(ofCache.getKey(), its);
            items += its.size();
        }
    }

    /** Completes when all readers have the keys. */
    CompletableFuture<Void> send(Writing client, Duration wait) {
        return keys.size() > Transaction.OPERATIONS_MAX
                ? hideBriefly(client, wait)
                : new Broadcast(client, this, wait).send();
    }

    /** No command has room for so many caches. It hides all before it shows any, so that none loads an old value from another. */
    private CompletableFuture<Void> hideBriefly(Writing client, Duration wait) {
        List<Mark> marks = new ArrayList<>();
        keys.forEach((writer, itsKeys) -> marks.add(new Mark(client, writer.cache, itsKeys).put(wait)));
        Runnable show =
                () -> marks.forEach(mark -> client.delete(mark.cache, mark.path, CallHandler.whenDone(() -> {})));
        return Mark.allReady(marks)
                .whenComplete((nothing, failure) -> client.context.lock().run(show));
    }

    @Override
    public List<CachePaths> caches() {
        return keys.keySet().stream().map(writer -> writer.cache).toList();
    }

    @Override
    public Command command(boolean isShort) {
        keys.forEach((writer, its) -> puts.put(writer, writer.put(isShort ? CacheKeys.ALL : its)));
        ElementCommand.Put first = puts.values().iterator().next();
        if (puts.size() == 1) {
            return first;
        }
        List<Transaction.Operation> changes = new ArrayList<>();
        puts.values().forEach(put -> changes.add(new Transaction.Operation.Change(put)));
        return new Transaction(first.namespace(), List.of(), changes, List.of());
    }

    @Override
    public void written(Result result) {
        puts.forEach((writer, put) -> writer.wasPut(put, Result.revisionOf(result)));
    }

    @Override
    public String toString() {
        return Broadcast.nameOf(caches());
    }
}
