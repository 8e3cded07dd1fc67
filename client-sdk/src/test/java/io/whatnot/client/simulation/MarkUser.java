package io.whatnot.client.simulation;

import static io.whatnot.client.simulation.CachingWorld.MILLI;

import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.coherence.CacheInsides;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.read.Entry;
import io.whatnot.client.internal.coherence.write.MarkedCommit;
import io.whatnot.client.simulation.StalenessChecker.Loaded;
import io.whatnot.client.simulation.Tally.Seen;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.testing.simulation.SimulatedProcess;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/** One process's part in a cache whose writers mark their commits, as Hibernate's do. No process serves what a commit has replaced. */
final class MarkUser {
    /** The stripe of a row names its group. */
    private static final List<KeyHash> ROWS = IntStream.range(0, 6)
            .mapToObj(number -> new KeyHash(number / 2, number))
            .toList();

    /** Only long writers change it, so no other mark hides it. */
    private static final KeyHash QUIET_ROW = new KeyHash(3, 6);

    /** A commit within this time is covered by its marks. */
    private static final long COVERED_NANOS = 25_000 * MILLI;

    private final CachingWorld world;
    private final StalenessChecker database;
    private final SimulatedProcess process;
    private final Coherence coherence;
    private final Map<KeyHash, Entry<Loaded>> entries = new HashMap<>();
    private boolean isStopped;

    MarkUser(CachingWorld world, SimulatedProcess process, Namespace namespace) {
        this.world = world;
        this.database = world.markedDatabase;
        this.process = process;
        this.coherence = Coherence.of(namespace, "/marked", 100, Duration.ofSeconds(1), process::nanoTime);
        world.markUsers.add(this);
    }

    private void after(long nanos, Runnable action) {
        process.after(nanos, () -> {
            if (!isStopped) {
                action.run();
            }
        });
    }

    private static long groupOf(KeyHash row) {
        return new KeyHash(row.stripe(), 0).asGroup();
    }

    // ---- reading

    void read(SplittableRandom dice) {
        ROWS.forEach(row -> read(row, dice));
        read(QUIET_ROW, dice);
    }

    /** The snapshot of a load is older than its attempt to store. */
    private void read(KeyHash row, SplittableRandom dice) {
        long loadNanos = dice.nextLong((dice.nextInt(4) == 0 ? 300 : 5) * MILLI);
        after(0, () -> {
            if (serve(row)) {
                return;
            }
            coherence.subscribe();
            long beganNanos = process.nanoTime();
            Loaded value = database.load(row);
            after(loadNanos, () -> {
                Entry<Loaded> fresh = coherence.beginLoad(row, new long[] {groupOf(row)});
                if (fresh != null && fresh.isUnwrittenSince(beganNanos)) {
                    world.simulation.say(() -> process + " stores " + value + " for " + row);
                    entries.put(row, fresh.fill(value));
                    serve(row);
                }
            });
        });
    }

    private boolean serve(KeyHash row) {
        Entry<Loaded> entry = entries.get(row);
        if (isStopped || entry == null || !entry.isCurrent()) {
            return false;
        }
        world.tally.count(Seen.HITS_BESIDE_MARKS);
        database.serves(process.name(), row, entry.value());
        return true;
    }

    // ---- writing

    /** Commits a row. Some commits seem to fail, and take effect later. */
    void commit(SplittableRandom dice) {
        long nanos = dice.nextLong((dice.nextInt(3) == 0 ? 2_000 : 20) * MILLI);
        commit(ROWS.get(dice.nextInt(ROWS.size())), nanos, dice.nextInt(20) != 0, dice);
    }

    /** Commits after a time in which its marks may lapse. */
    void commitAfter(long nanos, SplittableRandom dice) {
        commit(QUIET_ROW, nanos, true, dice);
    }

    private void commit(KeyHash row, long nanos, boolean isReported, SplittableRandom dice) {
        List<KeyHash> changed = List.of(row);
        after(0, () -> {
            long beganNanos = world.nanos();
            world.simulation.say(() -> process + " marks " + changed);
            MarkedCommit commit =
                    MarkedCommit.begin(coherence.writer, CacheKeys.of(row.asKey()), List.of(groupOf(row)));
            whenHidden(commit.ready(), commit::cancel, () -> {
                world.markUsers.forEach(user -> changed.forEach(each -> user.read(each, dice)));
                if (isReported) {
                    after(nanos, () -> release(commit, changed, change(changed, isCovered(beganNanos))));
                } else {
                    world.tally.count(Seen.UNREPORTED_COMMITS);
                    world.simulation.after(nanos, () -> change(changed, isCovered(beganNanos)));
                }
            });
        });
    }

    private boolean isCovered(long beganNanos) {
        return world.nanos() - beganNanos < COVERED_NANOS && world.hasKeptMemorySince(beganNanos);
    }

    private void release(MarkedCommit commit, List<KeyHash> rows, long changed) {
        CompletableFuture<Void> released = commit.release();
        world.tally.count(released.isDone() ? Seen.MARKED_COMMITS : Seen.COMMITS_PAST_THEIR_MARK);
        world.onAnswer(released, (nothing, failure) -> {
            if (failure == null) {
                outdate(rows, changed);
            } else {
                outdateWhenSettled(rows, changed);
            }
        });
    }

    /** Leaves many marks of other rows to their ttl, so that later commits mark groups, or share marks. */
    void failOften(SplittableRandom dice) {
        boolean areLarge = dice.nextBoolean();
        CacheKeys keys = CacheInsides.keys(IntStream.range(0, areLarge ? 1_250 : 1)
                .mapToObj(bits -> new KeyHash(9, bits))
                .toList());
        world.tally.count(Seen.FLOODS_OF_MARKS);
        after(
                0,
                () -> IntStream.range(0, areLarge ? 3 : 200)
                        .forEach(attempt ->
                                MarkedCommit.begin(coherence.writer, keys, List.of(groupOf(new KeyHash(9, 0))))));
    }

    /**
     * Writes in a session that stays open for some time. Nobody reports the commit, which comes shortly before its end, or after it.
     *
     * @param isCutOff whether the process will be cut off for longer than its marks last
     */
    void writeUnattended(long openNanos, boolean isCutOff, SplittableRandom dice) {
        long commitNanos = openNanos + (dice.nextBoolean() ? -1_000 * MILLI : dice.nextLong(COVERED_NANOS));
        List<KeyHash> rows = List.of(QUIET_ROW);
        AtomicBoolean isOpen = new AtomicBoolean(true);
        after(0, () -> {
            long beganNanos = world.nanos();
            world.simulation.say(() -> process + " hides " + rows);
            after(openNanos, () -> isOpen.set(false));
            whenHidden(
                    coherence.writer.hideWhile(List.of(groupOf(QUIET_ROW)), isOpen::get),
                    () -> {},
                    () -> after(commitNanos - (world.nanos() - beganNanos), () -> {
                        world.tally.count(Seen.UNATTENDED_COMMITS);
                        outdateWhenSettled(rows, change(rows, !isCutOff && world.hasKeptMemorySince(beganNanos)));
                    }));
        });
    }

    private void whenHidden(CompletableFuture<Void> hidden, Runnable ifRefused, Runnable then) {
        long askedNanos = world.nanos();
        world.onAnswer(hidden, (nothing, failure) -> {
            if (failure == null) {
                then.run();
                return;
            }
            ifRefused.run();
            world.violations.require(
                    failure instanceof WhatnotException why
                            && (isStopped
                                    || !world.isQuietSince(askedNanos)
                                    || why.code() == ErrorCode.RESOURCE_EXHAUSTED),
                    "C2 in a quiet time, calls work",
                    () -> "a mark of " + process + " fails with " + failure);
        });
    }

    /** @param isCovered whether no process may serve the old values from this moment on */
    private long change(List<KeyHash> rows, boolean isCovered) {
        long now = database.now();
        world.simulation.say(() -> process + " commits " + rows + " at " + now);
        world.simulation.trace(now);
        rows.forEach(row -> database.change(row, now));
        if (isCovered) {
            outdate(rows, now);
        }
        return now;
    }

    private void outdate(List<KeyHash> rows, long changed) {
        rows.forEach(row -> database.returned(row, 0, changed));
        world.markUsers.stream().filter(user -> !user.process.isSuspended()).forEach(user -> rows.forEach(user::serve));
    }

    /** A process that lives on reaches the others soon after the last fault. */
    private void outdateWhenSettled(List<KeyHash> rows, long changed) {
        world.whenSettled(() -> {
            if (!isStopped) {
                outdate(rows, changed);
            }
        });
    }

    /** The application has no more use for the cache, or the process is ending. */
    void stop() {
        isStopped = true;
        world.markUsers.remove(this);
        CacheInsides.forget(coherence);
    }
}
