package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.cli.bench.Measurement;
import io.whatnot.cli.bench.Workload;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The benchmarks against a cluster of three: what they print and what they leave behind. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BenchCommandTest {
    private static final int DONE = 0;
    private static final int WRONG_USAGE = 2;
    private static final int ROWS_BEFORE_RESULTS = 2;

    @SuppressWarnings("NullAway.Init")
    private SmallCluster cluster;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        cluster = new SmallCluster(data, 3);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks", "puts", "gets", "watches", "contended", "mixed"})
    @Tag("thorough")
    void eachBenchmarkPrintsALineForEachNumberOfWorkers(String benchmark) {
        Ran ran = run("bench", benchmark, "--workers", "1,4", "--warm-up", "0.1", "--seconds", "1");
        assertThat(ran.code).as(ran.toString()).isEqualTo(DONE);
        List<String[]> rows = rows(ran);
        assertThat(rows).hasSize(2).allSatisfy(row -> {
            assertThat(row[0]).isEqualTo(benchmark);
            assertThat(Double.parseDouble(row[2])).as("ops/s").isPositive();
            assertThat(Double.parseDouble(row[3])).as("p50").isPositive();
            assertThat(Arrays.copyOfRange(row, 6, 10))
                    .as("processor time of the client and three nodes")
                    .allSatisfy(cpu -> assertThat(Double.parseDouble(cpu)).isPositive());
            assertThat(row[row.length - 1]).as("errors").isEqualTo("0");
        });
        assertThat(rows).extracting(row -> row[1]).containsExactly("1", "4");
        assertThat(ran.out).endsWith("with a longer --warm-up (8 s or more).\n");
        assertThat(run("tree", "/bench").out).as("what is left").doesNotContain(benchmark);
    }

    @Test
    void theWorkersOfAContendedPathGetTheLockInTurn() {
        Ran ran = run("bench", "contended", "--workers", "16", "--warm-up", "1", "--seconds", "2");
        String[] least = rows(ran).get(0)[12].split("-", -1);
        assertThat(Long.parseLong(least[0])).isPositive();
        // In turn they differ by one, and by one more where a turn began before the time that counts or ended after it.
        // A worker whose thread waits for a processor during a whole round misses a turn. Many workers make a round
        // long.
        long most = Long.parseLong(least[1]);
        assertThat(most - Long.parseLong(least[0])).isLessThanOrEqualTo(2 + most / 10);
    }

    @Test
    void theResultsAreWrittenAsCommaSeparatedValuesForEachProcess(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("results.csv");
        Ran ran =
                run("bench", "puts", "--workers", "2", "--warm-up", "0", "--seconds", "0.3", "--csv", file.toString());
        assertThat(ran.code).as(ran.toString()).isEqualTo(DONE);
        List<String> lines = Files.readAllLines(file);
        List<String> columns = List.of(lines.get(0).split(",", -1));
        assertThat(lines)
                .hasSize(1 + 4)
                .allSatisfy(line -> assertThat(line.split(",", -1)).hasSameSizeAs(columns));
        assertThat(lines.stream().skip(1).map(line -> line.split(",", -1)[columns.indexOf("role")]))
                .containsExactly("client", "leader", "follower", "follower");
    }

    @ParameterizedTest
    @ValueSource(strings = {"puts", "watches"})
    void aBenchmarkKeepsTheDataOfOthers(String benchmark) {
        String path = "/bench/" + benchmark + "/worker0";
        run("--namespace", "others", "put", path, "mine");
        Ran ran = run("--namespace", "others", "bench", benchmark, "--workers=1", "--warm-up=0", "--seconds=0.1");
        assertThat(ran.code).as(ran.toString()).isEqualTo(DONE);
        assertThat(run("--namespace", "others", "get", path).out).startsWith("mine");
    }

    @Test
    void anOperationThatEndsAfterTheMeasurementCountsForTheLatency() throws Exception {
        Workload stalled = new Workload() {
            @Override
            public String name() {
                return "stalled";
            }

            @Override
            public CompletableFuture<Long> operate(int worker) {
                return new CompletableFuture<Long>()
                        .completeOnTimeout(TimeUnit.SECONDS.toNanos(2), 2, TimeUnit.SECONDS);
            }
        };
        try (NamespaceManager observer = NamespaceManager.builder().connect(cluster.endpoints())) {
            assertThat(Measurement.of(stalled, 1, observer, 0, 0.1)
                            .latencyMillis(99)
                            .orElseThrow())
                    .isGreaterThan(1_900);
        }
    }

    @Test
    void aMeasurementWithoutASuccessHasNoLatency() throws Exception {
        try (NamespaceManager observer = NamespaceManager.builder().connect(cluster.endpoints())) {
            Measurement measured = Measurement.of(failing(), 1, observer, 0, 0.1);

            assertThat(measured.latencyMillis(50)).isEmpty();
            assertThat(measured.summary()).doesNotContainKey("p50Micros");
        }
    }

    @Test
    @Tag("thorough")
    void nodesThatStopAreAChangeOfTheCluster(@TempDir Path data) throws Exception {
        SmallCluster own = new SmallCluster(data, 1);
        try (NamespaceManager observer = NamespaceManager.builder().connect(own.endpoints())) {
            List<NodeStatus> before;
            try (own) {
                observer.namespaces(); // waits for the leader
                before = observer.nodes();
                assertThat(Measurement.hasChanged(before, observer.nodes())).isFalse();
            }
            assertThat(Measurement.hasChanged(before, observer.nodes())).isTrue();
        }
    }

    private static Workload failing() {
        return new Workload() {
            @Override
            public String name() {
                return "failing";
            }

            @Override
            public CompletableFuture<Long> operate(int worker) {
                return CompletableFuture.failedFuture(new IllegalStateException("refused"));
            }
        };
    }

    @Test
    void theResultsInJsonHaveNamedFigures() {
        Ran ran = run("bench", "puts", "--workers=2", "--warm-up=0", "--seconds=0.1", "--output=json");
        assertThat(ran.out)
                .hasLineCount(1)
                .startsWith("{\"benchmark\":\"puts\",\"workers\":2,\"operationsPerSecond\":");
    }

    @Test
    void theResultsInJsonHaveTheCostOfAnOperation() {
        Ran ran = run("bench", "puts", "--workers=2", "--warm-up=0", "--seconds=1", "--output=json");
        assertThat(ran.out)
                .containsPattern("\"clientCpuMicrosPerOperation\":\\d")
                .containsPattern("\"nodeCpuMicrosPerOperation\":\\{\"\\w+\":\\d")
                .containsPattern("\"commandsPerEntry\":\\d");
    }

    @Test
    void aStormInJsonHasNamedFiguresForEachPhase() {
        Ran ran = run("bench", "storm", "--requests=2", "--sessions=1", "--seconds=0.1", "--output=json");
        assertThat(ran.out)
                .hasLineCount(6)
                .startsWith("{\"phase\":\"before\",\"seconds\":")
                .endsWith("{\"requests\":2,\"refused\":\"none\",\"holderKeptLock\":true}\n");
    }

    @Test
    void oldResultsAreReplacedOnlyByNewResults(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("results.csv"), "old results\n");

        run("bench", "puts", "--workers=1", "--value-size=100000", "--csv=" + file); // the cluster refuses it
        assertThat(file).hasContent("old results");

        run("bench", "puts", "--workers=1,2", "--warm-up=0", "--seconds=0.1", "--csv=" + file);
        assertThat(file)
                .content()
                .startsWith("benchmark,")
                .contains("\nputs,1,", "\nputs,2,")
                .doesNotContain("old");
    }

    @Test
    void aRefusalOfTheClusterIsReportedInOneLine() {
        Ran ran = run("bench", "puts", "--workers=1", "--value-size=100000");
        assertThat(ran.err).hasLineCount(1).contains("has 100000 bytes");
    }

    @Test
    @Tag("thorough")
    void theSuiteRunsEveryBenchmark() {
        Ran ran = run("bench", "suite", "--warm-up", "0", "--seconds", "0.2");
        assertThat(ran.code).as(ran.toString()).isEqualTo(DONE);
        assertThat(rows(ran).stream().map(row -> row[0]).distinct())
                .containsExactly("locks", "puts", "gets", "watches", "contended", "mixed");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "locks     | --csv=/no/such/a.csv | --csv needs the folder /no/such, which does not exist; create it first",
                "locks     | --workers=0,1        | --workers has 0, but each number must be from 1 to 10000",
                "locks     | --workers=,          | --workers needs at least one number",
                "locks     | --clients=0          | --clients is 0, but must be from 1 to 1000",
                "locks     | --seconds=0          | --seconds is 0, but must be more than 0",
                "contended | --warm-up=-1         | Invalid value for option '--warm-up': \"-1\" is negative",
                "puts      | --value-size=2000000 | --value-size is 2000000, but must be from 0 to 1048576",
                "watches   | --watchers=0         | --watchers is 0, but must be from 1 to 10000",
                "suite     | --workers=1          | \"--workers\" is not an option of whatnot bench suite",
            })
    void wrongOptionsAreRefusedWithTheRule(String benchmark, String option, String rule) {
        Ran ran = run("bench", benchmark, option);
        assertThat(ran.code).isEqualTo(WRONG_USAGE);
        assertThat(ran.err).startsWith(rule);
        assertThat(ran.out).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"2f", "Infinity", "0x2"})
    void secondsAreDurations(String text) {
        for (String benchmark : List.of("locks", "storm")) {
            Ran ran = run("bench", benchmark, "--seconds", text);
            assertThat(ran.code).isEqualTo(WRONG_USAGE);
            assertThat(ran.err).contains("--seconds", '"' + text + "\" is not a duration");
        }
    }

    @Test
    void theConsistencyMayBeInLowerCase() {
        Ran ran = run("bench", "gets", "--consistency=node", "--workers=1", "--warm-up=0", "--seconds=0.2");
        assertThat(ran.code).as(ran.toString()).isEqualTo(DONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks", "puts", "gets", "watches", "contended", "mixed", "suite", "storm"})
    void eachBenchmarkExplainsItself(String benchmark) {
        Ran ran = run("bench", benchmark, "--help");
        assertThat(ran.code).isEqualTo(DONE);
        assertThat(ran.out).startsWith("Usage: whatnot bench " + benchmark).contains("--seconds", "efault: ");
    }

    /**
     * What a command did.
     *
     * @param code its exit code
     * @param out what it printed
     * @param err its errors
     */
    private record Ran(int code, String out, String err) {}

    private Ran run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        List<String> all = new ArrayList<>(List.of("-c", cluster.endpoints()));
        all.addAll(List.of(arguments));
        int code = Whatnot.run(new PrintWriter(out, true), new PrintWriter(err, true), all);
        return new Ran(code, out.toString(), err.toString());
    }

    private static List<String[]> rows(Ran ran) {
        return ran.out
                .lines()
                .skip(ROWS_BEFORE_RESULTS)
                .takeWhile(line -> !line.startsWith("*"))
                .map(line -> line.strip().replace(" s", "s").split(" +", -1))
                .filter(row -> !row[0].equals("a")) // the note that the leader has changed, on a busy machine
                .toList();
    }
}
