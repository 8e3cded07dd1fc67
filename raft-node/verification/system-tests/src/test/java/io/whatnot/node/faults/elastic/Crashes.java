package io.whatnot.node.faults.elastic;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** SIGKILL of instances. Mostly others are started in their place. Each method returns what it did. */
final class Crashes {
    private static final int UNREPLACED_ONE_IN = 4;

    private final Round round;
    private final Stage stage;
    private final Random random;

    Crashes(Round round, Random random) {
        this.round = round;
        this.stage = round.stage();
        this.random = random;
    }

    String leader() throws IOException, InterruptedException {
        return kill(List.of(round.before().leader()), 1);
    }

    /** A voter, a learner, or an instance that is starting. */
    String any() throws IOException, InterruptedException {
        return kill(Round.shuffled(stage.fleet().staying(), random), 1);
    }

    /** Up to half of the voters. */
    String minority() throws IOException, InterruptedException {
        List<FaultyInstance> voters = Round.shuffled(round.before().voters(), random);
        return kill(voters, voters.size() / 2);
    }

    String majority() throws IOException, InterruptedException {
        List<FaultyInstance> voters = Round.shuffled(round.before().voters(), random);
        int least = voters.size() / 2 + 1;
        return kill(voters, least + random.nextInt(voters.size() - least + 1));
    }

    String all() throws IOException, InterruptedException {
        return kill(stage.fleet().staying(), Integer.MAX_VALUE);
    }

    private String kill(List<FaultyInstance> candidates, int count) throws IOException, InterruptedException {
        List<FaultyInstance> victims = round.doom(candidates, count);
        boolean silently = random.nextBoolean();
        for (FaultyInstance victim : victims) {
            round.casualties().killed();
            if (silently) {
                stage.network().silence(victim.address());
            }
            victim.kill();
        }
        Round.last(random, 0, 5_000);
        List<FaultyInstance> next = new ArrayList<>();
        if (random.nextInt(UNREPLACED_ONE_IN) > 0 || stage.fleet().staying().isEmpty()) {
            while (next.size() < victims.size()) {
                next.add(stage.fleet().start());
            }
        }
        return victims + (silently ? " with their machines" : "") + ", then starts " + next;
    }
}
