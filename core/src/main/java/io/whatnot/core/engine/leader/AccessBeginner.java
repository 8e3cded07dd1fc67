package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.AccessMemory;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.base.UserList;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Request;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts access control on a leader whose settings enable it. This happens at bootstrap, when the feature level is
 * raised to support users, and after the cluster has lost its state. Until then {@link AccessGate} is closed.
 *
 * <p>The leader may have missed the last changes before a loss. So it asks all voters for their lists of users, and
 * installs the newest.
 */
final class AccessBeginner {
    private static final Logger LOG = LoggerFactory.getLogger(AccessBeginner.class);

    /** The retry interval until access control has started. */
    private static final long AGAIN_MILLIS = 100;

    /** How long to wait for a silent voter. All have just voted, and one that died since must not stop the cluster. */
    static final long PATIENCE_MILLIS = 5_000;

    private final NamespaceStateMachine machine;
    private final ReplicatedLog log;
    private final Proposer proposer;
    private final TermLoop loop;
    private final AccessGate gate;

    AccessBeginner(NodeParts node, TermLoop loop, Proposer proposer) {
        this.gate = node.accessGate();
        this.machine = node.machine();
        this.log = node.log();
        this.proposer = proposer;
        this.loop = loop;
    }

    void start() {
        AccessMemory memory = gate.memory();
        State state = machine.state();
        if (memory == null) {
            return;
        }
        if (gate.isClosed(state)) {
            poll(memory, poll -> begin(choose(poll, memory, state)));
        }
    }

    private void poll(AccessMemory memory, Consumer<UserPoll> then) {
        long deadline = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
        ask(new UserPoll(memory.remembered()), deadline, then);
    }

    private void ask(UserPoll poll, long deadlineNanos, Consumer<UserPoll> then) {
        log.askUsers(loop.resuming(answers -> {
            poll.add(answers);
            if (poll.isIncomplete() && loop.nanoTime() - deadlineNanos < 0) {
                loop.scheduleStep(AGAIN_MILLIS, () -> ask(poll, deadlineNanos, then));
            } else {
                then.accept(poll);
            }
        }));
    }

    private static UserList choose(UserPoll poll, AccessMemory memory, State state) {
        UserPoll.Found newest = poll.newest().orElse(null);
        if (newest == null) {
            LOG.info("No list of users is stored, so access control begins with those of access.administrators.");
        } else {
            LOG.info("Taking the users and roles of {}, the newest of {}.", newest, poll.lists());
        }
        if (!poll.unknown().isEmpty() && state.epoch() != 0) {
            LOG.warn(
                    "The users that these voters have stored are unknown: {}. If theirs are newer, a removed user or"
                            + " permission may be back. Check \"whatnot user list\" and \"whatnot role list\".",
                    poll.unknown());
        }
        return newest == null ? memory.first() : newest.list();
    }

    private void begin(UserList list) {
        State state = machine.state();
        if (!gate.isClosed(state)) {
            return;
        }
        if (state.level() >= FeatureLevel.ACCESS
                && state.level() < list.beginning().minLevel()) {
            LOG.warn(
                    "The state that survived is at feature level {}, so the roles lose their permissions with"
                            + " --starts-with. Run \"whatnot admin level {}\", and allow them again.",
                    state.level(),
                    FeatureLevel.THIRTEENTH);
            begin(list.withoutBeginnings());
            return;
        }
        if (state.level() >= FeatureLevel.ACCESS) {
            Request request = new Request(0, 0, 0, List.of(), "", list.beginning());
            proposer.submit(DecodedRequest.of(request), true, answer -> {});
        }
        loop.scheduleStep(AGAIN_MILLIS, () -> begin(list));
    }
}
