package io.whatnot.node.faults.elastic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.platform.Platform;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.node.faults.FaultRun;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The parts of {@code scripts/faults --elastic}, and that a run can fail. */
@Timeout(1_200)
@StartsProcesses
final class ElasticFaultsTest {
    @Test
    @Tag("thorough")
    void aPlatformThatLiesInAPartitionCausesTwoHoldersAndTheRunReportsThem() throws Exception {
        String arguments = "--elastic --seconds 0 --faults false-proofs";

        FaultRun run = FaultRun.execute(parse(arguments), arguments, line -> {});

        assertThat(run.judgement().violationsByGuarantee().keySet())
                .as(run.report())
                .contains("I2 no two clients can prove conflicting leases at once");
        assertThat(run.folder().resolve("report.txt")).content().contains(arguments);
    }

    @Test
    void thePlatformLiesOnlyOnRequestAndDnsHasNoneOfItsFaults() throws IOException {
        ElasticPlan record = parse("--elastic --seed 4");
        assertThat(record.usesDns()).isFalse();
        assertThat(record.seed()).isEqualTo(4);
        assertThat(record.faults()).contains(ElasticFault.LOST_ANSWERS).doesNotContain(ElasticFault.FALSE_PROOFS);
        assertThat(parse("--elastic dns").faults()).isNotEmpty().noneMatch(ElasticFault::needsRecord);
        assertThat(record.faults()).noneMatch(ElasticFault::needsDatabase);
        assertThat(parse("--elastic jdbc").faults())
                .contains(ElasticFault.DATABASE_DOWN, ElasticFault.MINORITY_HAS_DATABASE)
                .noneMatch(ElasticFault::needsRecord);
        assertThat(parse("--faults pause,rolling --elastic").faults()).hasSize(4);

        assertThatThrownBy(() -> parse("--elastic dns --faults platform")).hasMessageContaining("use --elastic record");
        assertThatThrownBy(() -> parse("--elastic nomad")).hasMessageContaining("record or dns");
        assertThatThrownBy(() -> parse("--elastic --faults quake")).hasMessageContaining("scale");
        assertThatThrownBy(() -> parse("--elastic --secure")).hasMessageContaining("no --secure");
    }

    private static ElasticPlan parse(String line) {
        return ElasticPlan.parse(line.split(" ", -1));
    }

    @Test
    void onlyTheCrashOfMoreThanHalfOfTheVotersExcusesALoss() {
        Casualties casualties = new Casualties(4, true);
        casualties.killed();
        casualties.killed();
        assertThat(casualties.excuseALoss()).isFalse();
        casualties.killed();
        assertThat(casualties.excuseALoss()).isTrue();
    }

    @Test
    void twoCrashesOfFiveExcuseALossOnlyIfOtherVotersMayHaveBeenRemoved() {
        Casualties casualties = new Casualties(5, true);
        casualties.killed();
        casualties.killed();
        casualties.disturbed();
        assertThat(casualties.excuseALoss()).isFalse();
        casualties.votersMayBeRemoved();
        assertThat(casualties.excuseALoss()).isTrue();
    }

    @Test
    void withoutARecordHalfOfTheVotersExcuseALoss() {
        Casualties casualties = new Casualties(4, false);
        casualties.killed();
        assertThat(casualties.excuseALoss()).isFalse();
        casualties.killed();
        assertThat(casualties.excuseALoss()).isTrue();
    }

    @Test
    void leavesExcuseALossOnlyIfNobodyStaysOrAnotherFaultHindersThem() {
        Casualties toOne = new Casualties(5, true);
        for (int i = 0; i < 4; i++) {
            toOne.leaves(1);
            toOne.leaveTimedOut();
        }
        assertThat(toOne.arePlanned()).isTrue();
        assertThat(toOne.excuseALoss()).isFalse();
        toOne.disturbed();
        assertThat(toOne.excuseALoss()).isTrue();

        Casualties toZero = new Casualties(1, true);
        toZero.leaves(0);
        assertThat(toZero.arePlanned()).isFalse();
        assertThat(toZero.excuseALoss()).isTrue();
    }

    @Test
    void oneWriteOfAVersionWinsAndTroubleHitsOnlyItsSide() throws IOException {
        PlayedPlatform platform = new PlayedPlatform(1);
        try (PlatformServer server = new PlatformServer(platform, "127.0.0.1")) {
            PlayedPeers one = new PlayedPeers(server.endpoint(), "one:1", new Platform.Identity("", "i1", "", ""));
            PlayedPeers two = new PlayedPeers(server.endpoint(), "two:1", new Platform.Identity("", "i2", "", ""));
            assertThat(one.create("first")).isTrue();
            assertThat(two.create("second")).isFalse();
            Platform.RecordStore.Version read = two.read().orElseThrow();
            assertThat(one.replace(read, "third")).isTrue();
            assertThat(two.replace(read, "fourth")).isFalse();
            assertThat(platform.records()).containsExactly("first", "third");

            assertThat(one.fateOf(two.identify()).hasEnded()).isFalse();
            platform.ended("i2", "two:1", Duration.ZERO);
            platform.trouble(PlayedPlatform.Trouble.DOWN, "two"::equals);
            assertThat(one.fateOf(two.identify()).hasEnded()).isTrue();
            assertThatThrownBy(two::read).hasMessage("the platform is down");
        }
    }

    @Test
    void aPartitionHoldsForALaterProcessAndOnlyForItsAddress() throws IOException {
        try (ElasticNetwork network = new ElasticNetwork(1)) {
            String instance = network.newAddress();
            String cutOff = network.newAddress();
            network.impose((from, to, link) -> {
                if (from.equals(cutOff)) {
                    link.stall();
                }
            });
            network.open(instance);
            try (ServerSocket listener = new ServerSocket()) {
                listener.bind(socketAddress(network.clientListener(instance)));
                try (Socket stalled = send(cutOff, network.endpoint(instance));
                        Socket ofStalled = listener.accept();
                        Socket free = send(network.newAddress(), network.endpoint(instance));
                        Socket ofFree = listener.accept()) {
                    assertThat(ofFree.getInputStream().read()).isEqualTo(free.getLocalPort() % 256);
                    assertThat(ofStalled.getInputStream().available()).isZero();
                    network.heal();
                    assertThat(ofStalled.getInputStream().read()).isEqualTo(stalled.getLocalPort() % 256);
                }
            }
        }
    }

    /** Connects from that address, and sends the lowest byte of its own port. */
    private static Socket send(String from, String endpoint) throws IOException {
        Socket socket = new Socket();
        socket.bind(new InetSocketAddress(from, 0));
        socket.connect(socketAddress(endpoint));
        socket.getOutputStream().write(socket.getLocalPort());
        return socket;
    }

    private static InetSocketAddress socketAddress(String endpoint) {
        String[] parts = endpoint.split(":", -1);
        return new InetSocketAddress(parts[0], Integer.parseInt(parts[1]));
    }
}
