package io.whatnot.cli.bench;

import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.WatchListener;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Each worker writes an element of its own, and writes it again when all watchers have been notified. Latency is the time
 * from sending the write until the last watcher has the event.
 */
public final class Watches implements Workload {
    private static final String FOLDER = Workloads.folder("watches");

    private final List<Namespace> sessions;
    private final Value value;
    private final int watchers;
    private final List<WatchSubscription> subscriptions = new ArrayList<>();
    /** By the path of the element. */
    private final Map<String, Delivery> underWay = new ConcurrentHashMap<>();

    /** A write whose event has not reached all watchers. */
    private static final class Delivery {
        private final long startNanos = System.nanoTime();
        private final AtomicInteger missing;
        private final CompletableFuture<Long> delivered = new CompletableFuture<>();

        Delivery(int watchers) {
            missing = new AtomicInteger(watchers);
        }

        void notified() {
            if (missing.decrementAndGet() == 0) {
                delivered.complete(System.nanoTime() - startNanos);
            }
        }
    }

    /** That many watchers, each of the whole folder, spread over the sessions of these namespaces. */
    public Watches(List<Namespace> sessions, Value value, int watchers) {
        this.sessions = sessions;
        this.value = value;
        this.watchers = watchers;
    }

    @Override
    public String name() {
        return "watches";
    }

    @Override
    public void prepare(int workers) throws InterruptedException {
        if (!subscriptions.isEmpty()) {
            return;
        }
        sessions.get(0).register(FOLDER);
        for (int i = 0; i < watchers; i++) {
            subscriptions.add(sessions.get(i % sessions.size())
                    .watch(FOLDER)
                    .recursive()
                    .changes(Change.ADDED, Change.EDITED)
                    .startInBackground(new Watcher()));
        }
        subscriptions.forEach(subscription -> subscription.started().join());
    }

    @Override
    public CompletableFuture<Long> operate(int worker) {
        String path = FOLDER + "/worker" + worker;
        Delivery delivery = new Delivery(watchers);
        underWay.put(path, delivery);
        sessions.get(worker % sessions.size()).putAsync(path, value, Put.with()).whenComplete((written, failure) -> {
            if (failure != null) {
                delivery.delivered.completeExceptionally(failure);
            }
        });
        return delivery.delivered;
    }

    private final class Watcher implements WatchListener {
        @Override
        public void events(Revision at, List<WatchEvent> events) {
            for (WatchEvent event : events) {
                Delivery delivery = underWay.get(event.path().toString());
                if (delivery != null) {
                    delivery.notified();
                }
            }
        }

        @Override
        public void resynced(Revision last, Revision now) {
            fail("a watcher lost the events from revision " + last + " to " + now);
        }

        @Override
        public void ended(WhatnotException why) {
            fail("a watch has ended: " + why.getMessage());
        }

        private void fail(String why) {
            underWay.values()
                    .forEach(delivery -> delivery.delivered.completeExceptionally(new IllegalStateException(why)));
        }
    }

    @Override
    public void cleanUp() throws InterruptedException {
        subscriptions.forEach(WatchSubscription::close);
        sessions.get(0).deleteTree(FOLDER);
    }
}
