package io.whatnot.node.faults.elastic;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Pauses of instances, and troubles of the platform. Each method returns what it did. */
final class Outages {
    private static final int MINUTE_ONE_IN = 6;

    private final Round round;
    private final Random random;

    Outages(Round round, Random random) {
        this.round = round;
        this.random = random;
    }

    String pauseLeader() throws InterruptedException {
        return pause(List.of(round.before().leader()));
    }

    String pauseAny() throws InterruptedException {
        return pause(Round.shuffled(round.before().instances(), random).subList(0, 1));
    }

    String pauseMajority() throws InterruptedException {
        List<FaultyInstance> voters = Round.shuffled(round.before().voters(), random);
        return pause(voters.subList(0, voters.size() / 2 + 1));
    }

    private String pause(List<FaultyInstance> instances) throws InterruptedException {
        long seconds = random.nextInt(MINUTE_ONE_IN) == 0 ? 60 : 1 + random.nextInt(15);
        for (FaultyInstance instance : instances) {
            instance.setPaused(true);
        }
        TimeUnit.SECONDS.sleep(seconds);
        for (FaultyInstance instance : instances) {
            instance.setPaused(false);
        }
        return instances + ", " + seconds + " s";
    }

    /** Like {@link #platform}, and often for longer than the fence. */
    String database(FaultyDatabase.Trouble trouble) throws InterruptedException {
        boolean forAll = random.nextBoolean();
        int side = random.nextInt(2);
        long seconds = 3L + random.nextInt(30);
        round.stage()
                .fleet()
                .database()
                .trouble(trouble, address -> forAll || round.sideOf(address) == side, Duration.ofSeconds(seconds));
        return (forAll ? "for all" : "for side " + side) + ", " + seconds + " s";
    }

    /** The instances of one side keep the old primary's address for a while, and a newcomer may start meanwhile. */
    String laggingStandby() throws IOException, InterruptedException {
        Fleet fleet = round.stage().fleet();
        FaultyDatabase database = fleet.database();
        boolean isFresh = random.nextBoolean();
        if (isFresh) {
            database.replicate();
        }
        Round.last(random, 1_000, 20_000);
        database.failOver();
        boolean hasRoom = fleet.running().size() <= round.stage().plan().instancesMax();
        String newcomer = hasRoom && random.nextBoolean() ? fleet.start().toString() : "nobody";
        int side = random.nextInt(2);
        long seconds = 3L + random.nextInt(30);
        database.trouble(
                FaultyDatabase.Trouble.REFUSES, address -> round.sideOf(address) == side, Duration.ofSeconds(seconds));
        return (isFresh ? "by seconds" : "by rounds") + "; " + newcomer + " starts, and side " + side
                + " follows after " + seconds + " s";
    }

    /** For all instances, or for one side; if the round has a partition, that is one of its sides. */
    String platform(PlayedPlatform.Trouble trouble) throws InterruptedException {
        boolean forAll = random.nextBoolean();
        int side = random.nextInt(2);
        long seconds = 5L + random.nextInt(25);
        round.stage().platform().trouble(trouble, address -> forAll || round.sideOf(address) == side);
        TimeUnit.SECONDS.sleep(seconds);
        round.stage().platform().heal();
        return (forAll ? "for all" : "for side " + side) + ", " + seconds + " s";
    }
}
