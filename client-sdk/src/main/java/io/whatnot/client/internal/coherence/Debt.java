package io.whatnot.client.internal.coherence;

import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.recipe.Retries;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys whose data has changed, but whose invalidation has failed. The client repeats it until it succeeds, and its log and health
 * tell of that. Guarded by the client lock.
 */
final class Debt {
    /** Beyond it, the client owes all keys. */
    static final int KEYS_MAX = 1_000;

    private static final Duration WAIT = Duration.ofMinutes(1);

    private final Site site;
    private final ClientContext context;
    private final Retries retries;
    private final Set<KeyHash> keys = new LinkedHashSet<>();
    private boolean owesAll;

    /** Whether an attempt is running or scheduled. */
    private boolean isPaying;

    Debt(Site site) {
        this.site = site;
        this.context = site.all.context;
        this.retries = new Retries(
                context, context.logger(Debt.class), "the invalidation of changed keys in " + site.place, this::pay);
    }

    boolean isEmpty() {
        return !isPaying;
    }

    void add(Written owed, Throwable why) {
        note(owed);
        if (!isPaying) {
            isPaying = true;
            failed(why);
        }
    }

    private void note(Written owed) {
        if (owed instanceof Written.Keys some && !owesAll) {
            keys.addAll(some.keys());
        }
        if (owed instanceof Written.AllKeys || keys.size() > KEYS_MAX) {
            owesAll = true;
            keys.clear();
        }
    }

    private void failed(Throwable why) {
        if (!site.all.hasLeft()) {
            retries.failed(why.getMessage() + ". Other processes may serve old values meanwhile");
        }
    }

    private void pay() {
        Written due = owesAll ? new Written.AllKeys() : new Written.Keys(keys, site::random);
        owesAll = false;
        keys.clear();
        context.lock()
                .later(() -> Write.invalidate(site.place, due, Owners.FRESH, WAIT)
                        .whenComplete((nothing, failure) -> context.lock().run(() -> answered(due, failure))));
    }

    private void answered(Written due, @Nullable Throwable failure) {
        if (failure != null) {
            note(due);
            failed(Write.causeOf(failure));
        } else if (owesAll || !keys.isEmpty()) {
            retries.after(0);
        } else {
            isPaying = false;
            retries.succeeded();
        }
    }

    void stop() {
        retries.stop();
    }
}
