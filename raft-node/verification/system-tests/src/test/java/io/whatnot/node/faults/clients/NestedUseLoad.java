package io.whatnot.node.faults.clients;

import io.whatnot.client.Namespace;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * W17: deadlocks through cached leases (C3). Chance alone would give either hits or deadlocks. So all threads begin their rounds
 * at the same ticks of the machine's clock, and draw a common plan from the tick. In most rounds each takes only its own targets.
 * In the others it then asks for what its neighbour is using: the other thread of its client, or one of the next client.
 */
final class NestedUseLoad implements Load {
    static final int THREADS = 2;

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final int BETWEEN_LOCKS_MILLIS = 20;

    private final int home;
    private final int thread;
    private final DeadlockLoad locks;

    NestedUseLoad(Client client, Namespace namespace, int thread) {
        this.home = client.home();
        this.thread = thread;
        this.locks = new DeadlockLoad(client, namespace, client.name() + "-n" + thread, true);
    }

    @Override
    public void step(Random random) throws InterruptedException {
        long tick = Math.floorDiv(System.nanoTime(), TICK_NANOS) + 1;
        TimeUnit.NANOSECONDS.sleep(tick * TICK_NANOS - System.nanoTime());
        SplittableRandom plan = new SplittableRandom(tick);
        Scope scope = plan.nextBoolean() ? Scope.PREFIX : Scope.ELEMENT;
        List<Target> targets = new ArrayList<>();
        targets.add(own(home, thread, scope));
        if (random.nextBoolean()) { // both threads may share it, so that one who waits needs a copy
            targets.add(random.nextInt(2), common(home, Mode.SHARED));
        }
        int next = (home + 1) % Client.HOMES;
        switch (plan.nextInt(8)) {
            case 0 -> targets.add(own(home, (thread + 1) % THREADS, scope));
            case 1 -> targets.add(random.nextInt(3) == 0 ? common(next, Mode.EXCLUSIVE) : own(next, thread, scope));
            default -> {}
        }
        locks.take(targets, BETWEEN_LOCKS_MILLIS, random);
    }

    private static Target own(int home, int thread, Scope scope) {
        return new Target(AbsolutePath.parse("/w17/" + home + "/" + thread + "/" + scope), scope, Mode.EXCLUSIVE);
    }

    private static Target common(int home, Mode mode) {
        return new Target(AbsolutePath.parse("/w17/" + home + "/common"), Scope.ELEMENT, mode);
    }
}
