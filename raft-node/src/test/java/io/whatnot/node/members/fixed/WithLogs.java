package io.whatnot.node.members.fixed;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.node.members.fixed.folder.RaftLogOptions;
import io.whatnot.node.net.LogLoop;
import io.whatnot.node.net.NodeTransport;
import io.whatnot.node.raft.base.RaftMember;
import io.whatnot.node.raft.jraft.JRaftQueues;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Opens logs without engines, alone or as a cluster, and closes them after each test. */
abstract class WithLogs {
    /** So many bytes are applied beside the log's loop. */
    static final int BACKLOG_BYTES = JRaftQueues.QUICK_BYTES_MAX + 1;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path folder;

    final List<RaftLog> logs = new ArrayList<>();
    final Map<String, RaftLogOptions> optionsByNode = new HashMap<>();
    boolean onDisk;
    int snapshotEntries = 100_000;
    long snapshotBytes = 64 << 20;

    @AfterEach
    void close() {
        logs.forEach(RaftLog::close);
    }

    /** Is told what happens. */
    static final class Told implements ReplicatedLog.Listener {
        final List<String> applied = Collections.synchronizedList(new ArrayList<>());
        volatile CompletableFuture<Boolean> mayApply = CompletableFuture.completedFuture(true);
        volatile boolean isOnLoop;
        String name = "";
        volatile long term;
        volatile ReplicatedLog.@Nullable Reforming reforming;

        @Override
        public void applied(long index, ByteString entry, ReplicatedLog.@Nullable Context context) {
            isOnLoop = LogLoop.current() != null;
            mayApply.join();
            applied.add(entry.toStringUtf8());
        }

        @Override
        public void leading(long term, ReplicatedLog.@Nullable Reforming reforming) {
            this.reforming = reforming;
            this.term = term;
        }

        @Override
        public void following(@Nullable String leader) {
            term = 0;
        }

        @Override
        public void members(List<String> endpoints) {}

        @Override
        public State image() {
            return new NamespaceStateMachine().state();
        }

        @Override
        public void restored(long index, State state) {}
    }

    static String endpoint(String host) throws IOException {
        return host + ":" + FreePorts.port(host);
    }

    RaftLog open(String cluster, String node, String endpoint, String listen, boolean fresh) throws IOException {
        RaftLog log = new RaftLog(
                new RaftLogOptions(
                        cluster,
                        node,
                        endpoint,
                        listen,
                        List.of(new RaftMember(node, "client of " + endpoint, endpoint)),
                        folder,
                        200,
                        50,
                        100_000,
                        snapshotBytes,
                        256 << 20,
                        onDisk,
                        100_000,
                        FeatureLevel.NEWEST,
                        fresh,
                        false,
                        0,
                        null,
                        NodeTransport.PLAIN_TEXT,
                        true),
                why -> {});
        logs.add(log);
        return log;
    }

    RaftLog open(String cluster, String node) throws IOException {
        String endpoint = endpoint("127.0.0.1");
        return open(cluster, node, endpoint, endpoint, false);
    }

    static Told start(RaftLog log) {
        Told told = new Told();
        log.start(told);
        return told;
    }

    static void awaitLeading(Told told) {
        await().atMost(Duration.ofSeconds(20)).until(() -> told.term > 0);
    }

    /** Starts a cluster of three nodes. */
    Map<Told, RaftLog> startThree() throws IOException {
        List<RaftMember> members = new ArrayList<>();
        while (members.size() < 3) {
            String endpoint = endpoint("127.0.0.1");
            if (members.stream().noneMatch(member -> member.raft().equals(endpoint))) {
                members.add(new RaftMember("n" + members.size(), endpoint, endpoint));
            }
        }
        Map<Told, RaftLog> nodes = new HashMap<>();
        for (RaftMember member : members) {
            optionsByNode.put(
                    member.name(),
                    new RaftLogOptions(
                            "shop",
                            member.name(),
                            member.raft(),
                            member.raft(),
                            members,
                            folder.resolve(member.name()),
                            1_000,
                            200,
                            snapshotEntries,
                            snapshotBytes,
                            256 << 20,
                            onDisk,
                            100_000,
                            FeatureLevel.NEWEST,
                            false,
                            false,
                            0,
                            null,
                            NodeTransport.PLAIN_TEXT,
                            true));
            startAmong(nodes, member.name());
        }
        return nodes;
    }

    void startAmong(Map<Told, RaftLog> nodes, String name) throws IOException {
        RaftLog log = new RaftLog(Objects.requireNonNull(optionsByNode.get(name)), why -> {});
        logs.add(log);
        Told told = start(log);
        told.name = name;
        nodes.put(told, log);
    }

    static Told awaitLeader(Map<Told, RaftLog> nodes) {
        return await().atMost(Duration.ofSeconds(20))
                .until(
                        () -> nodes.keySet().stream()
                                .filter(told -> told.term > 0)
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Appends an entry, which these followers begin to apply but don't finish. */
    static void holdBack(List<Told> followers, RaftLog leading) {
        followers.forEach(told -> told.mayApply = new CompletableFuture<>());
        leading.append(leading.term(), new byte[BACKLOG_BYTES], () -> {});
        await().atMost(Duration.ofSeconds(20))
                .until(() -> followers.stream().allMatch(told -> told.mayApply.getNumberOfDependents() > 0));
    }
}
