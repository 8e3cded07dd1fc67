package io.whatnot.client.internal.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.SubtreeCache;
import io.whatnot.client.SubtreeDigest;
import io.whatnot.client.internal.base.ClientLock;
import io.whatnot.client.internal.callback.Mailbox;
import io.whatnot.client.internal.recipe.CacheContents.Cached;
import io.whatnot.core.model.Revision;
import io.whatnot.core.state.map.Edit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

/** The listener's thread can run at any time. */
final class CacheListenerTest {
    private CacheContents<String> contents = CacheContents.empty();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> notified = new ArrayList<>();
    private final ClientLock lock = new ClientLock(NOPLogger.NOP_LOGGER, Runnable::run);
    private final CacheListener<String> listener = new CacheListener<>(
            (at, changes) -> changes.forEach(change -> notified.add(change.path())),
            lock,
            new Mailbox(NOPLogger.NOP_LOGGER, "the test's cache", lock, tasks::add, Revision.NONE));

    private void publish(String path) {
        contents = contents.with(
                new Edit(),
                path,
                new Cached<>(new SubtreeCache.Versioned<>("value", 1, Revision.NONE), new SubtreeDigest(1), null));
    }

    private void runListener() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void aListenerGetsEveryChangeOnceWheneverItsThreadRuns() {
        Random random = new Random(1);
        List<String> published = new ArrayList<>();
        lock.run(() -> listener.changed(contents, null));
        for (int i = 0; i < 100; i++) {
            String path = "/" + i;
            published.add(path);
            publish(path);
            if (random.nextBoolean()) {
                runListener();
            }
            lock.run(() -> listener.changed(contents, Set.of(path)));
            if (random.nextBoolean()) {
                runListener();
            }
        }
        runListener();
        assertThat(notified).containsExactlyInAnyOrderElementsOf(published);
    }

    @Test
    void aListenerThatIsAddedDuringAChangeGetsTheOlderValuesToo() {
        publish("/a");
        publish("/b");
        lock.run(() -> listener.changed(contents, Set.of("/b")));
        runListener();
        assertThat(notified).containsExactly("/a", "/b");
    }
}
