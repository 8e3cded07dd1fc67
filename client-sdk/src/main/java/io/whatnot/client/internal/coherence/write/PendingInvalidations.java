package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.internal.base.Futures;
import io.whatnot.client.internal.recipe.Retries;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.ErrorCode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The keys whose data has changed, but whose invalidation has failed. The client repeats it until it succeeds, and its log and health
 * tell of that. Keys that belong together stay together, and each cache is in one batch. Guarded by the client lock.
 */
final class PendingInvalidations {
    /** For each cache. Beyond it, the cache is emptied. */
    private static final int KEYS_MAX = 1_000;

    private static final Duration WAIT = Duration.ofMinutes(1);

    private final Writing client;

    /** Each cache here counts as one running change. */
    private final Map<Registration, Batch> batches = new LinkedHashMap<>();

    PendingInvalidations(Writing client) {
        this.client = client;
    }

    void add(Map<Registration, CacheKeys> failed, Throwable why) {
        if (isDeniedTogether(failed, why)) { // one cache must not hold up the others
            failed.forEach((cache, keys) -> add(Map.of(cache, keys), why));
            return;
        }
        List<Batch> related = failed.keySet().stream()
                .map(batches::get)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        Batch batch = related.isEmpty() ? new Batch(new Invalidation(failed), why) : related.get(0);
        related.stream().skip(1).forEach(other -> batch.add(other.end()));
        batch.add(failed);
    }

    private static boolean isDeniedTogether(Map<Registration, CacheKeys> keys, Throwable why) {
        return keys.size() > 1 && Futures.hasCode(why, ErrorCode.PERMISSION_DENIED);
    }

    void stop() {
        batches.values().forEach(batch -> batch.retries.stop());
    }

    private final class Batch {
        /** Those of the running attempt, and those that have come since. */
        private final Map<Registration, CacheKeys> all = new LinkedHashMap<>();

        private final Map<Registration, CacheKeys> unsent = new LinkedHashMap<>();
        private final Retries retries;

        Batch(Invalidation first, Throwable why) {
            this.retries = client.retries(
                    PendingInvalidations.class, "the invalidation of changed keys in " + first, this::send);
            failed(why);
        }

        void add(Map<Registration, CacheKeys> more) {
            more.forEach((cache, keys) -> {
                if (batches.put(cache, this) == null) {
                    cache.changeBegins();
                }
                all.merge(cache, keys, Batch::bounded);
                unsent.merge(cache, keys, Batch::bounded);
            });
        }

        private static CacheKeys bounded(CacheKeys some, CacheKeys more) {
            CacheKeys both = some.and(more);
            return both.size() > KEYS_MAX ? CacheKeys.ALL : both;
        }

        private void send() {
            unsent.clear();
            new Invalidation(all)
                    .send(client, WAIT)
                    .whenComplete((nothing, failure) -> client.context.lock().run(() -> answered(failure)));
        }

        private void answered(@Nullable Throwable failure) {
            if (all.isEmpty()) {
                return; // another batch has taken its keys
            }
            if (failure == null) {
                Map<Registration, CacheKeys> rest = new LinkedHashMap<>(unsent);
                retries.succeeded();
                end();
                if (!rest.isEmpty()) {
                    add(rest);
                    retries.after(0);
                }
            } else if (isDeniedTogether(all, failure)) {
                PendingInvalidations.this.add(end(), Futures.causeOf(failure));
            } else {
                failed(Futures.causeOf(failure));
            }
        }

        private void failed(Throwable why) {
            retries.failed(why.getMessage() + ". Other processes may serve old values meanwhile");
        }

        /** Gives up its keys. */
        Map<Registration, CacheKeys> end() {
            Map<Registration, CacheKeys> keys = new LinkedHashMap<>(all);
            for (Registration cache : keys.keySet()) {
                batches.remove(cache);
                cache.changeEnds();
            }
            all.clear();
            unsent.clear();
            retries.stop();
            return keys;
        }
    }
}
