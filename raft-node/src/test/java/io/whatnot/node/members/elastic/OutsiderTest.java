package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.members.elastic.seat.Generation;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An instance reaches the table, but has never reached the cluster. */
final class OutsiderTest {
    private final World world = World.ofDatabase(1).settledWith(2);
    private final List<SimulatedInstance> service = world.running().toList();
    private final SimulatedInstance laptop = world.start();

    OutsiderTest() {
        laptop.side = 1;
        world.pass(20_000);
    }

    private void endService(boolean crashes) {
        service.forEach(crashes ? SimulatedInstance::kill : SimulatedInstance::stop);
        world.passUntil(() -> service.stream().allMatch(it -> it.hasEnded));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServiceThatStartsAgainSoonComesFirst(boolean crashes) {
        endService(crashes);
        world.pass(12_000);
        world.passUntil(world.start()::isReady);
        assertThat(laptop.isReady()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itGoesOnAloneAndGivesWayToAServiceThatStartsLater(boolean crashes) {
        endService(crashes);
        assertThat(world.passUntil(laptop::isReady)).isLessThan(45_000);
        world.pass(100_000);

        SimulatedInstance again = world.start();
        assertThat(world.passUntil(again::isReady)).isLessThan(25_000);
        world.pass(1_000);
        Generation its = world.generation();
        world.pass(100_000);
        assertThat(world.generation()).isEqualTo(its);
        assertThat(world.leader()).containsSame(again);
    }

    @Test
    void twoOutsidersDoNotTakeTurns() {
        world.start().side = 2;
        world.pass(20_000);
        endService(true);
        world.pass(60_000);
        Generation its = world.generation();

        world.pass(100_000);
        assertThat(world.isServing()).isTrue();
        assertThat(world.generation()).isEqualTo(its);
    }

    @Test
    void itKeepsTheClusterOnceAnotherHasJoined() {
        endService(false);
        world.passUntil(laptop::isReady);
        world.start().side = 1;
        world.settle();
        Generation its = world.generation();

        world.start();
        world.pass(100_000);
        assertThat(world.generation()).isEqualTo(its);
    }

    @Test
    void itKeepsAClusterInWhichItHasStoredSomething() {
        endService(false);
        world.passUntil(laptop::isReady);
        world.hasElements = true;
        world.passUntil(world::isServing);
        Generation its = world.generation();
        SimulatedInstance late = world.start();
        world.pass(100_000);

        assertThat(world.generation()).isEqualTo(its);
        assertThat(late.waitsFor()).contains("does not reach", laptop.seat.id.endpoint());
    }

    @Test
    void theLeaderNamesItOnce() {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream usual = System.err;
        SimulatedInstance other = world.start();
        other.side = 2;
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            world.pass(60_000);
        } finally {
            System.setErr(usual);
        }

        assertThat(log.toString(StandardCharsets.UTF_8))
                .containsOnlyOnce(
                        other.seat.id.endpoint() + " is listed among this cluster's peers, but does not reach");
    }
}
