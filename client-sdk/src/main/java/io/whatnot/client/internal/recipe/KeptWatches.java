package io.whatnot.client.internal.recipe;

import io.whatnot.client.Namespace;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.watch.ClosableListener;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets the kept elements of a client share watches. The first ones have a watch each, which hears of nothing else. All
 * further ones share one watch for the deletions in their namespace, so a client can keep any number.
 *
 * <p>A shared watch silently leaves out what the user may not watch. So each element still starts a watch of its own, to
 * prove that right, and closes it after its first put. New rights end the shared watch, which is a gap.
 *
 * <p>Only a few of these elements start or put at a time, so that the client's other requests don't queue behind them all.
 * Guarded by the client lock.
 */
final class KeptWatches {
    /** How many elements keep their own watch, and how many others may have their turn. */
    private static final int OWN_MAX = 100;

    private static final int TURNS_MAX = 400;

    private final ClientContext context;

    /** Only reports that elements have to wait for their turn to come back. */
    private final Retries returning;

    private final Set<PutAgain> withOwnWatch = new HashSet<>();
    private final Set<PutAgain> inTurn = new HashSet<>();
    private final Set<PutAgain> waiting = new LinkedHashSet<>();
    private final Map<String, Shared> shared = new HashMap<>();

    KeptWatches(ClientContext context) {
        this.context = context;
        this.returning = new Retries(context, context.logger(PutAgain.class), "the keeping of many elements", () -> {});
    }

    /** Lets an element begin, now or later. */
    void add(PutAgain kept) {
        if (withOwnWatch.size() < OWN_MAX) {
            withOwnWatch.add(kept);
            kept.takeTurn();
        } else {
            shared.computeIfAbsent(kept.namespace.name(), name -> new Shared(kept.namespace))
                    .add(kept);
        }
    }

    boolean hasOwnWatch(PutAgain kept) {
        return withOwnWatch.contains(kept);
    }

    /** Ends the turn of an element. */
    void putHasEnded(PutAgain kept) {
        if (inTurn.remove(kept)) {
            giveTurns();
        }
    }

    private void mayBeGone(Stream<PutAgain> elements) {
        elements.filter(PutAgain::hasBegunToPut).forEach(waiting::add);
        giveTurns();
        if (!waiting.isEmpty()) {
            returning.hindered("some have been deleted, and wait for their turn to be put again");
        }
    }

    void remove(PutAgain kept) {
        Shared watch = shared.get(kept.namespace.name());
        if (!withOwnWatch.remove(kept) && watch != null) {
            waiting.remove(kept);
            inTurn.remove(kept);
            watch.remove(kept);
            giveTurns();
        }
    }

    private void giveTurns() {
        while (inTurn.size() < TURNS_MAX && !waiting.isEmpty()) {
            PutAgain next = waiting.iterator().next();
            waiting.remove(next);
            inTurn.add(next);
            next.takeTurn();
        }
        if (waiting.isEmpty()) {
            returning.succeeded();
        }
    }

    /** The watch of one namespace. After a gap, all its elements put themselves again. */
    private final class Shared {
        private final Namespace namespace;
        private final String description;
        private final Retries retries;
        private final Map<AbsolutePath, List<PutAgain>> members = new HashMap<>();

        /** The members that wait for the first start of the watch; null once it has started. */
        private @Nullable Set<PutAgain> early = new LinkedHashSet<>();

        private @Nullable WatchSubscription watch;
        private boolean hasGap;

        Shared(Namespace namespace) {
            this.namespace = namespace;
            this.description = "the watch of the kept elements in " + namespace.name();
            this.retries = new Retries(context, context.logger(PutAgain.class), description, this::watch);
        }

        void add(PutAgain kept) {
            boolean isFirst = members.isEmpty();
            members.computeIfAbsent(kept.path, path -> new ArrayList<>(1)).add(kept);
            (early == null ? waiting : early).add(kept);
            if (isFirst) {
                watch().started().whenComplete((at, failure) -> context.lock().run(() -> started(failure)));
            }
            giveTurns();
        }

        private void started(@Nullable Throwable failure) {
            List<PutAgain> ready = List.copyOf(Objects.requireNonNull(early));
            early = null;
            if (failure == null) {
                waiting.addAll(ready);
                giveTurns();
            } else {
                ready.forEach(kept -> kept.failToStart(failure));
            }
        }

        void remove(PutAgain kept) {
            if (early != null) {
                early.remove(kept);
            }
            members.computeIfPresent(kept.path, (path, all) -> all.remove(kept) && all.isEmpty() ? null : all);
            if (members.isEmpty()) {
                shared.remove(namespace.name());
                retries.stop();
                closeWatch();
            }
        }

        private void closeWatch() {
            if (watch != null) {
                context.lock().later(watch::close);
                watch = null;
            }
        }

        private WatchSubscription watch() {
            watch = namespace
                    .watch("/")
                    .recursive()
                    .changes(Change.DELETED, Change.PRUNED)
                    .startInBackground(new Listener());
            return watch;
        }

        private final class Listener implements ClosableListener {
            @Override
            public String description() {
                return description;
            }

            @Override
            public void clientClosed(WhatnotException why) {} // no thread waits for it

            @Override
            public boolean handlesGaps() {
                return true;
            }

            @Override
            public void resynced(Revision last, Revision now) {
                context.lock().run(() -> hasGap = true);
            }

            @Override
            public void progress(Revision upTo) {
                context.lock().run(() -> {
                    retries.succeeded();
                    if (hasGap) {
                        hasGap = false;
                        mayBeGone(members.values().stream().flatMap(List::stream));
                    }
                });
            }

            @Override
            public void events(Revision at, List<WatchEvent> events) {
                context.lock()
                        .run(() -> mayBeGone(events.stream()
                                .flatMap(event -> members.getOrDefault(event.path(), List.of()).stream())));
            }

            @Override
            public void ended(WhatnotException why) {
                context.lock().run(() -> {
                    closeWatch(); // withdraws its report from health()
                    hasGap = true;
                    if (!members.isEmpty()) {
                        retries.failed(why.getMessage());
                    }
                });
            }
        }
    }
}
