package io.whatnot.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.whatnot.core.engine.base.HeapBudget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where settings come from, and what is said of wrong ones. */
final class ConfigReaderTest {
    private static final String GOOD = """
        node: n1
        data: somewhere
        nodes:
          - {id: n1, client: "127.0.0.1:7400", raft: "127.0.0.1:7401"}
          - {id: n2, client: "127.0.0.1:7410", raft: "127.0.0.1:7411"}
        """;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private Path file() {
        return folder.resolve("node.yaml");
    }

    private NodeConfig read(String yaml, String... flags) throws ConfigException {
        return read(yaml, Map.of(), flags);
    }

    private NodeConfig read(String yaml, Map<String, String> environment, String... flags) throws ConfigException {
        try {
            Files.writeString(file(), yaml);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        List<String> arguments = new ArrayList<>(List.of("--config=" + file()));
        arguments.addAll(List.of(flags));
        return ConfigReader.read(arguments, environment);
    }

    private List<String> problems(String yaml, String... flags) {
        return catchThrowableOfType(ConfigException.class, () -> read(yaml, flags))
                .problems();
    }

    /** What is said of a file that is good but for these lines behind it. */
    private String problem(String lines, String... flags) {
        List<String> problems = problems(GOOD + lines, flags);
        assertThat(problems).hasSize(1);
        return problems.get(0);
    }

    /** The place of a line behind the good ones, the first being 1. */
    private String at(int line) {
        return file() + ":" + (GOOD.lines().count() + line) + ": ";
    }

    @Test
    void moreThanNineFoundersAreRefused() {
        String more = IntStream.rangeClosed(3, 10)
                .mapToObj(n ->
                        "  - {id: n%d, client: \"127.0.0.%d:7400\", raft: \"127.0.0.%d:7401\"}\n".formatted(n, n, n))
                .collect(Collectors.joining());
        assertThat(problem(more)).contains("10 nodes", "at most 9 voters");
    }

    @Test
    void aNodeThatListensOnLoopbackWhileTheOthersDontNamesTheRemedy() throws ConfigException {
        String spread = GOOD.replace("127.0.0.1:741", "192.0.2.2:741").replace("127.0.0.1", "localhost");
        assertThat(read(spread).loopbackWarning())
                .get()
                .asString()
                .contains("localhost:7401", "127.0.0.1", "listen.raft");
        assertThat(read(GOOD).loopbackWarning()).isEmpty();
        assertThat(read(spread, "--listen.raft=127.0.0.1:7402").loopbackWarning())
                .isEmpty();
    }

    // ---- what is right

    @Test
    void whatIsNotSetIsByDefault() throws ConfigException {
        NodeConfig config = read(GOOD);

        assertThat(config)
                .isEqualTo(new NodeConfig(
                        "whatnot",
                        "n1",
                        Path.of("somewhere"),
                        "127.0.0.1:7400",
                        "127.0.0.1:7401",
                        null,
                        List.of(
                                new NodeConfig.Member("n1", "127.0.0.1:7400", "127.0.0.1:7401"),
                                new NodeConfig.Member("n2", "127.0.0.1:7410", "127.0.0.1:7411")),
                        null,
                        null,
                        null,
                        10_000,
                        false,
                        1_000,
                        1_000,
                        100_000,
                        HeapBudget.own().snapshotBytes(),
                        HeapBudget.own().logBytes(HeapBudget.own().snapshotBytes()),
                        false,
                        100_000,
                        0,
                        null,
                        false,
                        false,
                        null));
    }

    @Test
    void everythingCanBeSetInTheFile() throws ConfigException {
        NodeConfig config = read(GOOD + """
            cluster: shop
            listen: {client: "localhost:17400", raft: "127.0.0.2:17401"}
            insecure: true
            queueLog: true
            raft:
              electionTimeoutMillis: 300
              electionDelayMillisMax: 100
              snapshotEntries: 1000
              snapshotBytes: 100000
              logBytesMax: 2000000
            """);

        assertThat(config.cluster()).isEqualTo("shop");
        assertThat(config.listenClient()).isEqualTo("localhost:17400");
        assertThat(config.listenRaft()).isEqualTo("127.0.0.2:17401");
        assertThat(config.self().raft()).isEqualTo("127.0.0.1:7401");
        assertThat(config.queueLog()).isTrue();
        assertThat(config.electionTimeoutMillis()).isEqualTo(300);
        assertThat(config.electionDelayMillisMax()).isEqualTo(100);
        assertThat(config.snapshotEntries()).isEqualTo(1000);
        assertThat(config.snapshotBytes()).isEqualTo(100_000);
        assertThat(config.logBytesMax()).isEqualTo(2_000_000);
    }

    @Test
    void aFlagWinsOverTheEnvironmentAndThatOverTheFile() throws ConfigException {
        String yaml = GOOD + """
            cluster: file
            raft: {snapshotEntries: 111, electionTimeoutMillis: 111, electionDelayMillisMax: 111}
            """;

        NodeConfig config = read(
                yaml,
                Map.of("WHATNOT_RAFT_SNAPSHOT_ENTRIES", "222", "WHATNOT_RAFT_ELECTION_TIMEOUT_MILLIS", "222"),
                "--raft.snapshotEntries=333");

        assertThat(config.cluster()).isEqualTo("file");
        assertThat(config.electionDelayMillisMax()).isEqualTo(111);
        assertThat(config.electionTimeoutMillis()).isEqualTo(222);
        assertThat(config.snapshotEntries()).isEqualTo(333);
    }

    @Test
    void everythingCanBeSetByTheEnvironmentAlone() throws ConfigException {
        NodeConfig config = ConfigReader.read(
                List.of(),
                Map.of(
                        "WHATNOT_NODE", "b",
                        "WHATNOT_DATA", "there",
                        "WHATNOT_NODES", "a=127.0.0.1:1/127.0.0.1:2,b=127.0.0.1:3/127.0.0.1:4",
                        "PATH", "nothing of ours"));

        assertThat(config.node()).isEqualTo("b");
        assertThat(config.nodes())
                .containsExactly(
                        new NodeConfig.Member("a", "127.0.0.1:1", "127.0.0.1:2"),
                        new NodeConfig.Member("b", "127.0.0.1:3", "127.0.0.1:4"));
    }

    @Test
    void theNodesOfAFlagReplaceThoseOfTheFile() throws ConfigException {
        assertThat(read(GOOD, "--nodes=n1=127.0.0.1:1/127.0.0.1:2").nodes())
                .containsExactly(new NodeConfig.Member("n1", "127.0.0.1:1", "127.0.0.1:2"));
    }

    @Test
    void ofTwoFilesTheLaterWins() throws IOException, ConfigException {
        Path second = folder.resolve("second.yaml");
        Files.writeString(second, """
            cluster: second
            nodes: [{id: n1, client: "127.0.0.1:1", raft: "127.0.0.1:2"}]
            """);

        NodeConfig config = read(GOOD + "cluster: first\n", "--config=" + second);

        assertThat(config.cluster()).isEqualTo("second");
        assertThat(config.nodes()).containsExactly(new NodeConfig.Member("n1", "127.0.0.1:1", "127.0.0.1:2"));
    }

    @Test
    void aWrongValueThatIsOverriddenDoesNoHarm() throws ConfigException {
        assertThat(read(GOOD + "cluster: no name\n", "--cluster=name").cluster())
                .isEqualTo("name");
    }

    @Test
    void aNodeThatFindsTheOthersByGossipNamesItselfAlone() throws ConfigException {
        String self = "--nodes=n1=127.0.0.1:7400/127.0.0.1:7401";
        NodeConfig config = read(GOOD, self, "--gossip.seeds=localhost:7401, [::1]:7401");

        assertThat(config.gossip()).isEqualTo(new NodeConfig.Gossip(List.of("localhost:7401", "[::1]:7401"), 3));
        assertThat(config.autopilotDeadMillis()).isEqualTo(600_000);
        assertThat(read(GOOD, self, "--gossip.seeds=a:1", "--autopilot.deadAfterMillis=5s")
                        .autopilotDeadMillis())
                .isEqualTo(5_000);
        assertThat(problem("", "--gossip.seeds=a:1")).contains("with gossip, nodes must list only this node");
        assertThat(problem("", self, "--gossip.seeds=a")).contains("\"a\" is not an endpoint");
        assertThat(problem("", self, "--gossip.seeds=a:1", "--join")).contains("remove join");
        assertThat(problem("", self, "--gossip.seeds=a:1", "--gossip.voters=10"))
                .contains("from 1 to 9");
    }

    @Test
    void joinIsASettingAndAFlagAndNotTogetherWithFresh() throws ConfigException {
        assertThat(read(GOOD, "--join").join()).isTrue();
        assertThat(read(GOOD + "join: true\n").join()).isTrue();
        assertThat(read(GOOD).join()).isFalse();
        assertThat(problem("join: soon\n")).contains("join is \"soon\"; write true or false");
        assertThat(problem("", "--join", "--fresh")).contains("remove one of them");
        assertThat(problem("", "--join", "--nodes=n1=127.0.0.1:1/127.0.0.1:2")).contains("nodes lists only this node");
    }

    @Test
    void freshIsAFlagAlone() throws ConfigException {
        assertThat(read(GOOD, "--fresh").fresh()).isTrue();
        assertThat(problem("fresh: true\n")).startsWith(at(1) + "fresh is an unknown setting");
    }

    @Test
    void aSectionMayBeEmptyAndAnEmptyFileIsAFile() throws ConfigException {
        assertThat(read(GOOD + "raft:\nlisten: {}\n").electionTimeoutMillis()).isEqualTo(1_000);
        assertThat(problems("# nothing\n"))
                .hasSize(3)
                .allSatisfy(problem -> assertThat(problem).contains(" is not set: "));
    }

    @ParameterizedTest
    @CsvSource({
        "raft.snapshotBytes, 1000000, 1000000",
        "raft.snapshotBytes, 100 KiB, 102400",
        "raft.snapshotBytes, 100KiB, 102400",
        "raft.snapshotBytes, 8MiB, 8388608",
        "raft.logBytesMax, 1GiB, 1073741824",
        "raft.electionTimeoutMillis, 750ms, 750",
        "raft.electionTimeoutMillis, 2 s, 2000",
        "raft.electionTimeoutMillis, 1 min, 60000",
        "raft.electionTimeoutMillis, 1.5s, 1500",
        "raft.electionTimeoutMillis, 1m, 60000",
    })
    void sizesAndTimesMayBearAUnit(String key, String text, long number) throws ConfigException {
        NodeConfig config = read(GOOD, "--" + key + "=" + text);

        assertThat(List.of(config.snapshotBytes(), config.logBytesMax(), (long) config.electionTimeoutMillis()))
                .contains(number);
    }

    @Test
    void aDurationHasTheSameUnitsInTheFileAndTheEnvironment() throws ConfigException {
        assertThat(read(GOOD + "autopilot: {deadAfterMillis: 1h30m}\n").autopilotDeadMillis())
                .isEqualTo(5_400_000);
        assertThat(read(GOOD, Map.of("WHATNOT_AUTOPILOT_DEAD_AFTER_MILLIS", "1d"))
                        .autopilotDeadMillis())
                .isEqualTo(86_400_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "Null", "NULL", "~", ""})
    void nullIsNoValue(String none) throws ConfigException {
        String nulls = "cluster: $\nqueueLog: $\ntls: $\nraft:\n  log: $\naccess:\n  administrators: $\n";

        assertThat(read(GOOD + nulls.replace("$", none))).isEqualTo(read(GOOD));
        assertThat(read(GOOD.replace("somewhere", none), "--data=somewhere")).isEqualTo(read(GOOD));
        assertThat(problems(GOOD.replace("somewhere", none)))
                .singleElement()
                .asString()
                .startsWith(file() + ":2: data is empty");
        assertThat(problems(GOOD.replace("id: n2", "id: " + none)))
                .containsExactly(file() + ":5: a node must have id, client and raft");
    }

    @Test
    void nullInALaterFileBringsBackTheDefault() throws IOException, ConfigException {
        Path second = Files.writeString(folder.resolve("second.yaml"), "cluster: null\n");

        assertThat(read(GOOD + "cluster: first\n", "--config=" + second).cluster())
                .isEqualTo("whatnot");
    }

    @ParameterizedTest
    @CsvSource({"\"null\", null", "!!str null, null", "True, True", "007, 007", "1.10, 1.10"})
    void aNameStaysAsItIsWritten(String yaml, String name) throws ConfigException {
        assertThat(read(GOOD + "cluster: " + yaml + "\n").cluster()).isEqualTo(name);
    }

    @Test
    void trueAndFalseMayHaveCapitals() throws ConfigException {
        assertThat(read(GOOD + "queueLog: True\n").queueLog()).isTrue();
        assertThat(read(GOOD + "queueLog: FALSE\n").queueLog()).isFalse();
        assertThat(read(GOOD, Map.of("WHATNOT_QUEUE_LOG", "TRUE")).queueLog()).isTrue();
    }

    @Test
    void aByteOrderMarkLineEndsAndTrailingBlanksChangeNothing() throws ConfigException {
        assertThat(read("\uFEFF" + GOOD.replace("\n", " \t\r\n\r\n"))).isEqualTo(read(GOOD));
        assertThat(read(GOOD, Map.of("WHATNOT_NODE", "n1\n", "WHATNOT_RAFT_LOG", "memory \r")))
                .isEqualTo(read(GOOD));
    }

    // ---- what is wrong

    @Test
    void aFileAboveTheLimitIsRefused() {
        assertThat(problem("cluster: " + "x".repeat(1 << 20)))
                .startsWith(file() + " is larger than the limit of 1 MiB");
    }

    @Test
    void theNumberAndTheLengthOfTheMessagesAreBounded() {
        String longKeys = "a: &a " + "x".repeat(100_000) + "\n" + "x: {*a : 1}\n".repeat(2_000);
        String longIds = "cluster: &a " + "x".repeat(100_000) + "\nnode: n1\ndata: d\nnodes:\n"
                + "- {id: *a, client: *a, raft: *a}\n".repeat(2_000);
        for (String yaml : List.of(longKeys, longIds)) {
            ConfigException e = catchThrowableOfType(ConfigException.class, () -> read(yaml));

            assertThat(e).hasMessageStartingWith("the configuration has at least 50 problems:");
            assertThat(e.problems())
                    .hasSize(50)
                    .allSatisfy(problem ->
                            assertThat(problem).startsWith(file() + ":").hasSizeLessThan(1_600));
        }
    }

    @Test
    void aMessageHasNoControlCharacters() {
        assertThat(problem("cluster: \"a\\e[2J\\nb\"\n")).startsWith(at(1) + "cluster is \"a?[2J?b\"");
    }

    @Test
    void everythingThatIsWrongIsToldAtOnceWithItsPlaceTheRuleAndWhatToDo() {
        List<String> problems = problems("""
            cluster: "no name"
            node: n3
            data: there
            nodes:
              - {id: n1, client: "127.0.0.1:7400", raft: "127.0.0.1:7400"}
              - {id: n1, client: "127.0.0.1", raft: "10.0.0.1:99999"}
            listn: {client: "127.0.0.1:1"}
            insecure: perhaps
            raft:
              electionTimeoutMillis: soon
              snapshotBytes: 1 GiB
            """, "--raft.snapshotEntris=5", "verbose");

        assertThat(problems)
                .containsExactlyInAnyOrder(
                        file() + ":1: cluster is \"no name\"; a name has 1 to 63 characters of A-Z a-z 0-9 . _ - and"
                                + " starts with a"
                                + " letter or digit",
                        file()
                                + ":2: node is \"n3\", but nodes has only [n1, n1]; use one of these names, or add the node"
                                + " there",
                        file() + ":5: node n1: 127.0.0.1:7400 is already used by another endpoint under nodes;"
                                + " give each its own port",
                        file() + ":6: two nodes have the id \"n1\"; give each node its own id",
                        file() + ":6: node n1: \"127.0.0.1\" is not an endpoint: write host:port, such as"
                                + " 10.0.0.5:7400 or [2001:db8::5]:7400",
                        file() + ":6: node n1: \"10.0.0.1:99999\" is not an endpoint: a port is a number"
                                + " from 1 to 65535",
                        file() + ":7: listn.client is an unknown setting; did you mean listen.client?",
                        file() + ":8: insecure is \"perhaps\"; write true or false",
                        file() + ":10: raft.electionTimeoutMillis is \"soon\"; write a whole number of milliseconds"
                                + " from 50 to 60000; you can add the unit ms, s, m, h or d",
                        "by default: raft.logBytesMax is 1073741824, but must be at least three times"
                                + " raft.snapshotBytes, which is 1073741824 (" + file()
                                + ":11), because the log contains"
                                + " the entries since the last but one snapshot; raise raft.logBytesMax or lower"
                                + " raft.snapshotBytes",
                        "flag --raft.snapshotEntris is unknown; did you mean raft.snapshotEntries?",
                        "argument \"verbose\" is invalid: write --NAME=VALUE, --fresh or --join");
    }

    @Test
    void theMessageListsThemAll() {
        ConfigException e =
                catchThrowableOfType(ConfigException.class, () -> read(GOOD + "cluster: \"?\"\ninsecure: perhaps\n"));

        assertThat(e).hasMessageStartingWith("the configuration has 2 problems:\n  - ");
        assertThat(String.valueOf(e.getMessage()).lines()).hasSize(3);
    }

    @Test
    void whatIsRequiredIsNamedWithAllWaysToSetIt() {
        assertThat(catchThrowableOfType(ConfigException.class, () -> ConfigReader.read(List.of(), Map.of()))
                        .problems())
                .hasSize(3)
                .anySatisfy(problem -> assertThat(problem)
                        .startsWith("data is not set: ")
                        .endsWith("Set it in the file, by --data=... or by WHATNOT_DATA"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "node", "data"})
    void whatMayNotBeEmptyIsNotTakenEmpty(String key) {
        assertThat(problems(GOOD, "--" + key + "="))
                .singleElement()
                .asString()
                .startsWith("flag --" + key + ": " + key + " is empty: ")
                .endsWith("Set a value");
    }

    @Test
    void aListWithoutNodesIsRefused() {
        assertThat(problems("node: n1\ndata: there\nnodes: []\n"))
                .containsExactly(file() + ":3: nodes is empty; add at least this node");
    }

    @ParameterizedTest
    @CsvSource({
        "rafft.snapshotEntries, raft.snapshotEntries",
        "raft.snapshotentries, raft.snapshotEntries",
        "raft.snapshot, raft.snapshotBytes",
        "clustr, cluster",
        "Node, node",
        "ndoe, node",
        "nodse, nodes",
        "lsiten.cleint, listen.client",
    })
    void aFlagThatIsAlmostRightIsAnsweredWithTheRightOne(String wrong, String right) {
        assertThat(problems(GOOD, "--" + wrong + "=5"))
                .containsExactly("flag --" + wrong + " is unknown; did you mean " + right + "?");
    }

    @Test
    void sectionsThatDoubleByAliasesAreToldAndNotFollowed() {
        StringBuilder doubling = new StringBuilder("a0: &a0 {x: 1}\n");
        for (int i = 1; i < 24; i++) {
            doubling.append("a%s: &a%s {p: *a%s, q: *a%s}\n".formatted(i, i, i - 1, i - 1));
        }
        assertThat(problems(GOOD + doubling))
                .hasSizeLessThan(100)
                .anyMatch(problem ->
                        problem.endsWith("this value is used several times by an alias; write it out each time"));
    }

    @Test
    void anEscapeThatIsCutShortIsTold() {
        assertThat(problems("cluster: \"\\u"))
                .anyMatch(problem -> problem.startsWith(file() + ":1: invalid YAML: expected escape sequence"));
        assertThat(problems("cluster: \"\\UFFFFFFFF\""))
                .anyMatch(problem -> problem.startsWith(file() + " is not YAML: it has an invalid escape"));
    }

    @Test
    void whatIsWithinEachOtherWithoutEndIsTold() {
        for (String deep : List.of("a: " + "[".repeat(100_000), "{a: ".repeat(50_000), "- ".repeat(10_000))) {
            assertThat(problems(deep))
                    .anyMatch(problem -> problem.startsWith(file() + ":1: more than 20 nested lists"));
        }
    }

    @Test
    void anEndpointThatTheTransportCouldNotReadIsRefused() {
        for (String wrong : List.of("a_b:80", "a..b:80", "-a:80", "10.0.0.300:80", "a,b:80", "[::1:80", "a:0")) {
            assertThat(problems(GOOD, "--listen.client=" + wrong, "--insecure=true"))
                    .singleElement(InstanceOfAssertFactories.STRING)
                    .startsWith("flag --listen.client: listen.client: \"" + wrong + "\" is not an endpoint: ");
        }
    }

    @Test
    void twoSpellingsOfAnIpv6AddressAreOneEndpoint() throws ConfigException {
        String nodes = "--nodes=n1=[0:0::1]:7400/[::1]:7401";

        NodeConfig config = read(GOOD, nodes, "--listen.client=[0::0:1]:07400");

        assertThat(config.self().client()).isEqualTo("[::1]:7400");
        assertThat(config.listenClient()).isEqualTo("[::1]:7400");
        assertThat(problems(GOOD, "--nodes=n1=[0:0::1]:7400/[::1]:7400"))
                .containsExactly(
                        "flag --nodes: node n1: [::1]:7400 is already used by another endpoint under nodes; give"
                                + " each its own port");
    }

    @Test
    void anEndpointWithAZoneIsForListeningAloneSinceOtherMachinesHaveOtherZones() throws ConfigException {
        String linkLocal = "[fe80::1%eth0]:7400";

        assertThat(problems(GOOD, "--nodes=n1=" + linkLocal + "/[::1]:7401", "--insecure=true"))
                .singleElement(InstanceOfAssertFactories.STRING)
                .contains("has a zone, which is valid only on this machine")
                .endsWith("use an address without a zone, or a host name");
        assertThat(read(GOOD, "--listen.client=" + linkLocal, "--insecure=true").listenClient())
                .isEqualTo(linkLocal);
    }

    @Test
    void aNameLikeNoneIsAnsweredWithAllThatThereAre() {
        assertThat(problem("colour: blue\n"))
                .startsWith(at(1) + "colour is an unknown setting; the settings are cluster, node, data, ")
                .endsWith("autopilot.deadAfterMillis");
    }

    @Test
    void anUnknownSectionIsToldEvenIfThereIsNothingInIt() {
        assertThat(problem("logging: {}\n")).startsWith(at(1) + "logging is an unknown setting");
    }

    @ParameterizedTest
    @CsvSource({
        "electionTimeoutMillis, 49",
        "electionTimeoutMillis, 60001",
        "electionTimeoutMillis, 61 s",
        "electionTimeoutMillis, 500 KiB",
        "electionTimeoutMillis, half a second",
        "electionDelayMillisMax, 0",
        "electionDelayMillisMax, -5",
        "electionDelayMillisMax, 1.5",
        "snapshotEntries, 99",
        "snapshotEntries, 2147483648",
        "snapshotEntries, 1000 s",
        "snapshotBytes, 65535",
        "snapshotBytes, 64 MB",
        "snapshotBytes, 1099511627777",
        "logBytesMax, 999999999999999999 GiB",
        "logBytesMax, 99999999999999999999",
        "logBytesMax, ''",
    })
    void aNumberThatIsNoneOrOutOfRangeIsAnsweredWithTheRange(String key, String text) {
        assertThat(problem("raft: {" + key + ": \"" + text + "\"}\n"))
                .startsWith(at(1) + "raft." + key + " is \"" + text + "\"; write a whole number of ")
                .containsPattern(" from [0-9]+ to [0-9]+");
    }

    @Test
    void aLogWithoutRoomForThreeSnapshotsIsRefused() {
        assertThat(problem("raft: {snapshotBytes: 1 MiB, logBytesMax: 2 MiB}\n"))
                .startsWith(at(1) + "raft.logBytesMax is 2097152, but must be at least three times raft.snapshotBytes,"
                        + " which is 1048576");
    }

    @Test
    void whatIsToBeOneValueIsNoListAndNoSection() {
        assertThat(problem("cluster: [a, b]\n")).isEqualTo(at(1) + "cluster must be a single value");
        assertThat(problem("cluster:\n  name: a\n")).isEqualTo(at(2) + "cluster must be a single value");
        assertThat(problem("raft: 5\n")).startsWith(at(1) + "raft is an unknown setting");
    }

    @Test
    void whatIsToBeAListOfNodesIsOne() {
        assertThat(problems("node: n1\ndata: there\nnodes: n1\n"))
                .contains(file() + ":3: nodes must be a list of entries with id, client and raft");
        assertThat(problems("node: n1\ndata: there\nnodes:\n- n1\n"))
                .contains(file() + ":4: a node must have id, client and raft");
        assertThat(problems("node: n1\ndata: there\nnodes:\n- {id: n1, client: \"127.0.0.1:1\"}\n"))
                .contains(file() + ":4: a node must have id, client and raft");
        assertThat(problems(GOOD, "--nodes=n1"))
                .contains("flag --nodes: \"n1\" is not a node; write id=client/raft, as in"
                        + " n1=10.0.0.1:7400/10.0.0.1:7401");
    }

    @Test
    void aNodeHasNothingElseAndNothingTwice() {
        assertThat(problems("""
            node: n1
            data: there
            nodes:
            - id: n1
              client: "127.0.0.1:1"
              raft: "127.0.0.1:2"
              rack: 7
              raft: "127.0.0.1:3"
            """))
                .containsExactly(
                        file() + ":7: a node has only id, client and raft, not rack; remove it",
                        file() + ":8: raft is set twice; remove one");
    }

    @Test
    void aFileThatIsAListIsRefused() {
        assertThat(problems("- a\n- b\n")).contains(file() + ":1: write settings as NAME: VALUE");
    }

    @Test
    void whatIsSetTwiceIsTold() {
        assertThat(problem("cluster: a\ncluster: b\n")).isEqualTo(at(2) + "cluster is set twice; remove one");
        assertThat(problem("raft: {snapshotEntries: 100}\nraft.snapshotEntries: 200\n"))
                .isEqualTo(at(2) + "raft.snapshotEntries is set twice; remove one");
    }

    @Test
    void whatIsAPartOfItselfIsTold() {
        assertThat(problem("raft: &x {y: *x}\n"))
                .isEqualTo(at(1) + "this value contains itself by an alias; remove the alias");
    }

    @Test
    void aFileThatIsNotThereIsTold() {
        Path missing = folder.resolve("missing.yaml");

        assertThat(catchThrowableOfType(
                                ConfigException.class,
                                () -> ConfigReader.read(List.of("--config=" + missing), Map.of()))
                        .problems())
                .containsExactly(missing + " does not exist; set the right file with --config=");
    }

    @Test
    void aFileThatCannotBeReadIsTold() throws IOException {
        assertThat(catchThrowableOfType(
                                ConfigException.class, () -> ConfigReader.read(List.of("--config=" + folder), Map.of()))
                        .problems())
                .singleElement(InstanceOfAssertFactories.STRING)
                .startsWith("can't read " + folder + ": this is a folder");

        Path latin = folder.resolve("latin.yaml");
        Files.write(latin, "cluster: Käse\n".getBytes(StandardCharsets.ISO_8859_1));
        assertThat(catchThrowableOfType(
                                ConfigException.class, () -> ConfigReader.read(List.of("--config=" + latin), Map.of()))
                        .problems())
                .singleElement(InstanceOfAssertFactories.STRING)
                .startsWith(latin + ", line 1: the text is not UTF-8")
                .contains("Save it as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft: {\n", "\tcluster: a\n", "cluster: *nobody\n", "cluster: \"open\n", "--- a\n--- b\n"})
    void whatIsNoYamlIsToldWithTheLine(String lines) {
        assertThat(problem(lines))
                .startsWith(file() + ":")
                .containsPattern(":[6-8]: invalid YAML: .+; correct this line or the line before it");
    }

    @Test
    void aNodeThatStrangersCouldReachIsRefusedUnlessSomebodySaysThatHeKnows() throws ConfigException {
        String open = "listen: {client: \"0.0.0.0:7400\"}\n";

        assertThat(problem(open))
                .startsWith(at(1) + "other machines can connect to 0.0.0.0:7400")
                .endsWith("use 127.0.0.1 or [::1], or set insecure to true if your network is closed to strangers");
        assertThat(read(GOOD + open + "insecure: true\n").listenClient()).isEqualTo("0.0.0.0:7400");
    }

    @Test
    void securityIsSetWholeOrNotAtAll() throws ConfigException {
        String tls = "tls: {certificate: c.pem, key: c.key, authorities: ca.pem}\n";
        String open = "listen: {client: \"0.0.0.0:7400\"}\n";

        assertThat(read(GOOD + tls + "access: {administrators: \"ada, ben\"}\n" + open)
                        .access())
                .isEqualTo(new NodeConfig.Access(List.of("ada", "ben"), null, null, null));
        assertThat(problem(tls + open)).contains("does not have both TLS and access control");
        assertThat(problem("tls: {certificate: c.pem, key: c.key}\n")).startsWith("tls.authorities is not set");
        assertThat(problem("tls: {clients: required}\n")).contains("tls.clients is required, but tls.certificate");
        assertThat(problem("access: {administrators: ada}\n")).contains("but tls.certificate is not");
        assertThat(problem(tls + "access: {auditLog: a}\n"))
                .contains("access control is disabled: also set access.administrators");
        assertThat(problem(tls + "access: {administrators: ada, jwtKeys: k, jwtIssuer: i}\n"))
                .startsWith("access.jwtAudience is not set");
        assertThat(problem(tls + "access: {administrators: " + "a".repeat(129) + "}\n"))
                .contains("a name has at most 128");
    }

    @Test
    void clientsAndNodesAreServedAtDifferentPorts() {
        assertThat(problem("listen:\n  raft: \"127.0.0.1:7400\"\n"))
                .isEqualTo(at(2) + "listen.client and listen.raft are both 127.0.0.1:7400; give each its own port");
    }

    @Test
    void theHelpNamesEverySetting() {
        for (Setting setting : Setting.values()) {
            assertThat(ConfigReader.describe())
                    .contains("--" + setting.key() + "=", setting.variable(), setting.meaning());
        }
    }

    @Test
    void aLogIsInMemoryUnlessItIsSaidToBeOnDiskAndNowhereElse() throws Exception {
        List<String> node = List.of("--node=n1", "--data=somewhere", "--nodes=n1=127.0.0.1:7400/127.0.0.1:7401");
        assertThat(ConfigReader.read(node, Map.of()).logOnDisk()).isFalse();
        assertThat(ConfigReader.read(node, Map.of("WHATNOT_RAFT_LOG", "memory")).logOnDisk())
                .isFalse();
        assertThat(ConfigReader.read(node, Map.of("WHATNOT_RAFT_LOG", "rocksdb"))
                        .logOnDisk())
                .isTrue();
        assertThatThrownBy(() -> ConfigReader.read(node, Map.of("WHATNOT_RAFT_LOG", "disk")))
                .hasMessageContaining(
                        "environment variable WHATNOT_RAFT_LOG: raft.log is \"disk\"; write memory or rocksdb");
    }

    @Test
    void aValueMayFollowItsFlagAfterASpace() {
        List<String> given = List.of(
                "--config", "a b=c.yaml", "--fresh", "stray", "--node=n1", "extra", "--data", "--cluster", "shop");

        List<String> joined = ConfigReader.joinValues(given, Set.of("--fresh"));

        assertThat(joined)
                .containsExactly(
                        "--config=a b=c.yaml", "--fresh", "stray", "--node=n1", "extra", "--data", "--cluster=shop");
        assertThatThrownBy(() -> ConfigReader.read(List.of("--data"), Map.of()))
                .hasMessageContaining("flag --data has no value");
    }
}
