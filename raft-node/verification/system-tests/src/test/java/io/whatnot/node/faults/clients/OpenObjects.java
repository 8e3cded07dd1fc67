package io.whatnot.node.faults.clients;

import io.whatnot.client.EventMultiplexer;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.SubtreeCache;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * W14: a watch, a cache, two subscribers of a multiplexer, a kept element, a candidacy and a lease that stay open as long
 * as the client process runs. A check records which of them work. It sends its requests through another manager, so that
 * they can't wake the objects' own.
 */
final class OpenObjects implements AutoCloseable {
    private static final String ROOT = "/w14";
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(10);
    private static final Duration TERM = Duration.ofMillis(600);
    private static final long POLL_MILLIS = 50;

    private final History history;
    private final Namespace probes;
    private final String home;
    private final String beaconFolder;
    private final String beacon;
    /** Its sessions are short, so that many faults end them. */
    private final NamespaceManager manager;

    private final NamespaceManager leaseManager;
    private final Namespace namespace;
    private final List<OpenObject> objects = new ArrayList<>();
    private final Queue<OpenObject> unopened = new ArrayDeque<>();
    private final Lease lease;
    private volatile long checks;

    OpenObjects(Client client, Namespace probes) {
        this.history = client.history();
        this.probes = probes;
        this.home = ROOT + "/" + client.name();
        this.beaconFolder = home + "/watched";
        this.beacon = beaconFolder + "/beacon";
        this.manager = client.connectWithTokens("objects", Duration.ofSeconds(4));
        this.leaseManager = client.connectWithTokens("lease", DEFAULT_TTL);
        this.namespace = Client.namespace(manager);
        this.lease = new Lease();
        objects.add(new Watch(
                "watch",
                listener ->
                        namespace.watch(beaconFolder).recursive().initialState().startInBackground(listener)));
        EventMultiplexer multiplexer = namespace.watch(beaconFolder).recursive().multiplex();
        for (EventMultiplexer.WhenFull whenFull :
                List.of(EventMultiplexer.WhenFull.DROP_OLDEST, EventMultiplexer.WhenFull.KEEP_NEWEST)) {
            objects.add(new Watch("subscriber", listener -> multiplexer.subscribe(16, whenFull, listener)));
        }
        objects.addAll(List.of(new Candidacy(), new Cache(), new Kept(), lease));
        unopened.addAll(objects);
        addManagers(List.of(manager, leaseManager));
    }

    /** These must be healthy at each check. */
    void addManagers(List<NamespaceManager> managers) {
        managers.forEach(each -> objects.add(new Manager(each)));
    }

    /** These are no longer checked. */
    void removeManagers(List<NamespaceManager> managers) {
        for (OpenObject object : List.copyOf(objects)) {
            if (object instanceof Manager each && managers.contains(each.checked)) {
                each.note("unwanted");
                objects.remove(each);
            }
        }
    }

    /** Opens what could not be opened yet, and acquires another lease if the SDK has reported a loss. */
    synchronized void openMissing() throws InterruptedException {
        try {
            while (!unopened.isEmpty()) {
                unopened.element().open();
                unopened.remove();
            }
            if (lease.wasLost()) {
                lease.open();
            }
        } catch (WhatnotException e) {
            history.note('o', 0, "delayed " + e.code());
        }
    }

    /** Tries all objects until they work or the time is over. To be called while there is no fault. */
    void check(boolean leasesMustLast) throws InterruptedException {
        long check = checks + 1;
        checks = check;
        history.note('o', 0, "check");
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        List<OpenObject> left = new ArrayList<>(objects);
        boolean beaconIsSet = false;
        while (!left.isEmpty() && System.nanoTime() - deadline < 0) {
            openMissing();
            beaconIsSet = beaconIsSet || setBeacon(check);
            for (OpenObject object : List.copyOf(left)) {
                if (works(object, check)) {
                    object.note("works");
                    left.remove(object);
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        history.note('o', 0, "checked " + leasesMustLast);
    }

    private boolean setBeacon(long check) throws InterruptedException {
        try {
            probes.put(beacon, Value.of(Long.toString(check)));
            return true;
        } catch (WhatnotException e) {
            history.note('o', 0, "delayed " + e.code());
            return false;
        }
    }

    private static boolean works(OpenObject object, long check) throws InterruptedException {
        try {
            return object.works(check);
        } catch (WhatnotException e) {
            object.note("delayed " + e.code());
            return false;
        }
    }

    @Override
    public void close() {
        history.note('o', 0, "closing");
        manager.close();
        leaseManager.close();
    }

    /** Works if its listener gets the beacon's new value. */
    private final class Watch extends OpenObject implements EventMultiplexer.Subscriber {
        private final Consumer<EventMultiplexer.Subscriber> start;
        private volatile @Nullable Value seen;

        Watch(String kind, Consumer<EventMultiplexer.Subscriber> start) {
            super(history, kind);
            this.start = start;
        }

        @Override
        void open() {
            start.accept(this);
        }

        @Override
        boolean works(long check) {
            return Objects.equals(seen, Value.of(Long.toString(check)));
        }

        @Override
        public void initialState(Revision at, List<ElementView> elements) {
            elements.stream()
                    .filter(element -> element.path().toString().equals(beacon))
                    .forEach(element -> seen = element.value());
        }

        @Override
        public void events(Revision at, List<WatchEvent> events) {
            events.stream()
                    .filter(event -> event.path().toString().equals(beacon))
                    .forEach(event -> seen = event.value());
        }

        @Override
        public void ended(WhatnotException why) {
            noteEnd(why);
        }
    }

    /** Works if it shows the beacon's new value. */
    private final class Cache extends OpenObject implements SubtreeCache.Listener<String> {
        private volatile @Nullable SubtreeCache<String> cache;

        Cache() {
            super(history, "cache");
        }

        @Override
        void open() throws InterruptedException {
            SubtreeCache<String> opened = namespace.cache(beaconFolder, Value::text);
            opened.addListener(this);
            cache = opened;
        }

        @Override
        boolean works(long check) {
            SubtreeCache<String> opened = cache;
            return opened != null && opened.get(beacon).equals(Optional.of(Long.toString(check)));
        }

        @Override
        public void changed(Revision at, List<SubtreeCache.ValueChange<String>> changes) {
            // A check reads the cache itself.
        }

        @Override
        public void ended(WhatnotException why) {
            noteEnd(why);
        }
    }

    /** Works if it exists, and returns after another manager has deleted it. */
    private final class Kept extends OpenObject {
        private final String path = home + "/kept";
        private long deletedInCheck;

        Kept() {
            super(history, "kept-element");
        }

        @Override
        void open() throws InterruptedException {
            namespace.keep(path, Value.of("kept"));
        }

        @Override
        boolean works(long check) throws InterruptedException {
            if (!probes.exists(path)) {
                return false;
            }
            if (deletedInCheck == check) {
                return true;
            }
            probes.delete(path);
            deletedInCheck = check;
            return false;
        }
    }

    /** Works if it gets another term. All clients stand in one election, and lead in turn. */
    private final class Candidacy extends OpenObject {
        private volatile long ledInCheck;

        Candidacy() {
            super(history, "candidacy");
        }

        @Override
        void open() {
            namespace.leadership(ROOT + "/leader").run(this::lead);
        }

        /** Records from when until when the body has worked with a lease that it could prove. */
        private void lead(LeaseContext term) throws InterruptedException {
            ledInCheck = checks;
            long began = System.nanoTime();
            long proven = began;
            try {
                for (long now = began; now - began < TERM.toNanos() && term.isHeld(); now = System.nanoTime()) {
                    proven = now;
                    TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                }
            } finally {
                if (proven != began) {
                    history.note('l', 0, began + " " + proven);
                }
            }
        }

        @Override
        boolean works(long check) {
            return ledInCheck == check;
        }
    }

    /** Works if it is held and can be renewed. Its session has the default ttl. */
    private final class Lease extends OpenObject {
        private volatile @Nullable LeaseContext held;
        private volatile @Nullable LeaseContext lost;
        private int count;

        Lease() {
            super(history, "lease");
        }

        boolean wasLost() {
            LeaseContext last = lost;
            return last != null && last.equals(held);
        }

        @Override
        void open() throws InterruptedException {
            // The cluster may still keep the lost lease, so each has its own path.
            LeaseContext next = Client.namespace(leaseManager)
                    .lease(home + "/lease" + ++count)
                    .acquire();
            held = next;
            next.lost().thenAccept(reason -> {
                note("lost " + reason);
                lost = next;
            });
        }

        @Override
        boolean works(long check) throws InterruptedException {
            LeaseContext last = held;
            if (last == null || !last.isHeld()) {
                return false;
            }
            last.renew();
            return true;
        }
    }

    /** Works if it reports that it is healthy, and so has no object that it gave up. */
    private final class Manager extends OpenObject {
        private final NamespaceManager checked;
        private Optional<String> problem = Optional.empty();

        Manager(NamespaceManager checked) {
            super(history, "manager");
            this.checked = checked;
        }

        @Override
        void open() {
            // A manager connects by itself.
        }

        @Override
        boolean works(long check) {
            Optional<String> now = checked.health().problem();
            if (!now.equals(problem)) {
                now.ifPresent(words -> note("delayed " + words.replace('\n', ' ')));
            }
            problem = now;
            return now.isEmpty();
        }
    }
}
