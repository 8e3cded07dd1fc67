package io.whatnot.node.members.fixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.node.members.fixed.folder.MetadataFile;
import io.whatnot.node.members.fixed.folder.RaftLogOptions;
import io.whatnot.node.net.NodeTransport;
import io.whatnot.node.raft.base.RaftMember;
import io.whatnot.node.raft.log.SizedLogStorage;
import io.whatnot.node.raft.log.Voters;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.v1.RaftMessages;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One node's log: its folder, its address, and that it leads itself. */
@Timeout(60)
@StartsProcesses
final class RaftLogTest extends WithLogs {
    @Test
    void aNodeAloneLeadsItselfAndAppliesWhatIsAppended() throws IOException {
        RaftLog log = open("shop", "n1");
        Told told = start(log);
        awaitLeading(told);

        log.append(told.term, "one".getBytes(StandardCharsets.UTF_8), () -> {});
        log.append(told.term, "two".getBytes(StandardCharsets.UTF_8), () -> {});

        await().until(() -> told.applied.equals(List.of("one", "two")));
        assertThat(log.role()).isEqualTo("leader");
        assertThat(log.term()).isEqualTo(told.term);
        assertThat(log.hasRoom()).isTrue();
    }

    /** Starts a leader whose apply thread waits for {@code mayApply}. JRaft can't finish stopping until then. */
    private static Told startStuck(RaftLog log) {
        Told told = start(log);
        awaitLeading(told);
        holdBack(List.of(told), log);
        return told;
    }

    @Test
    void closingWaitsForJRaftEvenOnAnInterruptedThread() throws Exception {
        RaftLog log = open("shop", "n1");
        Told told = startStuck(log);
        FutureTask<Boolean> closing = new FutureTask<>(() -> {
            // A thread of JRaft also waits for the end, with this lock. Take it first, or that thread hides the bug.
            synchronized (
                    NodeManager.getInstance()
                            .getNodesByGroupId(ClusterNames.raftGroup("shop"))
                            .get(0)) {
                Thread.currentThread().interrupt();
                log.close();
            }
            return Thread.interrupted();
        });
        try {
            new Thread(closing).start();
            assertThatThrownBy(() -> closing.get(2, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
        } finally {
            told.mayApply.complete(true);
        }

        assertThat(closing.get()).as("the thread is still interrupted").isTrue();
    }

    @Test
    void anAppendWhileJRaftStopsFailsWithoutAWarning() throws Exception {
        RaftLog log = open("shop", "n1");
        Told told = startStuck(log);
        Thread closing = new Thread(log::close);
        PrintStream err = System.err;
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        CountDownLatch failed = new CountDownLatch(1);
        try {
            closing.start();
            // A thread of JRaft waits for the end too. The first of the two gets that far, and blocks the other.
            await().until(() -> Thread.getAllStackTraces().values().stream()
                    .flatMap(Stream::of)
                    .anyMatch(call -> call.getClassName().endsWith(".FSMCallerImpl")
                            && call.getMethodName().equals("join")));
            System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
            log.append(told.term, new byte[1], failed::countDown);
        } finally {
            System.setErr(err);
            told.mayApply.complete(true);
            closing.join();
        }

        assertThat(failed.await(10, TimeUnit.SECONDS)).isTrue();
        assertThat(logged.toString(StandardCharsets.UTF_8)).doesNotContain("could not be appended");
    }

    private static ReplicatedLog.MemberOutcome transfer(RaftLog leading, String to) {
        CompletableFuture<ReplicatedLog.MemberOutcome> outcome = new CompletableFuture<>();
        leading.changeMembers(
                new ReplicatedLog.MemberChange(ReplicatedLog.MemberChange.Action.TRANSFER, to, ""), outcome::complete);
        return outcome.join();
    }

    /** The leader sends nothing more. To stop it would be different: it would ask a follower to take over. */
    private static void silenceLeader() {
        for (Node node : NodeManager.getInstance().getNodesByGroupId(ClusterNames.raftGroup("shop"))) {
            if (node.isLeader()) {
                ((AbstractClientService) ((NodeImpl) node).getRpcService())
                        .getRpcClient()
                        .shutdown();
            }
        }
    }

    @Test
    void aNodeThatStillAppliesOldEntriesStartsNoElection() throws IOException {
        Map<Told, RaftLog> nodes = startThree();
        RaftLog leading = Objects.requireNonNull(nodes.remove(awaitLeader(nodes)));
        List<Told> followers = List.copyOf(nodes.keySet());
        try {
            holdBack(followers, leading);

            silenceLeader();
            await().during(Duration.ofSeconds(3))
                    .until(() ->
                            nodes.values().stream().noneMatch(log -> log.role().equals("leader")));

            followers.get(0).mayApply.complete(true);
            awaitLeading(followers.get(0));
        } finally {
            followers.forEach(told -> told.mayApply.complete(true));
        }
    }

    @Test
    void aLeaderHandsOverToTheNodeThatHasAppliedItsLog() throws Exception {
        Map<Told, RaftLog> nodes = startThree();
        Told leader = awaitLeader(nodes);
        RaftLog leading = Objects.requireNonNull(nodes.remove(leader));
        List<Told> followers = List.copyOf(nodes.keySet());
        try {
            holdBack(followers, leading);
            await().until(() -> !leader.applied.isEmpty());

            for (Told follower : followers) {
                assertThat(transfer(leading, follower.name).toString())
                        .contains(follower.name + " still applies older entries");
            }

            followers.get(0).mayApply.complete(true);
            await().until(() -> !followers.get(0).applied.isEmpty());
            leading.handOver();
            awaitLeading(followers.get(0));
        } finally {
            followers.forEach(told -> told.mayApply.complete(true));
        }
    }

    @Test
    void aLeaderDoesNotTryToHandOverToANodeThatHasJustStarted() throws Exception {
        onDisk = true;
        Map<Told, RaftLog> nodes = startThree();
        RaftLog leading = Objects.requireNonNull(nodes.remove(awaitLeader(nodes)));
        leading.append(leading.term(), new byte[1], () -> {});
        await().until(() -> nodes.keySet().stream().noneMatch(told -> told.applied.isEmpty()));
        Told follower = nodes.keySet().iterator().next();
        RaftLog stopped = Objects.requireNonNull(nodes.remove(follower));
        logs.remove(stopped);
        stopped.close();
        startAmong(nodes, follower.name);

        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(20))
                .until(() -> {
                    ReplicatedLog.MemberOutcome outcome = transfer(leading, follower.name);
                    assertThat(outcome.toString()).doesNotContain("did not become the leader");
                    return outcome.equals(ReplicatedLog.MemberOutcome.DONE);
                });
    }

    @Test
    void aLeaderThatStopsHandsOverEvenIfNoNodeHasAppliedItsLog() throws Exception {
        Map<Told, RaftLog> nodes = startThree();
        Told leader = awaitLeader(nodes);
        RaftLog leading = Objects.requireNonNull(nodes.remove(leader));
        List<Told> followers = List.copyOf(nodes.keySet());
        try {
            holdBack(followers, leading);
            await().until(() -> !leader.applied.isEmpty());
            leading.handOver();
            // These followers start no election themselves, so one can only win if the leader has asked it.
            await().atMost(Duration.ofSeconds(20))
                    .until(() ->
                            nodes.values().stream().anyMatch(log -> log.role().equals("leader")));
        } finally {
            followers.forEach(told -> told.mayApply.complete(true));
        }
    }

    @Test
    void oneVoterIsChangedByWayOfBothConfigurations() throws Exception {
        RaftLog founder = open("shop", "n1");
        Told leader = start(founder);
        awaitLeading(leader);
        String one = founder.voters().get(0);
        String two = endpoint("127.0.0.1");
        RaftLog joins = new RaftLog(
                new RaftLogOptions(
                        "shop",
                        "n2",
                        two,
                        two,
                        List.of(new RaftMember("n2", "127.0.0.1:1", two)),
                        folder.resolve("n2"),
                        200,
                        50,
                        100_000,
                        64 << 20,
                        256 << 20,
                        false,
                        100_000,
                        FeatureLevel.NEWEST,
                        false,
                        true,
                        0,
                        null,
                        NodeTransport.PLAIN_TEXT,
                        true),
                why -> {});
        logs.add(joins);
        start(joins);
        assertThat(joins.role()).isEqualTo("joining");

        CompletableFuture<ReplicatedLog.MemberOutcome> done = new CompletableFuture<>();
        founder.changeMembers(
                new ReplicatedLog.MemberChange(ReplicatedLog.MemberChange.Action.ADD, two, ""), done::complete);

        assertThat(done.get(30, TimeUnit.SECONDS)).isEqualTo(ReplicatedLog.MemberOutcome.DONE);
        await("an entry, without which JRaft may never notice that the node has caught up")
                .until(() -> !leader.applied.isEmpty());
        LogStorage entries = founder.entries();
        List<String> configurations = new ArrayList<>();
        for (long index = entries.getFirstLogIndex(); index <= entries.getLastLogIndex(); index++) {
            LogEntry entry = entries.getEntry(index);
            if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                Voters voters = SizedLogStorage.voters(entry);
                configurations.add("voters " + new TreeSet<>(voters.voters()) + ", before " + voters.old());
            }
        }
        assertThat(configurations)
                .endsWith(
                        "voters " + new TreeSet<>(List.of(one, two)) + ", before " + List.of(one),
                        "voters " + new TreeSet<>(List.of(one, two)) + ", before []");
        await().atMost(Duration.ofSeconds(20)).until(() -> joins.role().equals("follower"));
    }

    @Test
    void aRequestToRejoinAsWhatCanBeNoNodeIsAnsweredAtOnce() throws Exception {
        String endpoint = endpoint("127.0.0.1");
        open("shop", "n1", endpoint, endpoint, false);
        RaftRpcClient client = new RaftRpcClient();
        client.configure(new RaftNodeOptions("shop", "n2", null, false));
        try {
            for (String nowhere : List.of("", "nowhere", "127.0.0.1:", "127.0.0.1:7aft", ":7401")) {
                Object answer = client.invokeSync(
                        PeerIds.of(endpoint).getEndpoint(),
                        RaftMessages.RejoinRequest.newBuilder().setNode(nowhere).build(),
                        new InvokeContext(),
                        20_000);

                assertThat(answer)
                        .isEqualTo(RaftMessages.RejoinResponse.newBuilder()
                                .setProblem("\"" + nowhere + "\" is not host:port of a node")
                                .build());
            }
        } finally {
            client.shutdown();
        }
    }

    @Test
    void aNodeMayListenElsewhereThanWhereTheOthersReachIt() throws IOException {
        RaftLog log = open("shop", "n1", endpoint("127.0.0.1"), endpoint("127.0.0.2"), false);

        awaitLeading(start(log));

        assertThat(log.role()).isEqualTo("leader");
    }

    @Test
    void aNodeAloneThatComesBackBeginsANewEpochThatKnowsTheLongestTtl() throws Exception {
        String endpoint = endpoint("127.0.0.1");
        RaftLog first = open("shop", "n1", endpoint, endpoint, false);
        Told before = start(first);
        awaitLeading(before);
        assertThat(before.reforming).isNull();
        CountDownLatch noted = new CountDownLatch(1);
        first.raiseStoredTtl(4_096, noted::countDown);
        assertThat(noted.await(20, TimeUnit.SECONDS)).isTrue();
        first.close();

        RaftLog second = open("shop", "n1", endpoint, endpoint, false);
        Told after = start(second);

        awaitLeading(after);
        assertThat(after.term).isGreaterThan(before.term);
        assertThat(after.reforming).isEqualTo(new ReplicatedLog.Reforming(4_096));
    }

    @Test
    void aNodeAloneWhoseLogIsOnDiskComesBackWithAllOfItAndBeginsNoEpoch() throws Exception {
        onDisk = true;
        String endpoint = endpoint("127.0.0.1");
        RaftLog first = open("shop", "n1", endpoint, endpoint, false);
        Told before = start(first);
        awaitLeading(before);
        first.append(before.term, "one".getBytes(StandardCharsets.UTF_8), () -> {});
        first.append(before.term, "two".getBytes(StandardCharsets.UTF_8), () -> {});
        await().until(() -> before.applied.equals(List.of("one", "two")));
        first.close();

        Told after = start(open("shop", "n1", endpoint, endpoint, false));

        awaitLeading(after);
        assertThat(after.applied).containsExactly("one", "two");
        assertThat(after.term).isGreaterThan(before.term);
        assertThat(after.reforming).isNull();
    }

    @Test
    void aNodeThatIsToBeginAnewLeadsItself() throws IOException {
        RaftLog first = open("shop", "n1");
        awaitLeading(start(first));
        first.close();

        String endpoint = endpoint("127.0.0.1");
        awaitLeading(start(open("shop", "n1", endpoint, endpoint, true)));
    }

    @Test
    void aFolderOfAnotherNodeOrClusterIsRefused() throws IOException {
        open("shop", "n1").close();

        for (String[] other : new String[][] {{"shop", "n2"}, {"market", "n1"}}) {
            assertThatThrownBy(() -> open(other[0], other[1]))
                    .isInstanceOf(IOException.class)
                    .hasMessage("the data folder " + folder + " belongs to node n1 of cluster shop, but this is node "
                            + other[1] + " of cluster " + other[0] + ". Set data to this node's own folder");
        }
        assertThat(new MetadataFile(folder).read())
                .hasValueSatisfying(it -> assertThat(it.node()).isEqualTo("n1"));
    }

    @Test
    void damagedMetadataIsRefusedAndLeftAsItIs() throws IOException {
        open("shop", "n1").close();
        Path file = new MetadataFile(folder).path();
        Files.writeString(file, Files.readString(file).replace("node=n1", "node=n7"));
        String damaged = Files.readString(file);

        assertThatThrownBy(() -> open("shop", "n1"))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith(file + " is damaged: its checksum is wrong or missing");
        assertThat(Files.readString(file)).isEqualTo(damaged);
    }

    @Test
    void aFolderThatCannotBeMadeIsRefused() throws IOException {
        Files.writeString(folder.resolve("file"), "");
        Path below = folder.resolve("file").resolve("data");
        String endpoint = endpoint("127.0.0.1");
        RaftLogOptions options = new RaftLogOptions(
                "shop",
                "n1",
                endpoint,
                endpoint,
                List.of(new RaftMember("n1", "", endpoint)),
                below,
                200,
                50,
                1_000,
                1 << 20,
                8 << 20,
                false,
                1_000,
                FeatureLevel.NEWEST,
                false,
                false,
                0,
                null,
                NodeTransport.PLAIN_TEXT,
                true);

        assertThatThrownBy(() -> new RaftLog(options, why -> {}))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("the data folder " + below + " can't be created: ")
                .hasMessageEndingWith("Set data to a folder that this user may write to");
    }

    @Test
    void anAddressThatIsTakenIsRefused() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String endpoint = "127.0.0.1:" + taken.getLocalPort();

            assertThatThrownBy(() -> open("shop", "n1", endpoint, endpoint, false))
                    .isInstanceOf(IOException.class)
                    .hasMessageStartingWith("can't listen for other nodes at " + endpoint + ": ")
                    .hasMessageEndingWith("Set listen.raft to a free address of this machine");
        }
    }

    @Test
    void jraftDescribesItselfInANodesFolderAndNotWhereTheProcessWasStarted() throws Exception {
        awaitLeading(start(open("shop", "n1")));
        Path described = Path.of(System.getProperty("jraft.signal.node.describe.dir", ""));
        assertThat(described).isAbsolute();
        // The first node of this process may have been an elastic instance of another test, with a temporary folder.
        assertThat(described.getFileName()).asString().matches("volatile|whatnot-[0-9]+");
        Files.createDirectories(described); // it is of the first node of this process, which may be gone

        long self = ProcessHandle.current().pid();
        assertThat(new ProcessBuilder("kill", "-USR2", Long.toString(self))
                        .start()
                        .waitFor())
                .isZero();

        await().until(() -> Files.isDirectory(described) && descriptions(described) > 0);
        assertThat(descriptions(Path.of(""))).isZero();
    }

    private static long descriptions(Path folder) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(each -> each.getFileName().toString().matches("(node|thread_pool)_.*\\.log\\..*"))
                    .count();
        }
    }
}
