package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.net.LogLoop;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** JRaft's node options, plus the options of Whatnot's transport. */
public final class RaftNodeOptions extends NodeOptions {
    private final String cluster;
    private final String node;
    private final @Nullable VoteInterceptor votes;
    private final boolean logOnDisk;
    private @Nullable CommitNotices notices;
    private @Nullable LogLoop loop;
    private @Nullable Scheduler scheduler;
    private @Nullable Predicate<String> neededWhenIdle;
    private LongSupplier clusterId = () -> 0;
    private UnaryOperator<String> redirection = UnaryOperator.identity();
    private UnaryOperator<AppendEntriesRequest> outgoingEntries = UnaryOperator.identity();
    private BooleanSupplier readyToLead = () -> true;
    private BooleanSupplier silent = () -> false;
    private @Nullable TlsCredentials credentials;

    /**
     * Options with JRaft's defaults.
     *
     * @param votes intercepts the vote responses of other nodes; null if the client requests no votes
     * @param logOnDisk whether reading entries of the log may have to wait for the disk
     */
    public RaftNodeOptions(String cluster, String node, @Nullable VoteInterceptor votes, boolean logOnDisk) {
        this.cluster = cluster;
        this.node = node;
        this.votes = votes;
        this.logOnDisk = logOnDisk;
    }

    /**
     * Returns the time without answers from a majority after which a leader steps down. By default it would step down
     * before its followers time out, so late answers alone would cause a leader change. Reads do not rely on this time:
     * the leader asks a majority before each read.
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

    /** Enables commit notices to followers; see {@link CommitNotices}. */
    public void setNotices(CommitNotices notices) {
        this.notices = notices;
    }

    /** Sees each request with entries just before it is sent, and returns what to send. */
    public void setOutgoingEntries(UnaryOperator<AppendEntriesRequest> filter) {
        this.outgoingEntries = filter;
    }

    AppendEntriesRequest outgoing(AppendEntriesRequest entries) {
        return outgoingEntries.apply(entries);
    }

    /** Puts the connections for entries on this loop. */
    public void setLoop(LogLoop loop) {
        this.loop = loop;
    }

    @Nullable
    LogLoop loop() {
        return loop;
    }

    /** Runs the timers of elections and the slow answers, instead of JRaft's own threads. They may wait for JRaft's lock. */
    public void setScheduler(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    public @Nullable Scheduler scheduler() {
        return scheduler;
    }

    /** While this is false, the node starts no election: it sends no pre-vote requests. */
    public void setReadyToLead(BooleanSupplier readyToLead) {
        this.readyToLead = readyToLead;
    }

    public boolean isReadyToLead() {
        return readyToLead.getAsBoolean();
    }

    /** While this is true, all requests to other nodes fail without being sent. */
    public void setSilent(BooleanSupplier silent) {
        this.silent = silent;
    }

    boolean isSilent() {
        return silent.getAsBoolean();
    }

    /** Sets the credentials for connecting to other nodes. The default is plain text without credentials. */
    public RaftNodeOptions with(@Nullable TlsCredentials credentials) {
        this.credentials = credentials;
        return this;
    }

    /** Sends this id when a stream opens, so that nodes of other clusters can refuse the stream. */
    public RaftNodeOptions withClusterId(LongSupplier clusterId) {
        this.clusterId = clusterId;
        return this;
    }

    /** Tells where to connect for the endpoint of another node. */
    public RaftNodeOptions withRedirection(UnaryOperator<String> endpoints) {
        this.redirection = endpoints;
        return this;
    }

    /** Closes the connections to a node that gets no requests, unless the predicate holds for its redirected endpoint. */
    public RaftNodeOptions closingIdleConnections(Predicate<String> isNeeded) {
        this.neededWhenIdle = isNeeded;
        return this;
    }

    /** Null if all connections stay open. */
    @Nullable
    Predicate<String> neededWhenIdle() {
        return neededWhenIdle;
    }

    String redirect(String endpoint) {
        return redirection.apply(endpoint);
    }

    long clusterId() {
        return clusterId.getAsLong();
    }

    @Nullable
    TlsCredentials credentials() {
        return credentials;
    }

    @Nullable
    CommitNotices notices() {
        return notices;
    }

    public boolean logOnDisk() {
        return logOnDisk;
    }

    @Nullable
    VoteInterceptor votes() {
        return votes;
    }
}
