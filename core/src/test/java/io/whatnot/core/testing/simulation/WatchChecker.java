package io.whatnot.core.testing.simulation;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.tree.Elements;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What watchers see (I9): every matching event once, in order, whole revisions, no gap; or else to be told that there was
 * one; and a position that everything before was told.
 */
public final class WatchChecker implements Commit.Checker {
    private static final String NAME = "I9 a watch sees everything once and in order";

    private final Violations violations;
    private final Witness witness;
    private final NavigableMap<Long, List<WatchEvent>> events = new TreeMap<>();
    private final NavigableMap<Long, String> drops = new TreeMap<>();
    private long delivered;
    private long listings;

    /** A checker that has seen nothing. */
    public WatchChecker(Violations violations, Witness witness) {
        this.violations = violations;
        this.witness = witness;
    }

    /** How often a namespace was dropped. */
    public int drops() {
        return drops.size();
    }

    /** How many listings were told whole. */
    public long listings() {
        return listings;
    }

    /** How many revisions were delivered to watchers. */
    public long delivered() {
        return delivered;
    }

    @Override
    public void committed(Commit commit) {
        commit.applied()
                .events()
                .forEach(event -> events.computeIfAbsent(event.revision().value(), r -> new ArrayList<>())
                        .add(event));
        commit.applied().dropped().forEach(drop -> drops.put(drop.revision(), drop.namespace()));
    }

    /** Requires that somebody was told what is there at a revision, all of it, by however many pages. */
    public void listed(String who, String namespace, long revision, List<ElementView> elements) {
        listings++;
        State state = witness.at(revision);
        List<ElementView> expected = new ArrayList<>();
        if (state.elements().hasNamespace(namespace)) {
            state.elements()
                    .below(namespace, AbsolutePath.ROOT, true, AbsolutePath.ROOT)
                    .forEachRemaining(placed -> expected.add(placed.element().view(placed.path())));
        }
        violations.require(
                elements.equals(expected),
                "I10 all pages of a listing are of one revision",
                () -> who + " was told that " + namespace + " at " + revision + " is " + elements + " instead of "
                        + expected);
    }

    /** The values below a path, as a cache must show them at a revision, which may be in the middle of an entry. */
    public Map<String, Value> valuesBelow(String namespace, String path, Revision revision) {
        AbsolutePath root = AbsolutePath.parse(path);
        State state = witness.at(revision.value());
        NavigableMap<AbsolutePath, Value> elements = new TreeMap<>();
        if (state.elements().hasNamespace(namespace)) {
            state.elements()
                    .below(namespace, root, true, root)
                    .forEachRemaining(placed -> elements.put(
                            placed.path(), placed.element().view(placed.path()).value()));
        }
        events.subMap(state.revision(), false, revision.value(), true).values().stream()
                .flatMap(List::stream)
                .filter(event -> event.namespace().equals(namespace))
                .forEach(event -> apply(event, elements));
        return valuesBelow(root, elements);
    }

    /** Selects the elements that a cache of the path contains. */
    public static Map<String, Value> valuesBelow(AbsolutePath root, Map<AbsolutePath, Value> elements) {
        Map<String, Value> values = new TreeMap<>();
        elements.forEach((path, value) -> {
            if (path.startsWith(root) && !path.equals(root) && !value.equals(Value.NONE)) {
                values.put(path.toString(), value);
            }
        });
        return values;
    }

    /** Changes a copy of elements as the event says. */
    public static void apply(WatchEvent event, Map<AbsolutePath, Value> elements) {
        switch (event.change()) {
            case ADDED, EDITED -> elements.put(event.path(), Objects.requireNonNull(event.value()));
            case DELETED, PRUNED -> elements.remove(event.path());
            case LOCKED, UNLOCKED, CLAIMED, RELEASED -> {
                // locks keep nothing registered
            }
            case GAP -> throw new AssertionError("a listener that takes states has got " + event);
        }
    }

    /**
     * Somebody watches.
     *
     * @param least the newest revision that the client had written before: the watch begins no earlier
     */
    public Watcher watcher(
            String who, String namespace, AbsolutePath path, boolean recursive, boolean initialState, long least) {
        return new Watcher(who, namespace, path, recursive, initialState, least);
    }

    private record Held(
            long session, @Nullable Token token, @Nullable Target target) {
        static Held of(WatchEvent event) {
            return new Held(event.actor().session(), event.token(), event.target());
        }
    }

    /** Nested leases have the same token and target. */
    private static Map<Held, Long> counted(Stream<Held> locks) {
        return locks.collect(Collectors.groupingBy(held -> held, Collectors.counting()));
    }

    /** What one watch was told. */
    public final class Watcher {
        private final String who;
        private final String namespace;
        private final AbsolutePath path;
        private final boolean recursive;
        private final long least;
        private boolean wantsState;
        private boolean started;
        /** From when on it should have been told of a drop. */
        private long since;

        private long last;
        /** How many events it was told that it misses before the next ones. */
        private long skipped;
        /** What is there as far as it can tell from what it was told; null while it can't. */
        private @Nullable NavigableMap<AbsolutePath, Value> mirror;

        /** The locks that must follow the last state. */
        private List<Held> dueLocks = List.of();

        private Watcher(
                String who, String namespace, AbsolutePath path, boolean recursive, boolean initialState, long least) {
            this.who = who;
            this.namespace = namespace;
            this.path = path;
            this.recursive = recursive;
            this.wantsState = initialState;
            this.least = least;
        }

        private void requireOwnWrites(long revision) {
            violations.require(
                    revision >= least,
                    "I9 a watch begins with all that its client has written",
                    () -> who + " begins at " + revision + ", and its client had written revision " + least);
        }

        private boolean matches(WatchEvent event) {
            return event.namespace().equals(namespace) && concerns(event.path(), event.target());
        }

        private boolean concerns(AbsolutePath changed, @Nullable Target target) {
            return (recursive ? changed.startsWith(path) : changed.equals(path))
                    || (target != null && target.scope() == Scope.PREFIX && path.startsWith(changed));
        }

        private List<Held> locksIn(State state) {
            List<Held> held = new ArrayList<>();
            for (var entry : state.locks().leases()) {
                Lease lease = entry.value();
                lease.targets().stream()
                        .filter(target -> lease.namespace().equals(namespace) && concerns(target.path(), target))
                        .forEach(target -> held.add(new Held(lease.id().session(), new Token(lease.token()), target)));
            }
            return held;
        }

        private void requireLocksOfState(long revision, List<WatchEvent> told) {
            List<Held> expected = dueLocks;
            dueLocks = List.of();
            violations.require(
                    revision == last
                            && told.stream()
                                    .allMatch(event ->
                                            event.change() == Change.LOCKED || event.change() == Change.CLAIMED)
                            && counted(told.stream().map(Held::of)).equals(counted(expected.stream())),
                    NAME,
                    () -> who + " got " + told + " at " + revision + " in place of the locks at " + last + ": "
                            + expected);
        }

        /** It has started, without a state: everything after that revision is to come. */
        public void started(long revision) {
            if (!started && !wantsState) {
                requireOwnWrites(revision);
                started = true;
                last = revision;
                since = revision;
            }
        }

        public boolean hasStarted() {
            return started;
        }

        /** It was told what matches at a revision. */
        public void state(long revision, List<ElementView> elements) {
            violations.require(wantsState, NAME, () -> who + " was told a state that it did not ask for");
            requireOwnWrites(revision);
            violations.require(
                    revision >= last, NAME, () -> who + " goes back from " + last + " to the state of " + revision);
            wantsState = false;
            started = true;
            last = revision;
            since = revision;
            List<ElementView> expected = matching(witness.at(revision));
            violations.require(
                    elements.equals(expected),
                    NAME,
                    () -> who + " was told the state of " + revision + " is " + elements + " instead of " + expected);
            mirror = mirrorOf(elements);
            dueLocks = locksIn(witness.at(revision));
        }

        private static NavigableMap<AbsolutePath, Value> mirrorOf(List<ElementView> elements) {
            NavigableMap<AbsolutePath, Value> mirror = new TreeMap<>();
            elements.forEach(element -> mirror.put(element.path(), element.value()));
            return mirror;
        }

        private void mirror(List<WatchEvent> told) {
            if (mirror != null) {
                for (WatchEvent event : told) {
                    apply(event, mirror);
                }
            }
        }

        /** It has ended, for its namespace was dropped. */
        public void dropped() {
            Long drop = null;
            for (Map.Entry<Long, String> each : drops.tailMap(last, true).entrySet()) {
                if (drop == null && each.getValue().equals(namespace)) {
                    drop = each.getKey();
                }
            }
            violations.require(
                    drop != null || !started,
                    NAME,
                    () -> who + " ended after " + last + ", but " + namespace + " was not dropped since");
            if (drop != null && started && !wantsState) {
                nothingBetween(drop + 1);
            }
        }

        private List<ElementView> matching(State state) {
            List<ElementView> matching = new ArrayList<>();
            Elements elements = state.elements();
            if (!elements.hasNamespace(namespace)) {
                return matching;
            }
            Elements.Placed own = elements.closest(namespace, path);
            if (own.path().equals(path)) {
                matching.add(own.element().view(path));
            }
            if (recursive) {
                Iterator<Elements.Placed> below = elements.below(namespace, path, true, path);
                below.forEachRemaining(placed -> matching.add(placed.element().view(placed.path())));
            }
            return matching;
        }

        /** It was told that events are lost, and that the state of a revision follows. */
        public void resynced(long lastSeen, long now) {
            // That it has started is told by another thread, which may be a little later.
            started(lastSeen);
            violations.require(
                    started && lastSeen >= last && now >= lastSeen,
                    NAME,
                    () -> who + " was resynced from " + lastSeen + " to " + now + ", but had been told up to " + last);
            wantsState = true;
        }

        /** It was told the events of a revision. */
        public void events(long revision, List<WatchEvent> told) {
            delivered++;
            violations.require(!wantsState, NAME, () -> who + " was told events before the state: " + told);
            if (!dueLocks.isEmpty()) {
                requireLocksOfState(revision, told);
                return;
            }
            if (started) {
                violations.require(
                        revision > last, NAME, () -> who + " was told " + revision + " after " + last + ": " + told);
                requireSkipped(revision);
            } else {
                since = revision; // that it has started is told by another thread, which may be a little later
            }
            started = true;
            List<WatchEvent> expected = events.getOrDefault(revision, List.of()).stream()
                    .filter(this::matches)
                    .map(WatchChecker::withoutPrevious)
                    .toList();
            violations.require(
                    told.equals(expected),
                    NAME,
                    () -> who + " was told at " + revision + " " + told + " instead of " + expected);
            last = Math.max(last, revision);
            mirror(told);
        }

        /** It was told that its queue dropped so many events before the next ones. */
        public void skips(long count) {
            skipped += count;
            mirror = null;
        }

        /** Directly after a state, the count may include events that the state covers. */
        private void requireSkipped(long before) {
            if (skipped == 0) {
                nothingBetween(before);
                return;
            }
            long missed = between(before).count();
            violations.require(
                    missed == skipped || (last == since && missed < skipped),
                    NAME,
                    () -> who + " missed " + missed + " events before " + before + ", but was told of " + skipped);
            skipped = 0;
        }

        private void nothingBetween(long before) {
            between(before)
                    .findFirst()
                    .ifPresent(event -> violations.add(NAME, who + " was not told " + event + ", but later ones"));
        }

        private Stream<WatchEvent> between(long before) {
            return events.subMap(last, false, Math.max(last, before), false).values().stream()
                    .flatMap(List::stream)
                    .filter(this::matches);
        }

        /** It is said to have been told everything up to a revision. */
        public void position(long revision) {
            if (started && !wantsState && revision > last) {
                violations.require(dueLocks.isEmpty(), NAME, () -> who + " did not get the locks " + dueLocks);
                nothingBetween(revision + 1);
                last = revision;
            }
        }

        /** Requires that it was told everything there is. */
        public void conclude() {
            violations.require(
                    started && !wantsState, NAME, () -> who + " was never told anything, though there was time");
            if (started && !wantsState) {
                nothingBetween(Long.MAX_VALUE);
                violations.require(
                        !drops.tailMap(since, false).containsValue(namespace),
                        NAME,
                        () -> who + " goes on, though " + namespace + " was dropped after " + since);
                NavigableMap<AbsolutePath, Value> now = mirrorOf(matching(witness.state()));
                violations.require(
                        mirror == null || withoutBareRoot(mirror).equals(withoutBareRoot(now)),
                        "I10 what a watch mirrors is what is there",
                        () -> who + " has " + mirror + " instead of " + now);
            }
        }
    }

    /** A root that nobody has put comes with its namespace, without an event. */
    private static NavigableMap<AbsolutePath, Value> withoutBareRoot(NavigableMap<AbsolutePath, Value> elements) {
        NavigableMap<AbsolutePath, Value> rest = new TreeMap<>(elements);
        rest.computeIfPresent(AbsolutePath.ROOT, (path, value) -> value.size() == 0 ? null : value);
        return rest;
    }

    private static WatchEvent withoutPrevious(WatchEvent event) {
        return new WatchEvent(
                event.namespace(),
                event.revision(),
                event.index(),
                event.path(),
                event.change(),
                event.cause(),
                event.actor(),
                event.timeMillis(),
                event.value(),
                null,
                event.version(),
                event.token(),
                event.target(),
                event.note());
    }
}
