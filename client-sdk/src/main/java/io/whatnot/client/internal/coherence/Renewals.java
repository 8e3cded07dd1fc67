package io.whatnot.client.internal.coherence;

import io.whatnot.client.Compare;
import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.LeaseStamp;
import io.whatnot.client.Op;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Gets a reader the lease and the notes of a stripe. A client that has many idle leases takes one lease for the whole cache instead,
 * so that it needs no more than it can keep. Each write recalls that lease, and the reader then lists the notes of all stripes.
 */
final class Renewals {
    /** A reader stays in the queue while a writer works, so that it has the lease as soon as possible. */
    private static final Duration WAIT = Duration.ofMinutes(1);

    /**
     * A lease on all stripes.
     *
     * @param readings the notes that existed after the grant, by their paths
     */
    private record Whole(LeaseStamp stamp, Map<String, Reading> readings) {
        static final Whole NONE = new Whole(() -> false, Map.of());
    }

    private final Site site;
    private final Place place;
    private final AtomicReference<CompletableFuture<Whole>> whole =
            new AtomicReference<>(CompletableFuture.completedFuture(Whole.NONE));

    Renewals(Site site, Place place) {
        this.site = site;
        this.place = place;
    }

    /** Completes only when the client watches the writers, so that it notices each one that dies after a load. */
    CompletableFuture<Renewal> ask(int stripe) {
        CompletableFuture<Void> watching = site.all.context.lock().get(site.writers::start);
        CompletableFuture<Renewal> renewal = stripe == KeyHash.UNKNOWN.stripe()
                ? stampOf(place.namespace().lease(place.stripes()).prefix().waitTimeout(WAIT))
                        .thenApply(stamp -> new Renewal(stamp, null, null))
                : whole().thenCompose(all -> all.stamp.isValid() ? under(all, stripe) : alone(stripe));
        return renewal.thenCombine(watching, (got, nothing) -> got);
    }

    // ---- the lease of a stripe

    private CompletableFuture<Renewal> alone(int stripe) {
        return stampOf(place.namespace().lease(place.stripe(stripe)).waitTimeout(WAIT))
                .thenCompose(stamp -> readNotes(stamp, stripe));
    }

    private static CompletableFuture<LeaseStamp> stampOf(LeaseRequest request) {
        return request.shared()
                .cached()
                .label("reader of a cache")
                .acquireAsync()
                .thenApply(Renewals::idle);
    }

    private static LeaseStamp idle(LeaseContext use) {
        LeaseStamp stamp = use.stamp();
        use.releaseAsync(); // an idle lease delays no writer
        return stamp;
    }

    /** Creates missing notes, because their absence proves nothing. */
    private CompletableFuture<Renewal> readNotes(LeaseStamp stamp, int stripe) {
        if (!stamp.isValid()) {
            return CompletableFuture.completedFuture(new Renewal(stamp, null, null));
        }
        String notes = place.notes(stripe);
        return place.namespace()
                .transact()
                .when(Compare.exists(notes))
                .then(Op.get(notes))
                .otherwise(Op.put(notes, Notes.beginning(site.random(), 1).value()), Op.get(notes))
                .commitAsync()
                .handle((done, failure) -> new Renewal(stamp, failure == null ? readingIn(done) : null, failure));
    }

    private static @Nullable Reading readingIn(Result.Transacted done) {
        return done.result(done.results().size() - 1, Result.Found.class)
                .element()
                .map(element -> Reading.of(element, done.revision()))
                .orElse(null);
    }

    // ---- the lease of the whole cache

    private CompletableFuture<Renewal> under(Whole all, int stripe) {
        Reading listed = all.readings.get(place.notes(stripe));
        return listed == null
                ? readNotes(all.stamp, stripe)
                : CompletableFuture.completedFuture(new Renewal(all.stamp, listed, null));
    }

    /** Never fails. */
    private CompletableFuture<Whole> whole() {
        CompletableFuture<Whole> latest = Objects.requireNonNull(whole.get());
        if (!latest.isDone() || latest.join().stamp.isValid() || !site.all.hasManyIdleLeases()) {
            return latest;
        }
        CompletableFuture<Whole> next = new CompletableFuture<>();
        if (!whole.compareAndSet(latest, next)) {
            return Objects.requireNonNull(whole.get());
        }
        // It never waits, because it would keep the writers of other stripes waiting behind it.
        CompletableFuture.completedFuture(place.stripes()) // so that an exception also ends the attempt
                .thenCompose(
                        all -> stampOf(place.namespace().lease(all).prefix().waitTimeout(Duration.ZERO)))
                .thenCompose(this::listNotes)
                .whenComplete((got, failure) -> next.complete(failure == null ? got : Whole.NONE));
        return next;
    }

    /** Notes that the first page lacks are read one by one. */
    private CompletableFuture<Whole> listNotes(LeaseStamp stamp) {
        AbsolutePath notes = AbsolutePath.parse(place.allNotes());
        Query list = new Query.List(place.namespace().name(), notes, false, true, notes, KeyHash.STRIPES, 0);
        return site.all
                .requests
                .forUser(site.all.requests.read(list, Consistency.LINEARIZABLE, Result.Page.class))
                .handle((page, failure) -> new Whole(stamp, failure == null ? readingsIn(page) : Map.of()));
    }

    private static Map<String, Reading> readingsIn(Result.Page page) {
        Map<String, Reading> readings = new HashMap<>();
        for (ElementView element : page.elements()) {
            Reading reading = Reading.of(element, page.revision());
            if (reading != null) {
                readings.put(element.path().toString(), reading);
            }
        }
        return readings;
    }
}
