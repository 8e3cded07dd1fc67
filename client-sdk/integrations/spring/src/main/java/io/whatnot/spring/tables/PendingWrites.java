package io.whatnot.spring.tables;

import io.whatnot.cache.internal.CacheTransaction;
import io.whatnot.cache.internal.Evictions;
import io.whatnot.spring.cache.Adapter;
import io.whatnot.spring.cache.NamedCache;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The caches whose tables one connection has changed in its transaction. This process is known as their writer meanwhile. The methods throw
 * what the application's handler throws.
 */
final class PendingWrites {
    private volatile Set<NamedCache> caches = Set.of();
    private volatile Evictions evictions = new Evictions();

    boolean isEmpty() {
        return caches.isEmpty();
    }

    boolean has(String name) {
        for (NamedCache cache : caches) {
            if (cache.name().equals(name)) {
                return true;
            }
        }
        return false;
    }

    /** For a change that has been made already. */
    void add(Set<NamedCache> more) {
        if (!caches.containsAll(more)) {
            Set<NamedCache> all = new LinkedHashSet<>(caches);
            all.addAll(more);
            caches = all;
            more.forEach(cache -> evictions.add(cache.core(), null, cache.reportOfClearing()));
        }
    }

    /** Adds the caches of a change, unless that is refused because the evictions would fail. */
    void addChecked(Set<NamedCache> more, boolean mayCommit) {
        Set<NamedCache> before = caches;
        if (before.containsAll(more) && (!mayCommit || before.isEmpty())) {
            return;
        }
        add(more);
        try {
            Adapter.await(evictions.check());
        } catch (RuntimeException refusal) {
            replace(before).drop(); // these would not be checked again
            throw refusal;
        }
    }

    /**
     * Before a commit. Returns true if it is that of Spring's transaction, which has taken the evictions. Spring would take their failure
     * for that of the commit, and its transaction sends them together with those of annotations.
     */
    boolean checkOrHandOver() {
        if (caches.iterator().next().scope() instanceof CacheTransaction transaction && transaction.isCompleting()) {
            caches.forEach(cache -> transaction.evictAtEnd(cache.core(), null, cache.reportOfClearing()));
            return true;
        }
        addChecked(Set.of(), true);
        return false;
    }

    /** @param mayGoOn whether the changes may still be uncommitted, so that it must send them again */
    void send(String after, boolean mayGoOn) {
        if (!isEmpty()) {
            Adapter.await(replace(mayGoOn ? caches : Set.of()).send(after));
        }
    }

    void hide() {
        evictions.hide();
    }

    void forget() {
        replace(Set.of()).drop();
    }

    /** Returns the former evictions. */
    private Evictions replace(Set<NamedCache> next) {
        Evictions former = evictions;
        evictions = new Evictions();
        caches = Set.of();
        add(next);
        return former;
    }
}
