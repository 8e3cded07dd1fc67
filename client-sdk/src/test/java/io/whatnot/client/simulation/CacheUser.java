package io.whatnot.client.simulation;

import static io.whatnot.client.simulation.CachingWorld.MILLI;

import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.Entry;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.Writing;
import io.whatnot.client.simulation.StalenessChecker.Loaded;
import io.whatnot.client.simulation.Tally.Seen;
import io.whatnot.core.model.Target;
import io.whatnot.core.testing.simulation.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One process's coherent cache: the real protocol over a map, with slow loads and slow changes. */
final class CacheUser {
    private static final List<KeyHash> KEYS =
            List.of(new KeyHash(0, 1), new KeyHash(0, 2), new KeyHash(1, 1), KeyHash.UNKNOWN);
    /** More keys than the notes of a stripe can hold. */
    private static final List<KeyHash> CROWD =
            IntStream.range(3, 40).mapToObj(bits -> new KeyHash(0, bits)).toList();

    private static final Duration WAIT = Duration.ofSeconds(20);

    private final CachingWorld world;
    private final StalenessChecker database;
    private final SimulatedProcess process;
    private final Coherence coherence;
    private final Map<KeyHash, Entry<Loaded>> entries = new HashMap<>();

    /** The changes whose invalidation has not succeeded, by their time. */
    private final Map<Long, Unfinished> unfinished = new TreeMap<>();

    private boolean isStopped;
    private boolean hasWritten;

    /** @param isKnown whether the process was registered as a writer when it made the change */
    private record Unfinished(List<KeyHash> keys, boolean isKnown) {}

    /** @param isQuiet whether it is the cache that has only writes that fail. No later write hides a stale value there */
    CacheUser(CachingWorld world, SimulatedProcess process, Namespace namespace, boolean isQuiet) {
        this.world = world;
        this.database = isQuiet ? world.quietDatabase : world.database;
        this.process = process;
        this.coherence = new Coherence(
                namespace, isQuiet ? "/quiet" : "/rows", 100, process::nanoTime, new Coherence.Listener() {
                    @Override
                    public void termBegan(boolean droppedStripe) {
                        if (droppedStripe) {
                            world.tally.count(Seen.DROPPED_STRIPES);
                        }
                    }
                });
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

    /** Records that the cache takes room in the session, for one target or two. */
    private Attempt takeRoom() {
        String owner = process.name() + "/cache-" + world.attempts.size();
        List<Target> targets = List.of(Target.element("/rows/0"), Target.element("/rows/1"));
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
        after(0, () -> loadInTransaction(KEYS.get(dice.nextInt(KEYS.size())), dice));
    }

    /** Its snapshot is older than its miss. */
    private void loadInTransaction(KeyHash key, SplittableRandom dice) {
        long beganNanos = process.nanoTime();
        Loaded value = database.load(key);
        after(duration(dice), () -> {
            Entry<Loaded> fresh = coherence.beginLoad(key);
            if (fresh != null && coherence.isUnwrittenSince(key, beganNanos)) {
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
        Attempt room = takeRoom();
        CompletableFuture<Boolean> covered = coherence.cover(key).done();
        covered.thenRun(() -> room.endedNanos = world.nanos());
        CompletableFuture<Boolean> waited = covered.copy();
        after(50 * MILLI, () -> waited.complete(false));
        world.onAnswer(waited, (isCovered, failure) -> {
            if (serve(key)) {
                world.tally.count(Seen.HITS_AFTER_A_RECALL);
            } else {
                load(key, dice);
            }
        });
    }

    /** Returns whether the cache has a value, and checks it. */
    private boolean serve(KeyHash key) {
        Entry<Loaded> entry = entries.get(key);
        if (entry == null || !entry.isCurrent()) {
            return false;
        }
        database.serves(process.name(), key, entry.value());
        return true;
    }

    private void load(KeyHash key, SplittableRandom dice) {
        Entry<Loaded> fresh = coherence.beginLoad(key);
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

    /** Updates or invalidates one key, several, or all. */
    void write(SplittableRandom dice) {
        after(0, () -> {
            hasWritten = true;
            int kind = dice.nextInt(10);
            List<KeyHash> keys = kind < 2 ? KEYS.subList(0, 3) : List.of(KEYS.get(dice.nextInt(KEYS.size())));
            List<KeyHash> named = new ArrayList<>(keys);
            named.addAll(kind == 2 ? CROWD : List.of());
            Attempt room = takeRoom();
            world.simulation.say(() -> room.owner + " writes " + keys);
            List<KeyHash> asked = kind == 0 ? null : named;
            switch (dice.nextInt(4)) {
                case 0 -> {
                    long changed = change(keys, false);
                    await(coherence.writing().invalidate(asked, room.owner, WAIT), room, keys, changed, changed);
                }
                case 1 -> commitAndEvict(asked, room, keys, dice);
                default -> update(coherence.writing().update(asked, room.owner, WAIT), room, keys, dice);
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
            world.onAnswer(coherence.writing().announce().known(), (nothing, failure) -> {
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
            await(coherence.writing().invalidateOrOwe(keys, room.owner, WAIT), room, keys, changed, changed);
        });
    }

    /** As Spring does: announces the change, commits it, and invalidates later. */
    private void commitAndEvict(
            @Nullable List<KeyHash> asked, Attempt room, List<KeyHash> keys, SplittableRandom dice) {
        Writing.Announcement announced = coherence.writing().announce();
        world.onAnswer(announced.known(), (nothing, failure) -> {
            if (failure != null || isStopped) {
                announced.end();
                failed(room, failure);
                return;
            }
            long changed = change(keys, true);
            after(duration(dice), () -> {
                await(coherence.writing().invalidateOrOwe(asked, room.owner, WAIT), room, keys, changed, changed);
                announced.end();
            });
        });
    }

    private void update(Writing.Update write, Attempt room, List<KeyHash> keys, SplittableRandom dice) {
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
                long changed = change(keys, true);
                await(write.finish(), room, keys, called, changed);
            });
        });
    }

    /** @param hasWaited whether the client was registered when the change began */
    private long change(List<KeyHash> keys, boolean hasWaited) {
        long now = database.now();
        boolean isKnown = coherence.writing().isRegistered();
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
        after(0, () -> keys.forEach(key -> get(key, new SplittableRandom(database.now()))));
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

    /** The process is ending. */
    void stop() {
        isStopped = true;
        world.caches.remove(this);
        unfinished.forEach((changed, change) -> {
            if (change.isKnown) {
                world.tally.count(Seen.VANISHED_WRITERS);
                world.whenSettled(() -> outdate(change.keys, changed));
            }
        });
    }
}
