package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.RecordKeeper;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.base.ReplicatedLog.NodeLevel;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.rules.TtlBounds;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that the leader promises a client no more time than a recovery would wait. It asks the members what they
 * have stored, and adjusts the {@link TtlBounds} to the sessions. A session with a ttl that not all members have stored
 * works, but its answers say that less of it is certain. In an elastic cluster, the record takes the members' place.
 */
final class TtlSharing {
    private static final long CHECK_MILLIS = 1_000;
    /** The longest time that a new session waits for the members, and the pause between the questions meanwhile. */
    private static final long WAIT_MILLIS_MAX = 1_000;

    private static final long AGAIN_MILLIS = 20;

    /** The answer to a new session, held back until its ttl is shared. */
    private record Held(long ttlMillis, Runnable send) {}

    private final NamespaceStateMachine machine;
    private final ReplicatedLog log;
    private final StoredTtl storedTtl;
    private final RecordedTtl recordedTtl;
    private final Proposer proposer;
    private final TermLoop loop;
    private final Set<Held> held = new LinkedHashSet<>();

    /** Null without a fence. */
    private final @Nullable FencedPromises fenced;

    private boolean isAsking;

    TtlSharing(NodeParts node, TermLoop loop, Proposer proposer) {
        this.machine = node.machine();
        this.log = node.log();
        this.storedTtl = node.storedTtl();
        this.recordedTtl = new RecordedTtl(machine, loop);
        this.proposer = proposer;
        this.loop = loop;
        RecordKeeper keeper = log.recordKeeper();
        this.fenced = keeper == null || keeper.fenceMillis() == 0 ? null : new FencedPromises(keeper);
    }

    /** Call before the leader answers anybody. */
    void start() {
        if (fenced != null) {
            fenced.begin(machine.state().timeMillis(), TtlBounds.certainMillis(machine.state()));
        }
        loop.scheduleStep(CHECK_MILLIS, this::check);
    }

    /** Sends the answers that are held back, at the end of the term. They promise only what is certain. */
    void releaseAll() {
        List.copyOf(held).forEach(this::release);
    }

    // ---- answers, on any thread

    /**
     * Returns the sink through which the answer to a command must go. A new key lease waits only for this node's disk:
     * its client can't be told that less of the ttl is certain. A keep-alive waits too, because a client that chose
     * the id may never have heard of the grant.
     */
    Answer.Sink guard(Command command, Answer.Sink sink) {
        if (command instanceof KeyCommand.Grant || command instanceof KeyCommand.KeepAlive) {
            return answer -> storedTtl.whenStored(() -> sink.answer(answer));
        }
        if (command instanceof SessionCommand session) {
            return guardSession(session, sink);
        }
        return fenced == null ? sink : answer -> sink.answer(shown(answer));
    }

    /** See {@link FencedPromises#shown(long)}. */
    long shown(long timeMillis) {
        return fenced == null ? timeMillis : fenced.shown(timeMillis);
    }

    private Answer shown(Answer answer) {
        return fenced == null ? answer : fenced.shown(answer);
    }

    private Answer.Sink guardSession(SessionCommand command, Answer.Sink sink) {
        return answer -> {
            Result result = answer.result();
            switch (result) {
                case Result.Alive alive -> sink.answer(limited(answer, alive.deadlineMillis()));
                case Result.Reclaimed reclaimed ->
                    storedTtl.whenStored(() -> sink.answer(limited(answer, reclaimed.deadlineMillis())));
                case Result.Opened opened
                when command instanceof SessionCommand.Open open -> {
                    Runnable send = () -> sink.answer(limited(answer, opened.deadlineMillis()));
                    storedTtl.whenStored(() -> whenShared(new Held(open.ttlMillis(), send)));
                }
                default -> sink.answer(shown(answer));
            }
        };
    }

    private Answer limited(Answer answer, long deadlineMillis) {
        long certain = TtlBounds.certainMillis(machine.state());
        Answer limited = deadlineMillis - answer.timeMillis() > certain
                ? answer.certainUntil(answer.timeMillis() + certain)
                : answer;
        return fenced == null ? limited : fenced.promising(limited, deadlineMillis);
    }

    private void whenShared(Held answer) {
        State state = machine.state();
        if (answer.ttlMillis <= TtlBounds.certainMillis(state) || state.isRecovering()) {
            answer.send.run();
        } else {
            loop.run(() -> hold(answer), answer.send);
        }
    }

    // ---- the members

    private void hold(Held answer) {
        held.add(answer);
        loop.schedule(WAIT_MILLIS_MAX, () -> release(answer));
        ask();
    }

    private void release(Held answer) {
        if (held.remove(answer)) {
            answer.send.run();
        }
    }

    private void check() {
        if (wouldChange(machine.state().revision()) || (log.recordKeeper() != null && recordedTtl.isOutdated())) {
            ask();
        }
        loop.scheduleStep(CHECK_MILLIS, this::check);
    }

    private boolean wouldChange(long storedRevision) {
        State state = machine.state();
        return !TtlBounds.settled(state, storedRevision).equals(TtlBounds.of(state));
    }

    private void ask() {
        if (isAsking) {
            return;
        }
        isAsking = true;
        RecordKeeper keeper = log.recordKeeper();
        if (keeper == null) {
            log.askLevels(loop.resuming(this::answered));
        } else {
            recordedTtl.follow(keeper, revision -> settle(revision, revision != 0));
        }
    }

    private void answered(List<NodeLevel> others) {
        long revision =
                others.stream().mapToLong(NodeLevel::coveredRevision).reduce(storedTtl.coveredRevision(), Math::min);
        settle(revision, others.stream().allMatch(NodeLevel::isKnown));
    }

    private void settle(long revision, boolean allAnswered) {
        if (revision == 0 || !wouldChange(revision)) {
            asked(allAnswered);
            return;
        }
        Request request = new Request(0, 0, 0, List.of(), "", new ClusterCommand.SettleTtl(revision));
        proposer.submit(DecodedRequest.of(request), true, answer -> loop.run(() -> asked(true)));
    }

    private void asked(boolean allAnswered) {
        isAsking = false;
        long certain = TtlBounds.certainMillis(machine.state());
        for (Held answer : List.copyOf(held)) {
            if (!allAnswered || answer.ttlMillis <= certain) {
                release(answer);
            }
        }
        if (!held.isEmpty()) {
            loop.schedule(AGAIN_MILLIS, this::ask);
        }
    }
}
