package io.whatnot.client.simulation;

import io.whatnot.client.EventMultiplexer;
import io.whatnot.client.EventMultiplexer.WhenFull;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.testing.simulation.WatchChecker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A multiplexer whose subscribers come and go. Their queues are small, so slow subscribers fill them. */
final class OpenMultiplexer implements OpenObject {
    private static final int SUBSCRIBERS_MAX = 3;
    private static final List<WhenFull> POLICIES = List.of(WhenFull.values());

    private final Application application;
    private final String namespace;
    private final String path;
    private final Map<CheckedListener, WatchSubscription> subscribers = new LinkedHashMap<>();
    private EventMultiplexer multiplexer;
    private int subscribersEver;

    OpenMultiplexer(Application application, String namespace, String path) {
        this.application = application;
        this.namespace = namespace;
        this.path = path;
        this.multiplexer = open();
    }

    private EventMultiplexer open() {
        return application.namespace(namespace).watch(path).recursive().multiplex();
    }

    @Override
    public void use(SplittableRandom dice) {
        if (hasEnded()) {
            subscribers.clear();
            multiplexer.close();
            multiplexer = open();
        }
        if (subscribers.size() == SUBSCRIBERS_MAX) {
            leave(List.copyOf(subscribers.keySet()).get(dice.nextInt(SUBSCRIBERS_MAX)));
        }
        WhenFull whenFull = POLICIES.get(dice.nextInt(POLICIES.size()));
        int capacity = dice.nextInt(4) == 0 ? 1_000 : 1 + dice.nextInt(4);
        String who = application.name + " subscriber " + ++subscribersEver + " (" + capacity + ", " + whenFull + ")";
        CheckedListener subscriber = switch (whenFull) {
            case DROP_OLDEST -> new CheckedListener(application, who, namespace, path, true);
            case KEEP_NEWEST -> new KeepingNewest(who);
            case END -> new Ending(who);
        };
        application.note(who + " comes");
        subscribers.put(subscriber, multiplexer.subscribe(capacity, whenFull, subscriber));
    }

    private void leave(CheckedListener subscriber) {
        application.note(subscriber.who + " goes");
        Objects.requireNonNull(subscribers.remove(subscriber)).close();
    }

    @Override
    public Optional<String> trouble(Mark since) {
        return subscribers.keySet().stream()
                .filter(subscriber -> !subscriber.wasRefused())
                .flatMap(subscriber -> subscriber.trouble(since).stream())
                .findFirst();
    }

    @Override
    public boolean hasEnded() {
        return subscribers.keySet().stream().anyMatch(CheckedListener::wasRefused);
    }

    /** Gets every event, until it is too slow. */
    private final class Ending extends CheckedListener {
        Ending(String who) {
            super(OpenMultiplexer.this.application, who, namespace, path, true);
        }

        @Override
        public void ended(WhatnotException why) {
            if (why.code() == ErrorCode.RESOURCE_EXHAUSTED) {
                leave(this);
            } else {
                super.ended(why);
            }
        }
    }

    /** May miss events that later ones replace, but must arrive at the cluster's values. */
    private final class KeepingNewest extends CheckedListener {
        private final Map<AbsolutePath, Value> values = new TreeMap<>();
        private Revision position = Revision.NONE;
        private boolean mayGetLocks;

        KeepingNewest(String who) {
            super(OpenMultiplexer.this.application, who, namespace, path, true);
        }

        @Override
        public void initialState(Revision at, List<ElementView> elements) {
            super.initialState(at, elements);
            position = at;
            mayGetLocks = true;
            values.clear();
            elements.forEach(element -> values.put(element.path(), element.value()));
        }

        @Override
        public void events(Revision at, List<WatchEvent> events) {
            application.note(who + " is told what is newest at " + at);
            application
                    .world()
                    .violations
                    .require(
                            at.compareTo(position) > 0 || (at.equals(position) && mayGetLocks),
                            "I9 a subscriber gets events in order",
                            () -> who + " at " + at);
            position = at;
            mayGetLocks = false;
            events.forEach(event -> WatchChecker.apply(event, values));
        }

        @Override
        public void progress(Revision upTo) {
            position = upTo.compareTo(position) > 0 ? upTo : position;
        }

        @Override
        Optional<String> trouble(Mark since) {
            boolean isFine = position.value() >= since.revision()
                    && WatchChecker.valuesBelow(AbsolutePath.parse(path), values)
                            .equals(application.world().watches.valuesBelow(namespace, path, position));
            return isFine ? Optional.empty() : Optional.of(who + " has " + values + " at " + position);
        }
    }
}
