package io.whatnot.client.internal.recipe;

import io.whatnot.client.ClusterLatch;
import io.whatnot.client.Consistency;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.watch.ClosableListener;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A latch whose count is the value of an element. */
public final class CountingLatch implements ClusterLatch {
    /** How long a caller whose time-out has passed still waits for the answer of the cluster. */
    private static final long ANSWER_MILLIS = 1_000;

    private final Namespace namespace;
    private final String path;
    private final long initial;

    public CountingLatch(Namespace namespace, AbsolutePath path, long initial) {
        if (initial < 0) {
            throw new IllegalArgumentException("the count of a latch is " + initial + ", but must be at least 0");
        }
        this.namespace = namespace;
        this.path = path.toString();
        this.initial = initial;
    }

    @Override
    public void countDown() throws InterruptedException {
        boolean interrupted = Thread.interrupted(); // an interrupted worker must still count down in its finally block
        try {
            decrement();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void decrement() throws InterruptedException {
        while (true) {
            Optional<ElementView> found = namespace.get(path);
            long count = count(found);
            if (count == 0) {
                return;
            }
            Put unchanged = found.isPresent()
                    ? Put.with().ifModRevision(found.get().modRevision())
                    : Put.with().ifAbsent();
            try {
                namespace.put(path, Value.of(Long.toString(count - 1)), unchanged);
                return;
            } catch (WhatnotException e) {
                if (e.code() != ErrorCode.CONDITION_FAILED
                        && e.code() != ErrorCode.ELEMENT_EXISTS
                        && e.code() != ErrorCode.NO_SUCH_ELEMENT) {
                    throw e;
                }
                // another caller counted down in the meantime; retry
            }
        }
    }

    @Override
    public long count() throws InterruptedException {
        return count(namespace.get(path));
    }

    private long count(Optional<ElementView> found) {
        return count(found.map(ElementView::value).orElse(Value.NONE));
    }

    /** An element without a value, such as one registered by a put below it, still has the initial count. */
    private long count(Value value) {
        if (value.equals(Value.NONE)) {
            return initial;
        }
        try {
            return Long.parseUnsignedLong(value.text());
        } catch (NumberFormatException e) {
            throw new IllegalStateException(
                    "the element at " + path + " is not a latch: its value is not a number; use another path", e);
        }
    }

    @Override
    public boolean await(Duration atMost) throws InterruptedException {
        long nanos = TimeUnit.NANOSECONDS.convert(Objects.requireNonNull(atMost, "atMost must not be null"));
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (nanos <= 0) {
            return count() == 0;
        }
        CompletableFuture<Boolean> open = new CompletableFuture<>();
        WatchSubscription watch = watch(open);
        try (watch) {
            // A watch may start late or lag, so only a read proves that the latch is still closed.
            return isTrueWithin(open, nanos)
                    || isTrueWithin(
                            namespace.getAsync(path, Consistency.LINEARIZABLE).thenApply(found -> count(found) == 0),
                            TimeUnit.MILLISECONDS.toNanos(ANSWER_MILLIS));
        }
    }

    private WatchSubscription watch(CompletableFuture<Boolean> open) {
        return namespace
                .watch(path)
                .changes(Change.ADDED, Change.EDITED)
                .initialState()
                .startInBackground(new ClosableListener() {
                    @Override
                    public String description() {
                        return "the latch " + path + " in " + namespace.name();
                    }

                    @Override
                    public void initialState(Revision at, List<ElementView> elements) {
                        see(elements.isEmpty() ? Value.NONE : elements.get(0).value());
                    }

                    @Override
                    public void events(Revision at, List<WatchEvent> events) {
                        for (WatchEvent event : events) {
                            if (event.value() != null) {
                                see(event.value());
                            }
                        }
                    }

                    private void see(Value value) {
                        try {
                            if (count(value) == 0) {
                                open.complete(true);
                            }
                        } catch (IllegalStateException e) {
                            open.completeExceptionally(e);
                        }
                    }

                    @Override
                    public void ended(WhatnotException why) {
                        open.completeExceptionally(why);
                    }

                    @Override
                    public void clientClosed(WhatnotException why) {
                        open.completeExceptionally(why);
                    }
                });
    }

    private static boolean isTrueWithin(CompletableFuture<Boolean> answer, long nanos) throws InterruptedException {
        try {
            return answer.get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            return Errors.await(answer); // throws the cause
        }
    }

    @Override
    public String toString() {
        return "latch at " + path;
    }
}
