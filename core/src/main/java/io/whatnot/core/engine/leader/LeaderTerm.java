package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.cache.CacheHub;
import io.whatnot.core.engine.observe.RecoveryProgress;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.queries.WorkEstimate;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * All that a node has and does as the leader of one term. Nothing of it is used again in a later term.
 *
 * <p>Its duties run on the {@link TermLoop}: the activation, ticks, the feature level, access control, the ttls on
 * the members' disks, the question for their memory, and the search for cycles of waits. A request does not wait for that loop: it passes
 * {@link LeaderRequests} and the {@link Proposer} on its caller's thread.
 */
public final class LeaderTerm {
    private final NodeParts node;
    private final TermLoop loop;
    private final Leadership.Listener listener;
    private final ClusterClock clock;
    private final Proposer proposer;
    private final ClusterTicker ticker;
    private final FeatureLevelCoordinator levels;
    private final MemoryPoll memory;
    private final TtlSharing ttlSharing;
    private final WaitResolver waits;
    private final LeaderActivation activation;
    private final LeaderRequests requests;

    /** Null until the leader serves. */
    private volatile @Nullable CacheHub caches;

    private volatile boolean isServing;

    LeaderTerm(NodeParts node, TermLoop loop, Leadership.Listener listener) {
        this.node = node;
        this.loop = loop;
        this.listener = listener;
        this.clock = new ClusterClock(
                node.scheduler(),
                node.electionTimeoutMillis(),
                () -> !node.log().whyFenced().isEmpty());
        this.proposer = new Proposer(
                loop.term(), node.log(), clock, node.scheduler(), request -> WorkEstimate.of(node.state(), request));
        this.ticker = new ClusterTicker(loop, clock, proposer, RecoveryProgress.nextTickMillis(node.state()));
        this.levels = new FeatureLevelCoordinator(node, loop, proposer);
        this.memory = new MemoryPoll(node, loop);
        this.ttlSharing = new TtlSharing(node, loop, proposer);
        this.waits = new WaitResolver(node, loop, proposer);
        this.activation = new LeaderActivation(node, loop, levels, listener::isCurrent, this::serve);
        this.requests = new LeaderRequests(node, proposer, memory, new Administration(node, loop.term(), levels));
    }

    void begin(ReplicatedLog.@Nullable Reforming reforming) {
        activation.begin(reforming);
    }

    private void serve() {
        // The time of a new cluster begins with 1: 0 stands for none.
        clock.start(Math.max(1, node.state().timeMillis()));
        caches = new CacheHub(node.caches(), loop, node.state().timeMillis(), clock::now, proposer::tick);
        levels.start();
        ttlSharing.start();
        isServing = true;
        ticker.start();
        new AccessBeginner(node, loop, proposer).start();
        memory.start();
        waits.start();
        listener.serves();
    }

    void applied() {
        activation.applied();
    }

    void cachesChanged() {
        CacheHub hub = caches;
        if (hub != null) {
            hub.applied();
        }
    }

    void deadlinesAre(State state) {
        ticker.applied(RecoveryProgress.nextTickMillis(state));
        waits.applied(state);
    }

    /** Ends all duties, and answers the requests that wait here. */
    void close() {
        loop.end(() -> {
            ticker.stop();
            ttlSharing.releaseAll();
            CacheHub hub = caches;
            if (hub != null) {
                hub.close();
            }
        });
        proposer.stop();
    }

    // ---- for any thread

    public long number() {
        return loop.term();
    }

    boolean isServing() {
        return isServing;
    }

    boolean awaitsEpoch() {
        return activation.awaitsEpoch();
    }

    MemoryLimit memory() {
        return memory.limit();
    }

    /** The cluster time. It proves something only if this node still leads in this term afterwards. */
    public long timeMillis() {
        return clock.now();
    }

    /** The same for an answer to a client, which may be later; see {@link FencedPromises}. */
    public long timeForClients() {
        return ttlSharing.shown(clock.now());
    }

    /** Refuses a client's request, or appends it to the log. */
    public void propose(DecodedRequest request, Answer.Sink sink) {
        Objects.requireNonNull(caches)
                .propose(
                        request.request(),
                        sink,
                        last -> requests.propose(
                                request, ttlSharing.guard(request.request().command(), last)));
    }

    /** Answers a call of a coherent cache, now or later. */
    public void callCaches(V1.CacheCall call, Answer.Sink sink) {
        String fenced = node.log().whyFenced();
        if (fenced.isEmpty()) {
            Objects.requireNonNull(caches).call(call, sink);
        } else {
            sink.answer(Answer.refusedBeforeTheLog(ErrorCode.UNAVAILABLE, fenced));
        }
    }

    /** Runs a task that proposes several requests, so that they can share an entry. */
    public void gather(Runnable proposals) {
        proposer.gather(proposals);
    }

    public void completeRecovery(long epoch) {
        Request complete = new Request(0, 0, 0, List.of(), "", new ClusterCommand.CompleteRecovery(epoch));
        proposer.submit(DecodedRequest.of(complete), true, answer -> {});
    }

    /** Closes a session in the name of its client, with a number that the client can't have used. */
    public void closeSession(long session) {
        Request close = new Request(session, Long.MAX_VALUE, 0, List.of(), "", new SessionCommand.Close());
        proposer.submit(DecodedRequest.of(close), true, answer -> {});
    }
}
