package io.whatnot.client.internal.recipe;

import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.Topic;
import io.whatnot.client.WatchListener;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.TopicPaths;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** A topic whose messages are the puts of one element. Its ttl frees the memory of the last. */
public final class WatchedTopic<V> implements Topic<V> {
    private static final Put PASSING = Put.with().ttl(Duration.ofSeconds(1));

    private final Namespace namespace;
    private final String element;
    private final Function<V, Value> encode;
    private final Function<Value, V> decode;

    public WatchedTopic(Namespace namespace, AbsolutePath path, Function<V, Value> encode, Function<Value, V> decode) {
        this.namespace = namespace;
        this.element = TopicPaths.messageOf(path).toString();
        this.encode = encode;
        this.decode = decode;
    }

    @Override
    public void publish(V message) throws InterruptedException {
        namespace.put(element, valueOf(message), PASSING);
    }

    @Override
    public CompletableFuture<Void> publishAsync(V message) {
        return namespace.putAsync(element, valueOf(message), PASSING).thenRun(() -> {});
    }

    private Value valueOf(V message) {
        return encode.apply(Objects.requireNonNull(message, "the message must not be null"));
    }

    @Override
    public WatchSubscription subscribe(Consumer<? super V> onMessage, Runnable onGap) throws InterruptedException {
        Objects.requireNonNull(onMessage, "onMessage must not be null");
        Objects.requireNonNull(onGap, "onGap must not be null; if lost messages don't matter, pass () -> {}");
        WatchSubscription watch = namespace
                .watch(element)
                .changes(Change.ADDED, Change.EDITED)
                .startInBackground(new Subscriber<>(decode, onMessage, onGap));
        try {
            Errors.await(watch.started());
            return watch;
        } catch (InterruptedException | RuntimeException e) {
            watch.close();
            throw e;
        }
    }

    private record Subscriber<V>(Function<Value, V> decode, Consumer<? super V> onMessage, Runnable onGap)
            implements WatchListener {
        @Override
        public void events(Revision at, List<WatchEvent> events) {
            events.forEach(event -> onMessage.accept(read(event)));
        }

        private V read(WatchEvent event) {
            try {
                return decode.apply(Objects.requireNonNullElse(event.value(), Value.NONE));
            } catch (RuntimeException e) {
                onGap.run();
                throw new IllegalArgumentException(
                        "a message of " + event.actor() + " counts as lost, because the topic's codec can't read it: "
                                + e.getMessage(),
                        e);
            }
        }

        @Override
        public void resynced(Revision last, Revision now) {
            onGap.run();
        }

        @Override
        public void ended(WhatnotException why) {
            onGap.run();
        }
    }
}
