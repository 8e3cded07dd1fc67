package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.util.Endpoint;
import io.whatnot.node.raft.log.ReplicaStore;
import org.jspecify.annotations.Nullable;

/** How Whatnot configures JRaft. */
public final class JRaftOptions {
    /** Heartbeats are most of an idle cluster's work. A follower starts an election only after missing this many. */
    private static final int HEARTBEATS_IN_ELECTION_TIMEOUT = 5;

    /** The size of JRaft's queues. A thread that adds to a full queue waits. */
    public static final int QUEUE_SIZE = 4_096;

    private JRaftOptions() {}

    /** Sets the options. Without {@code queues}, JRaft keeps its own threads. */
    public static void configure(
            NodeOptions nodeOptions,
            ReplicaStore store,
            Endpoint self,
            int levelMax,
            @Nullable JRaftQueues queues,
            int electionTimeoutMillis,
            int electionDelayMillisMax) {
        nodeOptions.setElectionTimeoutMs(electionTimeoutMillis);
        nodeOptions.setSnapshotIntervalSecs(0); // by size, not by time
        nodeOptions.setDisableCli(true);
        // These threads time the heartbeats. One may wait for a replicator that reads the disk.
        nodeOptions.setTimerPoolSize(store.isOnDisk() ? 2 : 1);
        // JRaft uses a third of this number, for requests that could not be sent.
        nodeOptions.setRpcProcessorThreadPoolSize(3);
        nodeOptions.setRpcDefaultTimeout(2_000);
        nodeOptions.setLogUri(store.volatileFolder().toString());
        nodeOptions.setRaftMetaUri(store.volatileFolder().toString());
        nodeOptions.setSnapshotUri(store.volatileFolder().toString()); // JRaft wants all three, and uses none
        nodeOptions.setServiceFactory(new DefaultJRaftServiceFactory() {
            @Override
            public LogStorage createLogStorage(String uri, RaftOptions raftOptions) {
                return store.storage();
            }

            @Override
            public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions raftOptions) {
                return store.metadata();
            }

            @Override
            public SnapshotStorage createSnapshotStorage(NodeOptions options) {
                if (queues != null) {
                    queues.moveWrites();
                }
                return store.snapshots().storage(self, options.getRaftOptions(), levelMax);
            }
        });
        RaftOptions raftOptions = nodeOptions.getRaftOptions();
        raftOptions.setMaxElectionDelayMs(electionDelayMillisMax);
        raftOptions.setElectionHeartbeatFactor(HEARTBEATS_IN_ELECTION_TIMEOUT);
        raftOptions.setSync(store.isOnDisk()); // of log and snapshots; the metadata is synced in any case
        raftOptions.setDisruptorBufferSize(QUEUE_SIZE);
        raftOptions.setMaxReplicatorInflightMsgs(64);
        raftOptions.setMaxBodySize(256 << 10);
        raftOptions.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
    }
}
