package io.whatnot.node.faults.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.node.faults.FaultRun;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A short run of what {@code scripts/faults} does for as long as one likes. */
@Timeout(900)
@StartsProcesses
final class FaultsTest {
    @Test
    @Tag("faults")
    void whatIsPromisedHoldsOnThreeProcessesWhileTheyAreKilledPausedAndCutOff() throws Exception {
        long faults = 0;
        long operations = 0;
        // One run is enough, unless the machine is slow.
        for (int seed = 1; faults <= 2 || operations <= 2_000; seed++) {
            FaultRun run = runWithoutViolation(seed);
            faults += run.faults();
            operations += run.judgement().operations();
        }
    }

    private static FaultRun runWithoutViolation(int seed) throws Exception {
        String arguments = "--seconds 35 --seed " + seed + " --nodes 3 --secure --faults "
                + "kill-leader,kill-follower,pause-leader,leader-alone,one-way,kill-client,break-connections";
        FaultRun run = FaultRun.execute(ServersPlan.parse(arguments.split(" ", -1)), arguments, line -> {});
        assertThat(run.judgement().violations()).as(run.report()).isEmpty();
        assertThat(run.judgement().unknownPercent()).as(run.report()).isLessThan(5);
        return run;
    }

    @Test
    void faultsAreNamedOneByOneOrByGroup() {
        assertThat(Fault.parse("kill-all,delay"))
                .containsExactly(
                        Fault.KILL_ALL, Fault.DELAY, Fault.LOSS, Fault.LATE_ACKNOWLEDGEMENTS, Fault.BREAK_CONNECTIONS);
        assertThatThrownBy(() -> Fault.parse("kill,earthquake"))
                .hasMessageContaining("no fault \"earthquake\"")
                .hasMessageContaining("partition");
    }

    @Test
    void allFaultsAreTheDefaultButThoseOfCredentialsNeedTls() throws Exception {
        assertThat(ServersPlan.parse("--secure").faults()).containsExactly(Fault.values());
        assertThat(ServersPlan.parse().faults())
                .containsAll(Fault.parse("silence,address"))
                .doesNotContainAnyElementsOf(Fault.parse("credentials"));
        assertThatThrownBy(() -> ServersPlan.parse("--faults", "kill,late-credentials"))
                .hasMessageContaining("add --secure");
    }

    @Test
    void whatIsAskedForIsReadOrRefusedWithWhatMayBeWritten() throws Exception {
        ServersPlan plan =
                ServersPlan.parse("--seconds 7 --seed 3 --nodes 5 --etcd --log rocksdb --faults kill".split(" ", -1));
        assertThat(plan.time()).isEqualTo(Duration.ofSeconds(7));
        assertThat(plan.nodes()).isEqualTo(5);
        assertThat(plan.etcd()).isTrue();
        assertThat(plan.log()).isEqualTo(FaultyCluster.LogKept.ROCKSDB);
        assertThat(plan.faults()).contains(Fault.KILL_ALL).doesNotContain(Fault.DELAY);
        assertThatThrownBy(() -> ServersPlan.parse("--nodes", "4")).hasMessageContaining("3 or 5");
        assertThatThrownBy(() -> ServersPlan.parse("--seconds")).hasMessageContaining("nothing behind");
        assertThatThrownBy(() -> ServersPlan.parse("--loud", "1")).hasMessageContaining("no --loud");
        assertThatThrownBy(() -> ServersPlan.parse("--faults", "kill", "--faults", "pause"))
                .hasMessageContaining("given twice");
    }
}
