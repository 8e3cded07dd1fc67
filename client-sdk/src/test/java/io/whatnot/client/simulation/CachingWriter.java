package io.whatnot.client.simulation;

import io.whatnot.client.Namespace;
import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.simulation.ExclusionChecker.Write;
import io.whatnot.client.simulation.Tally.Seen;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction.Compare;
import io.whatnot.core.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The writes of a {@link CachingClient}, in all the ways in which a write can rely on a use. */
final class CachingWriter {
    private final CachingWorld world;
    private final Namespace namespace;
    /** The use of each unanswered write that has one. */
    private final List<Attempt> underWay = new ArrayList<>();

    private boolean isStopped;

    CachingWriter(CachingWorld world, Namespace namespace) {
        this.world = world;
        this.namespace = namespace;
    }

    /** Writes as an owner, which may have uses, and names none. */
    void write(String owner, String label, String path, SplittableRandom dice) {
        Write write = new Write(owner, Target.element(path), false);
        world.simulation.say(() -> write + " names no use");
        boolean meetsIdle = world.isIdleLeaseAgainst(List.of(write.target()));
        Value value = world.exclusion.valueOf(write);
        long askedNanos = world.nanos();
        CloseChecker.Start start = world.closes.now();
        CompletableFuture<?> future = dice.nextInt(4) == 0
                ? namespace.transact().owner(label).then(Op.put(path, value)).commitAsync()
                : namespace.putAsync(path, value, Put.with().owner(label));
        world.onAnswer(future, (result, failure) -> {
            if (failure instanceof WhatnotException why) {
                world.closes.failed(write, start, why);
            }
            if (failure != null) {
                failed(write, askedNanos, failure);
            } else if (meetsIdle && world.isQuietSince(askedNanos)) {
                world.tally.count(Seen.WRITES_PAST_IDLE);
            }
        });
    }

    /** Writes to a path of an open use. */
    void writeUnder(Attempt use, String label, SplittableRandom dice) {
        if (!use.isOpen()) {
            return;
        }
        Write write = new Write(use.owner, anyElementOf(use, dice), false);
        if (!label.isEmpty() && dice.nextInt(3) == 0) {
            write(use.owner, label, write.target().path().toString(), dice);
            return;
        }
        long askedNanos = world.nanos();
        underWay.add(use);
        world.onAnswer(naming(use, label, write, dice), (result, failure) -> {
            underWay.remove(use);
            if (!use.isOpen() || !world.isQuietSince(use.askedNanos)) {
                return;
            }
            if (failure != null) {
                failed(write, askedNanos, failure);
            }
            world.violations.require(
                    !(result instanceof Result.Transacted done) || done.succeeded(),
                    "C1 an open use compares as held",
                    use::toString);
        });
    }

    /** Writes under a use whose close() has returned. */
    void writeLate(Attempt use, String label, SplittableRandom dice) {
        Write write = new Write(use.owner, anyElementOf(use, dice), true);
        world.onAnswer(naming(use, label, write, dice), (result, failure) -> {
            if (failure != null) {
                world.tally.count(Seen.LATE_WRITES_REFUSED);
            }
        });
    }

    private static Target anyElementOf(Attempt use, SplittableRandom dice) {
        return Target.element(
                use.targets.get(dice.nextInt(use.targets.size())).path().toString());
    }

    private CompletableFuture<?> naming(Attempt use, String label, Write write, SplittableRandom dice) {
        String path = write.target().path().toString();
        Value value = world.exclusion.valueOf(write);
        int way = dice.nextInt(label.isEmpty() ? 3 : 4);
        world.simulation.say(() -> write + " names " + use + " in way " + way);
        return switch (way) {
            case 0 -> namespace.putAsync(path, value, Put.with().lease(use.lease()));
            case 1 ->
                namespace.putAsync(path, value, Put.with().lease(use.lease().id()));
            case 2 ->
                namespace
                        .transact()
                        .then(Op.put(path, value, Put.with().lease(use.lease())))
                        .commitAsync();
            default ->
                namespace
                        .transact()
                        .owner(label)
                        .when(new Compare.Held(use.lease().id()))
                        .then(Op.put(path, value))
                        .commitAsync();
        };
    }

    private void failed(Write write, long askedNanos, @Nullable Throwable failure) {
        world.simulation.say(() -> write + " fails: " + failure);
        if (!(failure instanceof WhatnotException why)) {
            throw new AssertionError(write + " fails with " + failure, failure);
        }
        if (!isStopped) {
            world.refusals.writeFailed(write.owner(), write.target(), askedNanos, why);
        }
    }

    void closes(Attempt use) {
        if (underWay.contains(use)) {
            world.tally.count(Seen.CLOSED_DURING_A_WRITE);
        }
    }

    /** The client is being closed, which fails its calls. */
    void stop() {
        isStopped = true;
    }
}
