package io.whatnot.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends small messages to all processes that listen now. Each subscriber gets each message once, and all get them in the same order. A
 * subscriber that may have missed some is told so. Later subscribers don't get earlier messages. Thread-safe.
 *
 * <pre>{@code
 * Topic<String> logouts = shop.topic("/topics/logouts", Codec.text());
 * logouts.subscribe(sockets::closeOf, sockets::checkAll);
 * logouts.publish("user-17");
 * }</pre>
 *
 * <p>A message is a put of the element {@code PATH/topic-message}, which is deleted a second later, from feature level 14 on with the
 * parents that it has created. So publishers need the right WRITE there, and subscribers WATCH. The limit for the size of values applies.
 * Like any change, a message stays in the namespace's history for a while, where a watch from an earlier revision finds it.
 *
 * @param <V> the type of the messages
 */
public interface Topic<V> {
    /**
     * Returns when the message has its place in the order. It does not wait for the subscribers.
     *
     * @throws IllegalArgumentException if the codec refuses the message
     * @throws WhatnotException if it has failed. With the outcome UNKNOWN, the subscribers may get the message
     */
    void publish(V message) throws InterruptedException;

    /** Like {@link #publish}, without blocking. Messages whose calls overlap can get any order. */
    CompletableFuture<Void> publishAsync(V message);

    /**
     * Gets all messages that are published after this call has returned, also by this process, until you close the result. Both callbacks
     * run one at a time on a thread of the SDK, and may block. Their exceptions are logged.
     *
     * @param onGap runs in place of messages that may be lost: after a long outage, if the subscriber is too slow, if the cluster has
     *     lost its memory, or if the codec can't read one. It also runs if the subscription {@linkplain WatchListener#ended ends} by itself
     * @throws WhatnotException if it has not begun within the request time-out, or was refused. There is no subscription then
     */
    WatchSubscription subscribe(Consumer<? super V> onMessage, Runnable onGap) throws InterruptedException;
}
