package io.whatnot.node.faults.elastic;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Hosts that leave their instances little processor time or heap. Each method returns what it did. */
final class Hardships {
    private static final long RUNNING_MILLIS = 100;

    private final Round round;
    private final Random random;
    private final long seconds;

    Hardships(Round round, Random random) {
        this.round = round;
        this.random = random;
        this.seconds = 15L + random.nextInt(15);
    }

    String starveAny() throws InterruptedException {
        FaultyInstance one = Round.shuffled(round.before().instances(), random).get(0);
        return one + throttle(one::equals, 900);
    }

    String starveAll() throws InterruptedException {
        return "all" + throttle(instance -> true, 900);
    }

    /** Starts one itself. It also hits those that another fault starts. */
    String slowNewcomers() throws IOException, InterruptedException {
        if (round.stage().fleet().running().size() < round.stage().plan().instancesMax()) {
            round.stage().fleet().start();
        }
        return "newcomers" + throttle(instance -> !round.before().instances().contains(instance), 200);
    }

    /** Stops and continues them again and again, as a limit on the processor time does. */
    private String throttle(Predicate<FaultyInstance> isHit, long stoppedMillis) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() - end < 0) {
            List<FaultyInstance> hit =
                    round.stage().fleet().running().stream().filter(isHit).toList();
            FaultyInstance.signal(hit, "STOP");
            TimeUnit.MILLISECONDS.sleep(stoppedMillis);
            FaultyInstance.signal(hit, "CONT");
            TimeUnit.MILLISECONDS.sleep(RUNNING_MILLIS);
        }
        return ", running " + RUNNING_MILLIS + " of " + (RUNNING_MILLIS + stoppedMillis) + " ms, " + seconds + " s";
    }

    String fullHeap() throws InterruptedException {
        FaultyInstance one = Round.shuffled(round.before().voters(), random).get(0);
        one.tell(Ballast.FILL);
        TimeUnit.SECONDS.sleep(seconds);
        one.tell(Ballast.FREE);
        return one + ", " + seconds + " s";
    }
}
