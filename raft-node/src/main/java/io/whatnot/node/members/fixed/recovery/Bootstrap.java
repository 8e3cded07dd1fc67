package io.whatnot.node.members.fixed.recovery;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.members.fixed.folder.MetadataStorage;
import io.whatnot.node.members.fixed.folder.RaftMetadata;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.v1.RaftMessages.FoundingRequest;
import io.whatnot.node.raft.v1.RaftMessages.FoundingResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bootstraps a new cluster, exactly once. Each node chooses a random nonce when its data folder is created. A founder
 * writes the list of founders to disk once it knows all their nonces and none of them belongs to a cluster. The other
 * founders find their own nonce in that list and adopt the list. A founder whose nonce differs from the list has lost
 * its disk. It must not vote, because it has forgotten its earlier promises.
 *
 * <p>If a founder knows an epoch of an earlier cluster, all founders start at that term, and as if they had lost their
 * state. So the first leader begins a higher epoch, and tokens keep growing.
 */
public final class Bootstrap implements RpcProcessor<FoundingRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);

    private static final long PAUSE_MILLIS = 100;
    private static final long ANSWER_MILLIS = 2_000;
    private static final long TELL_EVERY = 50;

    private final String self;
    private final Founders founders;
    private final MetadataStorage metadata;
    private final RaftRpcClient client;
    private final Scheduler scheduler;
    private final FatalError fatal;
    private final Runnable forget;
    private final Map<String, Long> nonces = new HashMap<>();
    private @Nullable Runnable founded;
    private @Nullable Consumer<String> joining;
    private long epochOfOthers;
    private long rounds;
    private boolean over;

    /** @param forget makes this node vote as if it had lost its state */
    public Bootstrap(
            String self,
            Founders founders,
            MetadataStorage metadata,
            RaftRpcClient client,
            Scheduler scheduler,
            FatalError fatal,
            Runnable forget) {
        this.self = self;
        this.founders = founders;
        this.metadata = metadata;
        this.client = client;
        this.scheduler = scheduler;
        this.fatal = fatal;
        this.forget = forget;
    }

    /** Whether this node's disk says that the cluster exists. A node that joins a running cluster takes no part in its bootstrap. */
    public boolean isFounded() {
        return isFounded(metadata.metadata());
    }

    private static boolean isFounded(RaftMetadata known) {
        return !known.founders().isEmpty() || known.membership().joined();
    }

    /**
     * Asks the others until the cluster exists, then runs {@code founded}; at once if it exists already.
     *
     * @param joining called instead if this node must join an existing cluster; receives a member's Raft endpoint
     */
    public synchronized void begin(Runnable founded, Consumer<String> joining) {
        this.founded = founded;
        this.joining = joining;
        proceed();
    }

    public synchronized void close() {
        over = true;
    }

    private synchronized void proceed() {
        if (over) {
            return;
        }
        RaftMetadata known = metadata.metadata();
        List<String> others = isFounded() ? List.of() : founders.others();
        if (!isFounded() && nonces.keySet().containsAll(others)) {
            Map<String, Long> chosen = new HashMap<>(nonces);
            chosen.put(self, known.nonce());
            chosen.keySet().retainAll(founders.chosenFrom(others));
            if (!chosen.isEmpty()) {
                found(chosen);
            }
        }
        if (isFounded()) {
            over = true;
            Objects.requireNonNull(founded).run();
            return;
        }
        if (rounds++ % TELL_EVERY == TELL_EVERY - 1) {
            LOG.info("Waiting for other nodes: {}.", founders.waitingFor(others, nonces.keySet()));
        }
        others.forEach(this::ask);
        scheduler.scheduleStep(PAUSE_MILLIS, this::proceed);
    }

    private void found(Map<String, Long> founders) {
        long epoch = Math.max(metadata.metadata().epoch(), epochOfOthers);
        if (epoch > 0) {
            LOG.info("An earlier cluster has reached epoch {} at most; the new cluster begins above it.", epoch);
            forget.run();
        }
        if (metadata.change(
                old -> old.founding(founders).withEpochAtLeast(epoch).withVote(epoch, ""))) {
            LOG.info("A new cluster starts with the voters {}.", founders.keySet());
        }
    }

    private void ask(String other) {
        FoundingRequest request = FoundingRequest.newBuilder()
                .setNode(self)
                .setNonce(metadata.metadata().nonce())
                .build();
        try {
            client.invokeAsync(
                    PeerIds.of(other).getEndpoint(),
                    request,
                    new InvokeContext(),
                    // The handler may write to disk, which must not block the event loop.
                    (response, failure) -> scheduler.schedule(0, () -> answered(other, response, failure)),
                    ANSWER_MILLIS);
        } catch (RemotingException e) {
            answered(other, null, e);
        }
    }

    private synchronized void answered(String other, @Nullable Object response, @Nullable Throwable failure) {
        if (over || isFounded()) {
            return;
        }
        if (!(response instanceof FoundingResponse answer)) {
            LOG.debug(
                    "{} could not be asked whether a cluster exists: {}",
                    other,
                    failure == null ? response : failure.getMessage());
            founders.unanswered(other);
            return;
        }
        if (answer.getNonce() == metadata.metadata().nonce() && founders.mayBeSelf(other)) {
            founders.answeredItself(other); // a name for several addresses says nothing about the others
            return;
        }
        epochOfOthers = Math.max(epochOfOthers, answer.getEpoch());
        Map<String, Long> founders = answer.getFoundersMap();
        if (founders.isEmpty() && !answer.getInCluster()) {
            nonces.put(other, answer.getNonce());
            return;
        }
        Long mine = founders.get(self);
        if (mine != null && mine == metadata.metadata().nonce()) {
            found(founders);
            return;
        }
        over = true;
        if (mine == null && this.founders.joinInstead()) {
            LOG.info("{} belongs to an existing cluster; this node joins it.", other);
            Objects.requireNonNull(joining).accept(other);
            return;
        }
        fatal.stop("the cluster already exists, with the founding members "
                + founders.keySet().stream().sorted().toList()
                + ", but this node's data folder is new or was emptied, so the node no longer knows how it"
                + " has voted. Restore its raft-metadata; or remove the node from the cluster, and add it"
                + " again under a new name, with --join. To create a new cluster and lose all data, stop"
                + " all nodes and start all of them with --fresh; a node whose previous start had that flag logs"
                + " how to erase it again");
    }

    // ---- handling requests

    @Override
    public String interest() {
        return FoundingRequest.class.getName();
    }

    @Override
    public void handleRequest(RpcContext context, FoundingRequest request) {
        RaftMetadata known = metadata.metadata();
        context.sendResponse(FoundingResponse.newBuilder()
                .setNonce(known.nonce())
                .putAllFounders(known.founders())
                .setInCluster(isFounded(known))
                .setEpoch(known.epoch())
                .build());
    }
}
