package io.whatnot.node.faults.elastic;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** Planned changes, as an autoscaler or a deployment makes them. Each method returns what it did. */
final class Scaling {
    private static final Duration READY = Duration.ofMinutes(4);
    private static final Duration EXIT = Duration.ofMinutes(2);
    /** An instance waits this long for its removal. */
    private static final Duration LEAVE = Duration.ofSeconds(20);

    private static final int GREEN_MAX = 3;

    private final Round round;
    private final Fleet fleet;
    private final Random random;

    Scaling(Round round, Random random) {
        this.round = round;
        this.fleet = round.stage().fleet();
        this.random = random;
    }

    String up() throws IOException, InterruptedException {
        int room = round.stage().plan().instancesMax() - fleet.staying().size();
        return room < 1 ? "without room: " + down() : "starts " + start(1 + random.nextInt(room));
    }

    String down() throws IOException, InterruptedException {
        List<FaultyInstance> all = Round.shuffled(fleet.staying(), random);
        if (all.size() < 2) {
            return "starts " + start(1);
        }
        return "stops " + stop(round.doom(all, 1 + random.nextInt(all.size() - 1)));
    }

    /** Each old instance stops when its successor is ready. */
    String rolling() throws IOException, InterruptedException {
        List<String> steps = new ArrayList<>();
        for (FaultyInstance old : Round.shuffled(fleet.staying(), random)) {
            if (!old.isDoomed() && !round.spared().contains(old)) {
                List<FaultyInstance> next = start(1);
                steps.add(stop(round.doom(List.of(old), 1)) + " by " + next);
            }
        }
        return String.join(", ", steps);
    }

    /** All old instances stop at once when all new ones are ready. */
    String blueGreen() throws IOException, InterruptedException {
        List<FaultyInstance> blue = fleet.staying();
        int most = Math.min(GREEN_MAX, round.stage().plan().instancesMax());
        List<FaultyInstance> green = start(1 + random.nextInt(most));
        return stop(round.doom(blue, blue.size())) + " by " + green;
    }

    /** The service is scaled to zero, and back. */
    String stopAll() throws IOException, InterruptedException {
        List<FaultyInstance> old = stop(round.doom(fleet.staying(), Integer.MAX_VALUE));
        return old + ", then starts " + start(1 + random.nextInt(2));
    }

    private List<FaultyInstance> start(int count) throws IOException, InterruptedException {
        List<FaultyInstance> started = new ArrayList<>();
        while (started.size() < count) {
            started.add(fleet.start());
        }
        if (!Stage.await(READY, () -> started.stream().allMatch(each -> each.isReady() || each.isDoomed()))) {
            throw new ElasticNemesis.Stuck("not all of " + started + " are ready after " + READY.toSeconds() + " s");
        }
        return started;
    }

    private List<FaultyInstance> stop(List<FaultyInstance> leavers) throws InterruptedException {
        int staying =
                (int) fleet.staying().stream().filter(FaultyInstance::isReady).count();
        for (FaultyInstance leaver : leavers) {
            round.casualties().leaves(staying);
            leaver.process().beginTermination();
        }
        BooleanSupplier haveEnded = () -> Collections.disjoint(leavers, fleet.running());
        if (!Stage.await(LEAVE, haveEnded)) {
            leavers.stream()
                    .filter(fleet.running()::contains)
                    .forEach(leaver -> round.casualties().leaveTimedOut());
        }
        if (!Stage.await(EXIT, haveEnded)) {
            throw new ElasticNemesis.Stuck("not all of " + leavers + " end after SIGTERM");
        }
        return leavers;
    }
}
