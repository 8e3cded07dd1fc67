package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.session.Requests;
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

/**
 * Keys that take effect together.
 *
 * @param keys those of at least one cache. All caches belong to one namespace of one client
 */
record Invalidation(Map<Registration, CacheKeys> keys) {
    /** Together with the longest paths, so many fit into a transaction. */
    private static final int ITEMS_MAX = 50_000;

    /** Empties the caches whose keys don't fit. */
    Invalidation {
        if (keys.size() > 1) {
            keys = new LinkedHashMap<>(keys);
            int items = 0;
            for (Map.Entry<Registration, CacheKeys> ofCache : keys.entrySet()) {
                if (items + ofCache.getValue().size() > ITEMS_MAX) {
                    ofCache.setValue(CacheKeys.ALL);
                }
                items += ofCache.getValue().size();
            }
        }
    }

    List<CachePaths> caches() {
        return keys.keySet().stream().map(writer -> writer.cache).toList();
    }

    /** Completes when all readers have the keys. Requires the client lock. */
    CompletableFuture<Void> send(Writing client, Duration wait) {
        if (keys.size() > Transaction.OPERATIONS_MAX) {
            return hideBriefly(client, wait);
        }
        Broadcast broadcast = new Broadcast(client, new Puts(this), wait);
        broadcast.send();
        return broadcast.done;
    }

    /** No command has room for so many caches. It hides all before it shows any, so that none loads an old value from another. */
    private CompletableFuture<Void> hideBriefly(Writing client, Duration wait) {
        List<Mark> marks = new ArrayList<>();
        keys.forEach((writer, itsKeys) -> marks.add(new Mark(client, writer.cache, itsKeys).put(wait)));
        return Mark.allReady(marks)
                .whenComplete((nothing, failure) -> client.context
                        .lock()
                        .run(() -> marks.forEach(
                                mark -> client.delete(mark.cache, mark.path, CallHandler.whenDone(() -> {})))));
    }

    private static final class Puts implements Broadcast.Write {
        private final Invalidation invalidation;
        private final Map<Registration, ElementCommand.Put> puts = new LinkedHashMap<>();

        Puts(Invalidation invalidation) {
            this.invalidation = invalidation;
        }

        @Override
        public List<CachePaths> caches() {
            return invalidation.caches();
        }

        @Override
        public Command command(boolean isShort) {
            invalidation.keys.forEach((writer, keys) -> puts.put(writer, writer.put(isShort ? CacheKeys.ALL : keys)));
            ElementCommand.Put first = puts.values().iterator().next();
            return puts.size() == 1
                    ? first
                    : new Transaction(
                            first.namespace(),
                            List.of(),
                            puts.values().stream()
                                    .<Transaction.Operation>map(Transaction.Operation.Change::new)
                                    .toList(),
                            List.of());
        }

        @Override
        public void written(Result result) {
            puts.forEach((writer, put) -> writer.wasPut(put, Requests.revisionOf(result)));
        }
    }

    @Override
    public String toString() {
        return Broadcast.nameOf(caches());
    }
}
