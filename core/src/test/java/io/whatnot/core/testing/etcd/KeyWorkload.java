package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/** All clients of a run. They and their callers use one thread: that of the scheduler. */
public final class KeyWorkload {
    /** Longer than the longest ttl, a recovery, and the patience of a call. */
    public static final Duration SETTLING = Duration.ofSeconds(60);

    /** The keys of the contenders for the lock. The oldest holds it. */
    public static final KeyRange LOCK = KeyRange.withPrefix(Key.of("/lock/"));

    private final Stage stage;
    private final SplittableRandom chance;
    private final List<KeyWay> ways;
    private final FreezeLoad.Locker locker;
    private final List<WatchLoad> watches = new ArrayList<>();
    private final List<LockLoad> locks = new ArrayList<>();

    /** Each way gets two loads of keys, a contender for the lock, and a watcher. */
    public KeyWorkload(Scheduler scheduler, SplittableRandom chance, List<KeyWay> ways, FreezeLoad.Locker locker) {
        this.stage = new Stage(scheduler);
        this.chance = chance;
        this.ways = ways;
        this.locker = locker;
    }

    public void start() {
        watch(new WatchLoad(client("all", 0), KeyRange.ALL, stage.journal.timeline));
        startWithTimeline();
    }

    private void startWithTimeline() {
        if (stage.journal.timeline.end() == 0) {
            stage.scheduler.schedule(100, this::startWithTimeline);
            return;
        }
        List<KeyRange> ranges = List.of(KeyLoad.RANGE, KeyRange.of(KeyLoad.anyKey(chance)), Journal.FROZEN);
        for (int i = 0; i < ways.size() && !stage.isStopped; i++) {
            new KeyLoad(client("keys", i)).step();
            new KeyLoad(client("more-keys", i)).step();
            locks.add(new LockLoad(client("lock", i)));
            locks.get(i).step();
            watch(new WatchLoad(client("watch", i), ranges.get(i % ranges.size()), null));
        }
        new FreezeLoad(client("native", 0), locker).step();
    }

    private KeyClient client(String job, int way) {
        return new KeyClient(job + (way + 1), stage, ways.get(way), chance.split());
    }

    private void watch(WatchLoad watch) {
        watches.add(watch);
        watch.begin(0);
    }

    /** The last call or watch that has failed within this time. */
    public Optional<String> failureWithin(Duration time) {
        return stage.failureWithin(time);
    }

    /** Begins no more calls, and leaves the leases to expire. */
    public void stop() {
        stage.isStopped = true;
        locks.forEach(LockLoad::stop);
    }

    /** What has yet to happen after {@link #stop}. Without faults, it happens within {@link #SETTLING}. */
    public Optional<String> unsettled() {
        if (stage.callsUnderWay > 0) {
            return Optional.of(stage.callsUnderWay + " calls are under way");
        }
        Timeline timeline = stage.journal.timeline;
        long newest =
                stage.journal.calls.stream().mapToLong(Call::revision).max().orElse(0);
        if (newest == 0 || watches.stream().anyMatch(watch -> watch.position() < newest)) {
            return Optional.of("the watches are at the revisions "
                    + watches.stream().map(WatchLoad::position).toList() + ", and the calls at " + newest);
        }
        return Objects.requireNonNull(timeline.keysAt(timeline.end())).stream()
                .filter(key -> key.lease() != 0)
                .findFirst()
                .map(key -> "the lease of " + key + " has not expired");
    }

    /** Ends the watches, and judges everything. {@code violated} is told each guarantee that is broken, and how. */
    public Verdict judge(BiConsumer<String, String> violated) {
        watches.forEach(WatchLoad::close);
        Verdict verdict = Verdict.of(stage.journal, violated);
        unsettled().ifPresent(words -> violated.accept("I14 etcd's clients come to rest", words));
        return verdict;
    }

    /** All calls and all responses of watches, a line each. */
    public List<String> journal() {
        List<String> lines = new ArrayList<>();
        stage.journal.calls.forEach(call -> lines.add(call.toString()));
        for (Journal.Watch watch : stage.journal.watches) {
            lines.add(watch.toString());
            watch.told().forEach(told -> lines.add("  at " + told.nanos() / 1_000_000 + " ms: " + told.news()));
        }
        return lines;
    }
}
