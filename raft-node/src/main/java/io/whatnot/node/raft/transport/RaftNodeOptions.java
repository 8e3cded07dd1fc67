package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.option.NodeOptions;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.whatnot.node.raft.CommitNotices;
import org.jspecify.annotations.Nullable;

/** JRaft's options for a node, with what our transport wants to know besides. */
public final class RaftNodeOptions extends NodeOptions {
    private final String cluster;
    private final String node;
    private final @Nullable VoteInterceptor votes;
    private final boolean logOnDisk;
    private @Nullable CommitNotices notices;
    private ChannelCredentials credentials = InsecureChannelCredentials.create();

    /**
     * Options with JRaft's defaults.
     *
     * @param votes what stands between JRaft and the votes of others; null where no votes are asked for
     * @param logOnDisk whether reading entries of the log may have to wait for the disk
     */
    public RaftNodeOptions(String cluster, String node, @Nullable VoteInterceptor votes, boolean logOnDisk) {
        this.cluster = cluster;
        this.node = node;
        this.votes = votes;
        this.logOnDisk = logOnDisk;
    }

    /**
     * After so long without answers from a majority a leader steps down. JRaft would do it before the others even miss it, so that
     * answers which are only late cost a leader. No read relies on this time: a leader asks a majority before each.
     */
    @Override
    public int getLeaderLeaseTimeoutMs() {
        return 2 * getElectionTimeoutMs();
    }

    String cluster() {
        return cluster;
    }

    String node() {
        return node;
    }

    /** Has followers told of commitments; see there. */
    public void setNotices(CommitNotices notices) {
        this.notices = notices;
    }

    /** What the node shows when it connects to others. Default: nothing, in plain text. */
    public RaftNodeOptions with(ChannelCredentials credentials) {
        this.credentials = credentials;
        return this;
    }

    ChannelCredentials credentials() {
        return credentials;
    }

    @Nullable
    CommitNotices notices() {
        return notices;
    }

    boolean logOnDisk() {
        return logOnDisk;
    }

    @Nullable
    VoteInterceptor votes() {
        return votes;
    }
}
