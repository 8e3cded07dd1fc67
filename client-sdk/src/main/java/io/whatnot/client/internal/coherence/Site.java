package io.whatnot.client.internal.coherence;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;

/**
 * What a client does for the cache at one path, so that a writer that fails leaves no stale value. It lasts as long as the client,
 * and serves all cache objects of that path. Guarded by the client lock.
 */
final class Site {
    final Sites all;
    final Place place;
    final Registration registration;
    final Debt debt;
    final WritersWatch writers;

    /** Caches have no end, so the application may simply forget one. */
    private final Set<Coherence> readers = Collections.newSetFromMap(new WeakHashMap<>());

    /** The changes of the data that have begun, and whose keys are neither invalidated nor owed. */
    private int changes;

    Site(Sites all, Place place) {
        this.all = all;
        this.place = place;
        this.registration = new Registration(this);
        this.debt = new Debt(this);
        this.writers = new WritersWatch(this);
    }

    void add(Coherence reader) {
        readers.add(reader);
    }

    /** Outdates all entries of this client. */
    void dropAll() {
        List.copyOf(readers).forEach(reader -> reader.forget(new Written.AllKeys()));
    }

    void changeBegins() {
        changes++;
    }

    void changeEnds() {
        changes--;
    }

    /** Takes the lock. */
    long random() {
        return all.context.lock().get(() -> all.context.random().nextLong());
    }

    /** A registration that stays is deleted with the session, which makes all readers drop the cache. */
    CompletableFuture<?> leave() {
        boolean owesNothing = changes == 0 && debt.isEmpty();
        writers.stop();
        debt.stop();
        return registration.stop(owesNothing);
    }
}
