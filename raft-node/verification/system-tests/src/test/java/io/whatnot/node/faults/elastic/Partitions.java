package io.whatnot.node.faults.elastic;

import io.whatnot.core.testing.proxy.FaultyProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Faults of the network between instances. Each lasts long enough that the leader may replace voters, and holds for
 * instances that start meanwhile. Each method returns what it did.
 */
final class Partitions {
    /** A takeover, its recovery, and time for leases on both sides. */
    private static final Duration TWO_CLUSTERS = Duration.ofSeconds(70);

    private final Round round;
    private final Stage stage;
    private final Random random;
    private final List<FaultyInstance> instances;

    Partitions(Round round, Random random) {
        this.round = round;
        this.stage = round.stage();
        this.random = random;
        this.instances = Round.shuffled(round.before().instances(), random);
    }

    String halves() throws InterruptedException {
        return sides(instances.subList(0, instances.size() / 2)) + cut(this::areApart, random.nextBoolean());
    }

    String leaderAlone() throws InterruptedException {
        return sides(List.of(round.before().leader())) + cut(this::areApart, random.nextBoolean());
    }

    String oneWay() throws InterruptedException {
        FaultyInstance one = random.nextInt(3) > 0 ? round.before().leader() : instances.get(0);
        boolean hears = random.nextBoolean();
        return one
                + (hears ? " is not heard" : " hears nothing")
                + cut((from, to) -> one.address().equals(hears ? from : to), false);
    }

    /** Each instance reaches only its neighbours. A newcomer shares the place of another. */
    String ring() throws InterruptedException {
        List<String> ring = instances.stream().map(FaultyInstance::address).toList();
        int size = ring.size();
        boolean directed = size < 4 || random.nextBoolean();
        Function<String, Integer> place =
                address -> ring.contains(address) ? ring.indexOf(address) : Math.floorMod(address.hashCode(), size);
        BiPredicate<String, String> isCut = (from, to) -> {
            int distance = Math.floorMod(place.apply(to) - place.apply(from), size);
            return distance > 1 && (directed || distance < size - 1);
        };
        return instances + (directed ? " each to the next" : " each with its neighbours") + cut(isCut, false);
    }

    String bridge() throws InterruptedException {
        FaultyInstance bridge = instances.get(instances.size() - 1);
        return sides(instances.subList(0, instances.size() / 2)) + " but " + bridge
                + cut((from, to) -> areApart(from, to) && !List.of(from, to).contains(bridge.address()), false);
    }

    String delay() throws InterruptedException {
        long millis = random.nextInt(3) == 0 ? 500 : 5 + random.nextInt(100);
        stage.network().impose((from, to, link) -> link.delay(millis));
        return "up to " + millis + " ms" + heal();
    }

    /** The leader's entries arrive at once, but what it hears is late or lost. */
    String lateAcknowledgements() throws InterruptedException {
        FaultyInstance leader = round.before().leader();
        long millis = 20L + random.nextInt(200);
        int percent = random.nextInt(30);
        stage.network().impose((from, to, link) -> {
            if (to.equals(leader.address())) {
                link.delay(millis);
                link.lose(percent);
            }
        });
        return "to " + leader + " up to " + millis + " ms, " + percent + " % lost" + heal();
    }

    /** What the fence is for: the majority runs on, but only a voter that is cut off from it reaches the database. */
    String minorityHasDatabase() throws InterruptedException {
        FaultyInstance alone = Round.shuffled(round.before().voters(), random).get(0);
        String sides = sides(List.of(alone));
        long seconds = 20L + random.nextInt(30);
        stage.network().impose(stalling(this::areApart, true));
        stage.fleet()
                .database()
                .trouble(
                        FaultyDatabase.Trouble.IS_SILENT,
                        address -> round.sideOf(address) == 1,
                        Duration.ofSeconds(seconds));
        stage.network().heal();
        return sides + ", " + seconds + " s";
    }

    /**
     * The platform breaks its contract, to show that the checkers notice two clusters. It tells a voter that is cut off
     * that all others have ended. It is down for those, which would stop if they read the newer record.
     */
    String falseProofs() throws InterruptedException {
        List<FaultyInstance> voters = new ArrayList<>(round.before().voters());
        voters.remove(round.before().leader());
        if (voters.size() < 2) {
            return "needs three voters";
        }
        FaultyInstance alone = voters.get(0);
        String sides = sides(List.of(alone));
        stage.network().impose(stalling(this::areApart, true));
        stage.platform().trouble(PlayedPlatform.Trouble.DOWN, address -> !address.equals(alone.address()));
        stage.platform().lieAbout(process -> !process.equals(alone.toString()));
        TimeUnit.MILLISECONDS.sleep(TWO_CLUSTERS.toMillis());
        stage.platform().heal();
        stage.network().heal();
        return sides;
    }

    /** Puts these instances on one side, the others on the other, and a client on each. */
    private String sides(List<FaultyInstance> one) {
        instances.forEach(instance -> round.sides().put(instance.address(), one.contains(instance) ? 0 : 1));
        List<String> clients = stage.clientAddresses();
        IntStream.range(0, clients.size()).forEach(client -> round.sides().put(clients.get(client), client % 2));
        return one + " | "
                + instances.stream().filter(each -> !one.contains(each)).toList();
    }

    private boolean areApart(String from, String to) {
        return round.sideOf(from) != round.sideOf(to);
    }

    private FaultyProxy.LinkFault stalling(BiPredicate<String, String> isCut, boolean clientsToo) {
        return (from, to, link) -> {
            boolean isExempt = !clientsToo && !Collections.disjoint(stage.clientAddresses(), List.of(from, to));
            if (!from.equals(to) && !isExempt && isCut.test(from, to)) {
                link.stall();
            }
        };
    }

    private String cut(BiPredicate<String, String> isCut, boolean clientsToo) throws InterruptedException {
        stage.network().impose(stalling(isCut, clientsToo));
        return (clientsToo ? ", clients too" : "") + heal();
    }

    private String heal() throws InterruptedException {
        long seconds = 1L + random.nextInt(random.nextBoolean() ? 6 : 35);
        TimeUnit.SECONDS.sleep(seconds);
        stage.network().heal();
        return ", " + seconds + " s";
    }
}
