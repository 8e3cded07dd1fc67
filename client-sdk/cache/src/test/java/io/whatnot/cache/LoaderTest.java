package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Loaders that throw, block or use the cache. */
final class LoaderTest extends Processes {
    private final CompletableFuture<Boolean> goOn = new CompletableFuture<>();

    /** Returns when the loader has read the database, and blocks it until {@link #goOn}. */
    private Future<String> blockedGet() {
        CompletableFuture<Boolean> hasRead = new CompletableFuture<>();
        Future<String> value = inThread(() -> reader.get(KEY, key -> {
            String read = load(key);
            hasRead.complete(true);
            goOn.join();
            return read;
        }));
        hasRead.join();
        return value;
    }

    /** Returns when the read waits for the running load. */
    private Future<String> sharingGet() {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        Future<String> value = inThread(() -> {
            thread.complete(Thread.currentThread());
            return reader.get(KEY);
        });
        until(() -> reader.stats().misses() == 2 && thread.join().getState() == Thread.State.TIMED_WAITING);
        return value;
    }

    @Test
    void aBlockedLoadDelaysNoWriterAndIsNeitherSharedNorStoredAfterTheWrite() throws Exception {
        Future<String> slow = blockedGet();

        writer.update(KEY, () -> change(KEY));

        assertThat(reader.get(KEY)).isEqualTo("new");
        goOn.complete(true);
        assertThat(slow.get()).isEqualTo("old");
        assertThat(reader.getIfPresent(KEY)).isEqualTo("new");
    }

    @Test
    void aLoadThatEndsBeforeTheReaderHasSeenTheNoteIsNotServed() throws Exception {
        Future<String> slow = blockedGet();
        writer.update(KEY, () -> change(KEY));
        goOn.complete(true);
        slow.get();

        assertThat(reader.get(KEY)).isEqualTo("new");
    }

    @Test
    void threadsShareALoad() throws Exception {
        Future<String> first = blockedGet();
        Future<String> second = sharingGet();

        goOn.complete(true);

        assertThat(second.get()).isEqualTo(first.get());
        assertThat(loads).containsExactly(KEY);
    }

    @Test
    void aThreadLoadsForItselfIfTheSharedLoadFails() throws Exception {
        Future<String> first = blockedGet();
        Future<String> second = sharingGet();

        goOn.completeExceptionally(new SQLException("no connection"));

        assertThatThrownBy(first::get).hasRootCauseMessage("no connection");
        assertThat(second.get()).isEqualTo("old");
    }

    @Test
    void aFailedLoadStoresNothing() {
        assertThatThrownBy(() -> reader.get(KEY, key -> {
                    throw new SQLException("no connection");
                }))
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(SQLException.class);

        assertThat(reader.get(KEY)).isEqualTo("old");
    }

    @Test
    void aLoaderMayReadItsOwnKeyAndOthers() {
        assertThat(reader.get(KEY, key -> reader.get(key) + " " + reader.get(NEIGHBOUR)))
                .isEqualTo("old old");
    }

    @Test
    void aLoaderMayUpdateItsOwnKey() {
        reader.get(KEY, key -> {
            String read = load(key);
            reader.update(key, () -> change(key));
            return read;
        });

        assertThat(reader.get(KEY)).isEqualTo("new");
    }

    @Test
    @SuppressWarnings("NullAway") // it does not follow nullable type arguments
    void nullIsAValue() {
        CoherentCache<Long, @Nullable String> cache = builder(readerClient).<Long, @Nullable String>build();

        assertThat(cache.get(KEY, key -> null)).isNull();

        assertThat(cache.get(KEY, key -> "loaded again")).isNull();
        assertThatThrownBy(() -> cache.get(NEIGHBOUR)).hasMessageContaining("has no loader");
    }

    @Test
    void theSizeIsBounded() {
        CoherentCache<Long, String> cache =
                builder(readerClient).maximumSize(10).keyText(key -> "").build(this::load);

        LongStream.range(0, 1_000).forEach(cache::get);

        until(() -> cache.stats().size() == 10);
    }

    @Test
    void entriesExpire() {
        CoherentCache<Long, String> cache =
                builder(readerClient).expireAfterWrite(Duration.ofMillis(1)).build(this::load);
        cache.get(KEY);

        change(KEY);

        until(() -> cache.get(KEY).equals("new"));
    }
}
