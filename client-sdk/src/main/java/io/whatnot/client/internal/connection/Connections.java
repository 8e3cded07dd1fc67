package io.whatnot.client.internal.connection;

import io.whatnot.client.internal.base.Backoff;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps one connection for calls: to the leader, if it is known and reachable. But the client of an elastic instance stays at its own
 * node while that commits entries on arrival, which saves a round trip. Guarded by the client lock.
 *
 * <p>If the connection breaks, the client tries the next node. In all other cases it first opens a candidate, and moves
 * when that answers. If the reason was silence, it moves only if the first node is still silent by then. The cause may
 * be that this process is slow, and sending every call again would make it slower.
 *
 * <p>If the own instance has lost the leader, the client usually waits there for the election. But only the link between
 * their two hosts may be broken. So it also asks the other members, and moves to one that has a leader and can forward.
 */
final class Connections {
    private static final long LOOK_MILLIS = 100;

    /** While the node only holds calls on purpose, which it always does for a client with caches. */
    private static final long IDLE_LOOK_MILLIS = 500;

    private static final Backoff RECONNECTS = new Backoff(40, 1_000);
    /** The leader may be reachable for other nodes, but never for this client. */
    private static final Backoff TRIES_OF_LEADER = new Backoff(6_000, 96_000);
    /** How long a node may keep reporting that it can't reach the leader before the client tries another node. */
    private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** The pause between the questions to other members, while the own instance has no leader. */
    private static final long DETOUR_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long the client then stays away before it asks its own instance again. */
    private static final long DETOUR_MILLIS = 3_000;

    /** Log a warning after no node was reachable for this long, because callers notice only when they time out. */
    private static final long UNREACHED_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A node closes a connection after a minute without a call. */
    private static final long STANDBY_MILLIS = 20_000;

    /** Connections to new members can wait until the first requests are done. */
    private static final long FIRST_STANDBY_MILLIS = 1_000;

    /** The leader may know a little earlier than the own instance that this is a voter. */
    private static final long OWN_AGAIN_MILLIS = 500;

    /** What the sender of calls must know. */
    interface Listener {
        /** Calls may now be sent on {@link #open}. */
        void connected();

        /** A frame has arrived on the connection for calls. */
        void received(ControlConnection from, V1.ControlReply frame);

        /** The connected node reports a leader. */
        void leaderKnown();

        /** A connection is closed, and its calls will get no answer. */
        void closed(ControlConnection connection);

        /** Whether the client needs a connection. */
        boolean isBusy();
    }

    /** When a candidate that answers replaces the current connection. */
    private enum Condition {
        ALWAYS,
        IF_CURRENT_IS_SILENT,
        IF_IT_HAS_A_LEADER
    }

    /**
     * A connection that may replace the current one when it answers.
     *
     * @param reason for the log
     */
    private record Candidate(ControlConnection connection, String reason, Condition condition) {}

    /**
     * Consecutive failures to reach any node.
     *
     * @param isLogged whether the warning was logged
     */
    private record Outage(int failures, long sinceNanos, boolean isLogged) {}

    private final Logger log;
    private final ClientContext context;
    private final Wire wire;
    private final ClusterView view;
    private final Listener listener;
    private final RestartableTimer nextAttempt;
    private final RestartableTimer nextMove;
    private final RestartableTimer nextLook;
    private final RestartableTimer nextStandby;

    private @Nullable ControlConnection current;
    private @Nullable Candidate candidate;
    private @Nullable Outage outage;
    /** Failed attempts to reach the leader since the last connection to it was open. */
    private int leaderFailures;
    /** The client does not return to its own instance before this time. */
    private long ownAgainNanos;

    /** The client asks no other member for a leader before this time. */
    private long nextDetourNanos;

    /** Since when the node reports that it reaches no leader. */
    private OptionalLong leaderlessSinceNanos = OptionalLong.empty();
    /** The last failure since a node answered; empty if there was none. */
    private String lastFailure = "";
    /** The endpoint that calls last went to, for the log. */
    private @Nullable String lastEndpoint;

    Connections(ClientContext context, Wire wire, ClusterView view, Listener listener) {
        this.log = context.logger(Connections.class);
        this.context = context;
        this.wire = wire;
        this.view = view;
        this.listener = listener;
        this.ownAgainNanos = context.nanoTime();
        this.nextDetourNanos = context.nanoTime();
        this.nextAttempt = context.timer(this::attempt);
        this.nextMove = context.timer(this::goToBest);
        this.nextLook = context.timer(this::look);
        this.nextStandby = context.timer(this::standBy);
    }

    /** Returns the connection for calls; null while none is open. */
    @Nullable
    ControlConnection open() {
        return current != null && current.isOpen() ? current : null;
    }

    /** Makes sure that there is a connection, and replaces it if it becomes silent. */
    void need() {
        if (current == null) {
            attemptSoon();
        }
        nextLook.startIfStopped(LOOK_MILLIS);
    }

    // ---- connecting

    private void attemptSoon() {
        if (outage == null) {
            attempt();
        } else {
            nextAttempt.startIfStopped(RECONNECTS.millis(outage.failures, context.random()));
        }
    }

    private void attempt() {
        if (current == null) {
            current = connect(view.forCommands());
        } else if (candidate == null && current.isSilent()) {
            lastFailure = current.endpoint + (current.isOpen() ? " does not answer" : " could not be reached in time");
            log.debug("{}; trying another", lastFailure);
            view.failed(current.endpoint);
            String other = view.forCommands();
            // What swallows the bytes of one connection, such as a NAT, has often forgotten the others too.
            distrust(current.endpoint);
            distrust(other);
            // A new connection to the same node always replaces the silent one, which is probably broken.
            Condition condition = other.equals(current.endpoint) ? Condition.ALWAYS : Condition.IF_CURRENT_IS_SILENT;
            candidate = new Candidate(connect(other), lastFailure, condition);
        }
    }

    private void distrust(String endpoint) {
        context.lock().later(() -> wire.replaceConnection(endpoint));
    }

    private ControlConnection connect(String endpoint) {
        log.debug("connecting to {}", endpoint);
        ControlConnection to = new ControlConnection(context, this, endpoint);
        to.open(wire::control);
        nextLook.startIfStopped(LOOK_MILLIS);
        return to;
    }

    private void look() {
        if (candidate != null && candidate.connection.isSilent()) {
            distrust(candidate.connection.endpoint);
            lose(candidate.connection, "could not be reached in time", null);
        }
        if (current != null && candidate == null && current.isSilent()) {
            attemptSoon();
        }
        if (candidate != null || (current != null && !(current.isOpen() && current.promptCalls() == 0))) {
            nextLook.start(LOOK_MILLIS);
        } else if (current != null && !current.calls.isEmpty()) {
            nextLook.start(IDLE_LOOK_MILLIS);
        }
    }

    /** Any member can be the next leader. Only the clients of members do this, so that connections don't grow with the instances. */
    private void standBy() {
        List<String> members = view.fellowMembers();
        if (current != null && !members.isEmpty()) {
            context.lock().later(() -> members.forEach(wire::keepConnection));
            nextStandby.start(STANDBY_MILLIS);
        }
    }

    // ---- frames

    void received(ControlConnection from, V1.ControlReply frame) {
        if (!view.accepts(from.endpoint, frame.getClusterId())) {
            lose(from, "it belongs to another cluster of the same name", null);
            return;
        }
        if (outage != null && outage.isLogged) {
            log.info("reached {} again", from.endpoint);
        }
        outage = null;
        boolean isFirst = !from.isOpen();
        from.heard();
        from.revision = Math.max(from.revision, frame.getRevision());
        if (isFirst && !opened(from, frame.getLeader())) {
            return;
        }
        if (frame.hasLeader()) {
            view.warningIs(from.endpoint, frame.getLeader().getWarning());
        }
        if (frame.hasLeader() && context.options().followLeader()) {
            leaderIs(from, frame.getLeader());
        }
        if (!frame.getLeader().getEndpoint().isEmpty()) {
            listener.leaderKnown();
        }
        listener.received(from, frame);
        if (from == current && candidate == null && view.lagsAt(from.endpoint, from.revision)) {
            String reason = from.endpoint + " is more than a second behind the leader";
            view.good().stream()
                    .findFirst()
                    .ifPresent(other -> candidate = new Candidate(connect(other), reason, Condition.ALWAYS));
        }
    }

    /** Handles the first frame of a connection, and returns whether calls now go there. */
    private boolean opened(ControlConnection now, V1.Leader itsLeader) {
        log.debug("connected to {}", now.endpoint);
        view.answered(now.endpoint);
        String reason = lastFailure;
        if (candidate != null && now == candidate.connection) {
            Candidate chosen = candidate;
            ControlConnection old = Objects.requireNonNull(current);
            candidate = null;
            if (chosen.condition == Condition.IF_CURRENT_IS_SILENT && !old.isSilent()) { // one side was only slow
                view.answered(old.endpoint);
                dismiss(now);
                goToBest();
                return false;
            }
            if (chosen.condition == Condition.IF_IT_HAS_A_LEADER
                    && itsLeader.getEndpoint().isEmpty()) {
                shunOwnInstance(DETOUR_MILLIS);
                dismiss(now);
                goToBest();
                return false;
            }
            if (now.endpoint.equals(old.leader)) {
                leaderFailures = 0;
            }
            current = now;
            reason = chosen.reason;
            dismiss(old);
        }
        if (lastEndpoint != null && !lastEndpoint.equals(now.endpoint)) {
            if (view.hasOwnInstance()) { // its members change with each update
                log.debug("now at {} ({})", now.endpoint, reason);
            } else {
                log.info("now at {} ({})", now.endpoint, reason);
            }
        }
        lastEndpoint = now.endpoint;
        listener.connected();
        return true;
    }

    private void leaderIs(ControlConnection from, V1.Leader leader) {
        String endpoint = leader.getEndpoint();
        view.leaderIs(endpoint.isEmpty() ? null : endpoint);
        view.membersAre(leader.getMembersList());
        view.earlyMembersAre(leader.getEarlyMembersList());
        if (view.isOwnInstance(from.endpoint) && !endpoint.isEmpty()) {
            shunOwnInstance(view.earlyInstance() != null ? 0 : OWN_AGAIN_MILLIS);
        }
        if (view.hasOwnInstance()) {
            nextStandby.start(FIRST_STANDBY_MILLIS);
        }
        from.leader = leader.getHere() ? from.endpoint : endpoint;
        if (!endpoint.isEmpty()) {
            leaderlessSinceNanos = OptionalLong.empty();
        }
        if (candidate != null && candidate.connection.endpoint.equals(bestFor(from))) {
            candidate = new Candidate(candidate.connection, candidate.reason, Condition.ALWAYS);
        } else if (candidate != null) {
            dismiss(candidate.connection);
            candidate = null;
        }
        goToBest();
    }

    private void shunOwnInstance(long millis) {
        ownAgainNanos = context.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** The leader that the node has named, or the own instance. Empty if the node knows no leader. */
    private String bestFor(ControlConnection from) {
        String own = view.earlyInstance();
        if (own == null || from.leader.isEmpty() || view.isLagging(own)) {
            return from.leader;
        }
        boolean isWelcome = context.nanoTime() - ownAgainNanos >= 0 && !view.isAvoided(own);
        return isWelcome || own.equals(from.endpoint) ? own : from.leader;
    }

    /** Connects to the best node. If that failed lately, tries later: the node names it only once. */
    private void goToBest() {
        nextMove.stop();
        ControlConnection from = open();
        if (from == null || candidate != null || from.leader.isEmpty()) {
            return;
        }
        String best = bestFor(from);
        long avoidedMillis = view.avoidedForMillis(best);
        if (best.equals(from.endpoint)) {
            if (view.earlyInstance() != null && !view.isOwnInstance(best)) {
                nextMove.start(OWN_AGAIN_MILLIS);
            }
        } else if (avoidedMillis > 0) {
            nextMove.start(Math.max(avoidedMillis, TRIES_OF_LEADER.millis(leaderFailures, context.random())));
        } else if (best.equals(from.leader)) {
            candidate = new Candidate(connect(best), "it is the leader", Condition.ALWAYS);
        } else {
            candidate = new Candidate(connect(best), "it is this process", Condition.IF_IT_HAS_A_LEADER);
        }
    }

    /** Records an answer that shows that the node reaches a leader. */
    void served() {
        leaderlessSinceNanos = OptionalLong.empty();
        lastFailure = "";
    }

    /** Records a refusal that is retried. Leaves a node that keeps reporting that it can't reach a leader. */
    void refused(Refused refused) {
        lastFailure = refused.message();
        if (refused.code() != ErrorCode.UNAVAILABLE) {
            return;
        }
        if (leaderlessSinceNanos.isEmpty()) {
            leaderlessSinceNanos = OptionalLong.of(context.nanoTime());
        } else if (context.nanoTime() - leaderlessSinceNanos.getAsLong() > LEADERLESS_NANOS) {
            if (current == null || !view.isBestToWaitAt(current.endpoint)) {
                leaderlessSinceNanos = OptionalLong.empty();
                leave(refused.message());
            } else if (candidate == null && context.nanoTime() - nextDetourNanos >= 0) {
                tryDetour(refused.message());
            }
        }
    }

    private void tryDetour(String reason) {
        String member = view.nextDetour();
        if (member != null) {
            nextDetourNanos = context.nanoTime() + DETOUR_PAUSE_NANOS;
            candidate = new Candidate(connect(member), reason, Condition.IF_IT_HAS_A_LEADER);
            shunOwnInstance(DETOUR_MILLIS);
        }
    }

    // ---- leaving

    /** Leaves the connected node for another. If no other is better, connects to it again. */
    void leave(String why) {
        if (current != null) {
            String endpoint = current.endpoint;
            if (view.isTimeToRebalance(endpoint)) {
                distrust(endpoint);
            }
            lose(current, why, null);
            if (view.isBestToWaitAt(endpoint)) {
                view.answered(endpoint);
            }
        }
    }

    void lose(ControlConnection gone, String why, @Nullable StreamFailure end) {
        log.debug("lost {}: {}", gone.endpoint, why);
        // A reset can overtake a node's reason, such as a TLS alert. The reason of an earlier attempt then says more.
        boolean hasNoReason = end != null && end.reason() == StreamFailure.Reason.BROKE;
        if (gone.isOpen() || !hasNoReason || !lastFailure.startsWith(gone.endpoint + ": ")) {
            lastFailure = gone.endpoint + ": " + why;
        }
        view.failed(gone.endpoint, end);
        if (gone == current) {
            current = candidate == null ? null : candidate.connection;
        }
        candidate = null;
        if (isReached()) {
            leaderFailures++;
            goToBest();
        } else {
            countFailure();
        }
        dismiss(gone);
        if (listener.isBusy()) {
            need();
        }
    }

    private void dismiss(ControlConnection old) {
        old.close();
        listener.closed(old);
    }

    private void countFailure() {
        long now = context.nanoTime();
        Outage before = outage == null ? new Outage(0, now, false) : outage;
        outage = new Outage(before.failures + 1, before.sinceNanos, now - before.sinceNanos > UNREACHED_NANOS);
        if (outage.isLogged && !before.isLogged) {
            log.warn("no node of the cluster serves this client; the client keeps trying. Last error: {}", lastFailure);
        }
    }

    /** Closes all connections. The caller must not call {@link #need} afterwards. */
    void close() {
        List.of(nextAttempt, nextMove, nextLook, nextStandby).forEach(RestartableTimer::stop);
        if (candidate != null) {
            candidate.connection.close();
        }
        if (current != null) {
            current.close();
        }
        current = null;
        candidate = null;
    }

    // ---- for time-outs and their messages

    /** Whether a node answers on the connection for calls. */
    boolean isReached() {
        return current != null && current.isOpen() && !current.isSilent();
    }

    /** Whether the connected node answers and does not report an unreachable leader. */
    boolean isServed() {
        return leaderlessSinceNanos.isEmpty() && isReached();
    }

    /** Describes the last failure, for the error message of an unanswered call. */
    String lastHeard() {
        if (lastFailure.isEmpty()) {
            return current == null ? "no answer" : "no answer from " + current.endpoint;
        }
        return current == null || current.isOpen()
                ? lastFailure
                : lastFailure + "; no answer yet from " + current.endpoint;
    }
}
