package io.whatnot.client.simulation;

import static io.whatnot.client.simulation.CachingWorld.MILLI;

import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.coherence.CacheInsides;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.read.Entry;
import io.whatnot.client.internal.coherence.write.Update;
import io.whatnot.client.internal.coherence.write.WriteSet;
import io.whatnot.client.simulation.StalenessChecker.Loaded;
import io.whatnot.client.simulation.Tally.Seen;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.Target;
import io.whatnot.core.testing.simulation.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One process's coherent cache: the real protocol over a map, with slow loads and slow changes. A second cache has pages, which load from it. */
final class CacheUser {
    private static final List<KeyHash> KEYS =
            List.of(new KeyHash(0, 1), new KeyHash(0, 2), new KeyHash(1, 1), KeyHash.UNKNOWN);
    /** They share the slots of the others. */
    private static final List<KeyHash> CROWD =
            IntStream.range(3, 40).mapToObj(bits -> new KeyHash(0, bits)).toList();

    /** It has the first three keys. */
    private static final long GROUP = new KeyHash(9, 9).asGroup();

    /** It shows the row of the first key. */
    private static final KeyHash PAGE = new KeyHash(5, 5);

    private static final Duration WAIT = Duration.ofSeconds(20);

    private final CachingWorld world;
    private final StalenessChecker database;
    private final SimulatedProcess process;
    private final Coherence coherence;
    private final Coherence pages;
    private final boolean knowsGroups;
    private final Set<KeyHash> lapsed = new HashSet<>();
    private final Map<KeyHash, Entry<Loaded>> entries = new HashMap<>();

    /** The changes whose invalidation has not succeeded, by their time. */
    private final Map<Long, Unfinished> unfinished = new TreeMap<>();

    private boolean isStopped;
    private boolean hasWritten;

    /** @param isKnown whether the process was registered as a writer when it made the change */
    private record Unfinished(List<KeyHash> keys, boolean isKnown) {}

    /** @param isQuiet whether it is the cache that has only writes that fail. No later write hides a stale value there */
    CacheUser(
            CachingWorld world, SimulatedProcess process, Namespace namespace, boolean isQuiet, SplittableRandom dice) {
        this.world = world;
        this.database = isQuiet ? world.quietDatabase : world.database;
        this.process = process;
        Duration timeout = Duration.ofMillis(dice.nextLong(500, 1_500));
        String path = isQuiet ? "/quiet" : "/rows";
        this.coherence = Coherence.of(namespace, path, 100, timeout, process::nanoTime);
        this.pages = Coherence.of(namespace, path + "-pages", 100, timeout, process::nanoTime);
        this.knowsGroups = dice.nextInt(4) != 0;
        world.caches.add(this);
    }

    private Stream<CacheUser> peers() {
        return world.caches.stream().filter(cache -> cache.database == database);
    }

    private void after(long nanos, Runnable action) {
        process.after(nanos, () -> {
            if (!isStopped) {
                action.run();
            }
        });
    }

    /** Mostly short; sometimes longer than a session's ttl. */
    private static long duration(SplittableRandom dice) {
        int kind = dice.nextInt(12);
        return dice.nextLong((kind == 0 ? 4_000 : kind < 4 ? 500 : 10) * MILLI);
    }

    /** Records that the cache takes room in the session, for the targets of an update. */
    private Attempt takeRoom() {
        String owner = process.name() + "/cache-" + world.attempts.size();
        List<Target> targets = IntStream.range(0, 4)
                .mapToObj(number -> Target.element("/rows/" + number))
                .toList();
        Attempt attempt = new Attempt(process, owner, targets, false, world.nanos());
        world.attempts.add(attempt);
        return attempt;
    }

    /** Whether it is that process's, and takes room in its session for the registration. */
    boolean isWriterOf(SimulatedProcess other) {
        return hasWritten && process == other;
    }

    // ---- reading

    /** Gets some of the keys. */
    void read(SplittableRandom dice) {
        after(0, () -> KEYS.stream().filter(key -> dice.nextInt(3) != 0).forEach(key -> get(key, dice)));
        after(0, this::getPage);
        after(0, () -> loadInTransaction(KEYS.get(dice.nextInt(KEYS.size())), dice));
    }

    /** Its snapshot is older than its miss. */
    private void loadInTransaction(KeyHash key, SplittableRandom dice) {
        long beganNanos = process.nanoTime();
        Loaded value = database.load(key);
        after(duration(dice), () -> {
            Entry<Loaded> fresh = beginLoad(key);
            if (fresh != null && fresh.isUnwrittenSince(beganNanos)) {
                world.tally.count(Seen.SNAPSHOTS_STORED);
                entries.put(key, fresh.fill(value));
                serve(key);
            }
        });
    }

    private void get(KeyHash key, SplittableRandom dice) {
        if (serve(key)) {
            world.tally.count(Seen.HITS);
            return;
        }
        takeRoom().endedNanos = world.nanos();
        CompletableFuture<Void> started = coherence.subscribe().copy();
        after(50 * MILLI, () -> started.complete(null));
        world.onAnswer(started, (nothing, failure) -> load(key, dice));
    }

    private @Nullable Entry<Loaded> beginLoad(KeyHash key) {
        long[] groups = KEYS.indexOf(key) < 3 ? new long[] {GROUP} : new long[0];
        return coherence.beginLoad(key, knowsGroups ? groups : null);
    }

    private void getPage() {
        if (!serve(PAGE)) {
            pages.subscribe();
            Entry<Loaded> fresh = pages.beginLoad(PAGE, null);
            KeyHash row = KEYS.get(0);
            if (fresh != null && serve(row)) {
                world.tally.count(Seen.NESTED_LOADS);
                entries.put(
                        PAGE,
                        fresh.fill(Objects.requireNonNull(entries.get(row)).value()));
            }
        }
    }

    /** The moment in which a page could load a row that is about to be dropped is short. */
    private void getPagesForAWhile() {
        peers().forEach(cache ->
                LongStream.range(0, 40).forEach(step -> cache.after(step * MILLI / 2, cache::getPage)));
    }

    /** Returns whether the cache has a value, and checks it. */
    private boolean serve(KeyHash key) {
        Entry<Loaded> entry = entries.get(key);
        if (isStopped || entry == null || entry.isOutdated()) {
            lapsed.remove(key);
            return false;
        }
        if (!entry.isCurrent()) {
            lapsed.add(key);
            return false;
        }
        if (lapsed.remove(key)) {
            world.tally.count(Seen.HITS_AFTER_A_LAPSE);
        }
        database.serves(process.name(), key, entry.value());
        return true;
    }

    private void load(KeyHash key, SplittableRandom dice) {
        Entry<Loaded> fresh = beginLoad(key);
        Loaded value = database.load(key);
        world.simulation.say(() -> process + " loads " + value + " for " + key + (fresh == null ? ", uncovered" : ""));
        if (fresh == null) {
            world.tally.count(Seen.UNCOVERED_LOADS);
            return;
        }
        after(duration(dice), () -> {
            if (database.isStale(key, value)) {
                world.tally.count(Seen.OVERTAKEN_LOADS);
            }
            entries.put(key, fresh.fill(value));
            serve(key);
        });
    }

    // ---- writing

    /** Updates or invalidates one key, several, their group, or all. */
    void write(SplittableRandom dice) {
        after(0, () -> {
            hasWritten = true;
            int kind = dice.nextInt(10);
            List<KeyHash> keys = kind < 3 ? KEYS.subList(0, 3) : List.of(KEYS.get(dice.nextInt(KEYS.size())));
            List<KeyHash> named = new ArrayList<>(keys);
            named.addAll(kind == 3 ? CROWD : List.of());
            Attempt room = takeRoom();
            world.simulation.say(() -> room.owner + " writes " + keys);
            CacheKeys asked = kind == 0 ? CacheKeys.ALL : kind == 1 ? CacheKeys.of(GROUP) : CacheInsides.keys(named);
            if (kind == 1) {
                world.tally.count(Seen.GROUP_WRITES);
            }
            switch (dice.nextInt(4)) {
                case 0 -> {
                    long changed = change(keys, false);
                    WriteSet writes = new WriteSet();
                    List<KeyHash> outdated = new ArrayList<>(keys);
                    if (keys.contains(KEYS.get(0))) {
                        writes.add(pages.writer, CacheKeys.of(PAGE.asKey()));
                        outdated.add(PAGE);
                        getPagesForAWhile();
                    }
                    await(writes.add(coherence.writer, asked).invalidate(WAIT), room, outdated, changed, changed);
                }
                case 1 -> commitAndEvict(asked, room, keys, dice);
                default -> update(new Update(coherence.writer, asked, room.owner, WAIT), room, keys, dice);
            }
        });
    }

    /** Lets all processes read the key of the writes below. */
    void readEverywhere() {
        peers().forEach(cache -> cache.read(KEYS.subList(0, 1)));
    }

    /** Announces and commits a change, and never gets to its invalidation. */
    void commitOnly() {
        after(0, () -> {
            hasWritten = true;
            world.onAnswer(coherence.writer.announceChange(), (nothing, failure) -> {
                if (failure == null && !isStopped) {
                    change(KEYS.subList(0, 1), true);
                }
            });
        });
    }

    /** Commits a change although the process may be cut off, as with a handler that ignores failures. */
    void commitAnyway() {
        after(0, () -> {
            hasWritten = true;
            List<KeyHash> keys = KEYS.subList(0, 1);
            Attempt room = takeRoom();
            long changed = change(keys, false);
            await(
                    new WriteSet()
                            .add(coherence.writer, CacheInsides.keys(keys))
                            .invalidateUnattended(WAIT),
                    room,
                    keys,
                    changed,
                    changed);
        });
    }

    /** As Spring does: announces the change, commits it, and invalidates later. */
    private void commitAndEvict(CacheKeys asked, Attempt room, List<KeyHash> keys, SplittableRandom dice) {
        CompletableFuture<Void> announced = coherence.writer.announceChange();
        world.onAnswer(announced, (nothing, failure) -> {
            if (failure != null || isStopped) {
                coherence.writer.endChange();
                failed(room, failure);
                return;
            }
            long changed = change(keys, true);
            after(duration(dice), () -> {
                await(
                        new WriteSet().add(coherence.writer, asked).invalidateUnattended(WAIT),
                        room,
                        keys,
                        changed,
                        changed);
                coherence.writer.endChange();
            });
        });
    }

    private void update(Update write, Attempt room, List<KeyHash> keys, SplittableRandom dice) {
        long called = database.now();
        world.onAnswer(write.ready(), (lease, failure) -> {
            if (lease == null) {
                failed(room, failure);
                return;
            }
            if (!world.isQuietSince(world.nanos()) && dice.nextInt(20) == 0) {
                long pastTheTtl = (CachingWorld.TTL_MILLIS_MAX + 1_000) * MILLI;
                world.disturb(pastTheTtl);
                process.stall(pastTheTtl);
            }
            after(duration(dice), () -> {
                if (!lease.isHeld()) {
                    world.tally.count(Seen.UPDATES_PAST_THEIR_LEASE);
                }
                long changed = change(keys, false);
                if (lease.isHeld()) { // nobody serves these keys during the action
                    keys.forEach(key -> database.returned(key, called, changed));
                    peers().filter(cache -> !cache.process.isSuspended()).forEach(cache -> keys.forEach(cache::serve));
                }
                await(write.finish(true), room, keys, called, changed);
            });
        });
    }

    /** @param hasWaited whether the client was registered when the change began */
    private long change(List<KeyHash> keys, boolean hasWaited) {
        long now = database.now();
        boolean isKnown = coherence.writer.isRegistered();
        world.violations.require(
                isKnown || !hasWaited || !world.isQuietSince(world.nanos() - WAIT.toNanos() / 4),
                "C5 a writer is registered before its change",
                process::toString);
        unfinished.put(now, new Unfinished(keys, isKnown));
        world.simulation.say(() -> process + " changes " + keys + " at " + now);
        keys.forEach(key -> database.change(key, now));
        return now;
    }

    private void await(CompletableFuture<Void> call, Attempt room, List<KeyHash> keys, long called, long changed) {
        world.onAnswer(call, (nothing, failure) -> {
            if (failure != null) {
                if (!isStopped) {
                    owe(keys, changed);
                }
                failed(room, failure);
                return;
            }
            unfinished.remove(changed);
            world.simulation.say(() -> room.owner + " returns");
            world.simulation.trace(changed);
            world.tally.count(Seen.CACHE_WRITES);
            room.endedNanos = world.nanos() + 200 * MILLI; // it does not wait for its release
            keys.forEach(key -> database.returned(key, called, changed));
            // The worst moment for a get, also in a process that is paused and has not heard of anything.
            peers().filter(cache -> !cache.process.isSuspended()).forEach(cache -> keys.forEach(cache::serve));
        });
    }

    /** This process serves the keys no longer. If it lives on, the others stop soon after the last fault. */
    private void owe(List<KeyHash> keys, long changed) {
        world.tally.count(Seen.OWED_WRITES);
        for (KeyHash key : keys) {
            Entry<Loaded> own = entries.get(key);
            world.violations.require(
                    own == null || own.value().changed() >= changed || !own.isCurrent(),
                    "C5 a process serves nothing that it owes",
                    () -> process + " serves " + key);
        }
        world.whenSettled(() -> {
            if (!isStopped && unfinished.remove(changed) != null) {
                outdate(keys, changed);
            }
        });
    }

    private void outdate(List<KeyHash> keys, long changed) {
        world.simulation.say(() -> "the change of " + keys + " at " + changed + " must be known by now");
        keys.forEach(key -> database.returned(key, 0, changed));
        peers().forEach(cache -> cache.read(keys));
    }

    private void read(List<KeyHash> keys) {
        after(
                0,
                () -> keys.stream()
                        .filter(KEYS::contains)
                        .forEach(key -> get(key, new SplittableRandom(database.now()))));
    }

    private void failed(Attempt room, @Nullable Throwable failure) {
        room.endedNanos = world.nanos();
        if (isStopped) {
            return;
        }
        if (!(failure instanceof WhatnotException why)) {
            throw new AssertionError(room + " fails with " + failure, failure);
        }
        world.refusals.requestFailed(room, why);
    }

    /** The application has no more use for its caches. */
    void forget() {
        isStopped = true;
        CacheInsides.forget(coherence);
        CacheInsides.forget(pages);
    }

    /** The process is ending. */
    void stop() {
        isStopped = true;
        world.caches.remove(this);
        if (coherence.droppedStripes() > 0) {
            world.tally.count(Seen.DROPPED_STRIPES);
        }
        unfinished.forEach((changed, change) -> {
            if (change.isKnown) {
                world.tally.count(Seen.VANISHED_WRITERS);
                world.whenSettled(() -> outdate(change.keys, changed));
            }
        });
    }
}
