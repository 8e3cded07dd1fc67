package io.whatnot.spring.leases;

import io.whatnot.client.Consistency;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * What the instances know of a job besides its last successful run, in two elements below its path. Only the holder of the job's
 * lease writes them.
 */
record JobProgress(Supplier<Namespace> namespace, String path) {
    /** A run that kills its process must not kill every new one. */
    private static final int ATTEMPTS_MAX = 10;

    /** An expiry needs no right to delete. */
    private static final Put SOON_GONE = Put.with().ttl(Duration.ofMillis(100));

    private record Started(Instant due, int attempts) {}

    void start(Instant due) throws InterruptedException {
        int attempts = started(namespace.get().get(startedPath()))
                .filter(before -> before.due.equals(due))
                .map(Started::attempts)
                .orElse(0);
        namespace.get().put(startedPath(), Value.of(due + " " + (attempts + 1)));
    }

    /** The run has succeeded, or has failed by itself, so a new instance must not resume it. */
    void finish() throws InterruptedException {
        namespace.get().put(startedPath(), Value.NONE, SOON_GONE);
    }

    /** The scheduled time of a run that has started and not finished. It may still be running. */
    CompletableFuture<Optional<Instant>> unfinished() {
        return namespace
                .get()
                .getAsync(startedPath(), Consistency.LINEARIZABLE)
                .thenApply(element -> started(element)
                        .filter(run -> run.attempts < ATTEMPTS_MAX)
                        .map(Started::due));
    }

    private String startedPath() {
        return below("@started");
    }

    /** No escaped text has such a name, so it is no other job's path. */
    private String below(String name) {
        return AbsolutePath.parse(path).resolve(SubPath.of(name)).toString();
    }

    private static Optional<Started> started(Optional<ElementView> element) {
        return element.map(found -> found.value().text().split(" ", -1))
                .filter(words -> words.length == 2 && words[1].matches("[0-9]{1,9}"))
                .flatMap(words -> time(words[0]).map(due -> new Started(due, Integer.parseInt(words[1]))));
    }

    /** When the last run with a fixed delay has ended, by the clock of its instance. */
    Optional<Instant> ended() throws InterruptedException {
        return namespace
                .get()
                .get(below("@ended"))
                .flatMap(found -> time(found.value().text()));
    }

    void end(Instant now) throws InterruptedException {
        namespace.get().put(below("@ended"), Value.of(now.toString()));
    }

    private static Optional<Instant> time(String text) {
        try {
            return Optional.of(Instant.parse(text));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
