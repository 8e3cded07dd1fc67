package io.whatnot.client.internal.coherence;

import io.whatnot.client.Compare;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseStamp;
import io.whatnot.client.Op;
import io.whatnot.core.model.Result;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What a reader gets from the cluster for a new term of a stripe.
 *
 * @param stamp that of the SHARED lease
 * @param reading the notes, read after the grant. They count only if the stamp is still valid. Null if they could not be read
 * @param unread the reason why the read failed; null if it did not
 */
record Renewal(
        LeaseStamp stamp,
        @Nullable Reading reading,
        @Nullable Throwable unread) {
    /** A reader stays in the queue while a writer works, so that it has the lease as soon as possible. */
    private static final Duration WAIT = Duration.ofMinutes(1);

    /** @param id that of the notes, if they have to be created */
    static CompletableFuture<Renewal> ask(Place place, int stripe, long id) {
        return place.namespace()
                .lease(place.stripe(stripe))
                .shared()
                .cached()
                .label("reader of a cache")
                .waitTimeout(WAIT)
                .acquireAsync()
                .thenCompose(use -> granted(use, place, stripe, id));
    }

    private static CompletableFuture<Renewal> granted(LeaseContext use, Place place, int stripe, long id) {
        LeaseStamp stamp = use.stamp();
        use.releaseAsync(); // an idle lease delays no writer
        if (!stamp.isValid()) {
            return CompletableFuture.completedFuture(new Renewal(stamp, null, null));
        }
        // A transaction, because its answer tells the epoch. It creates missing notes, because their absence proves
        // nothing.
        String notes = place.notes(stripe);
        return place.namespace()
                .transact()
                .when(Compare.exists(notes))
                .then(Op.get(notes))
                .otherwise(Op.put(notes, Notes.beginning(id, 1).value()), Op.get(notes))
                .commitAsync()
                .handle((done, failure) -> new Renewal(stamp, failure == null ? readingIn(done) : null, failure));
    }

    private static @Nullable Reading readingIn(Result.Transacted done) {
        return done.result(done.results().size() - 1, Result.Found.class)
                .element()
                .map(element -> Reading.of(element, done.revision()))
                .orElse(null);
    }
}
