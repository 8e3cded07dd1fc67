package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Decides on the leader which feature level the cluster may use. A new cluster starts at the first level. Once all nodes have reported
 * which levels they support, the leader sets the newest level that all of them support. Later an administrator can raise the level,
 * and this class refuses a level that some node does not support or has not confirmed.
 */
final class FeatureLevelCoordinator {
    /** How often the nodes are asked for their levels until the first level is set. */
    static final long FOUNDING_MILLIS = 500;

    private final String endpoint;
    private final int levelMax;
    private final ReplicatedLog log;
    private final NamespaceStateMachine machine;
    private final TermLoop loop;
    private final Proposer proposer;

    FeatureLevelCoordinator(NodeParts node, TermLoop loop, Proposer proposer) {
        this.endpoint = node.endpoint();
        this.levelMax = node.levelMax();
        this.log = node.log();
        this.machine = node.machine();
        this.loop = loop;
        this.proposer = proposer;
    }

    /** Gives a new cluster its level. */
    void start() {
        if (machine.state().isFounded()) {
            return;
        }
        askFoundingLevel(level -> {
            if (!machine.state().isFounded() && level != 0) {
                proposer.found(level);
            }
            if (!machine.state().isFounded()) {
                loop.scheduleStep(FOUNDING_MILLIS, this::start);
            }
        });
    }

    /** Reports the newest level that all nodes support; 0 if one does not answer, or if the state has a level. */
    void askFoundingLevel(IntConsumer told) {
        if (machine.state().isFounded()) {
            told.accept(0);
        } else { // the level of a node that does not answer is 0
            log.askLevels(loop.resuming(others -> told.accept(
                    others.stream().mapToInt(ReplicatedLog.NodeLevel::levelMax).reduce(levelMax, Math::min))));
        }
    }

    /** The level that the state has, or that this node would give it without asking the others. */
    int levelAlone() {
        return machine.state().isFounded() ? machine.state().level() : levelMax;
    }

    /** Runs {@code goOn} if all nodes support the level; otherwise refuses, and names the nodes that don't. For any thread. */
    void ifSupported(int level, Runnable goOn, Answer.Sink refused) {
        if (level <= machine.state().level()) {
            goOn.run();
            return;
        }
        log.askLevels(others -> {
            List<String> problems = new ArrayList<>();
            if (levelMax < level) {
                problems.add("the leader, " + endpoint + ", supports levels up to " + levelMax);
            }
            for (ReplicatedLog.NodeLevel other : others) {
                if (!other.isKnown()) {
                    problems.add(other.node() + " did not report its feature level: " + other.problem());
                } else if (other.levelMax() < level) {
                    problems.add(other.node() + " supports levels up to " + other.levelMax());
                }
            }
            if (problems.isEmpty()) {
                goOn.run();
            } else {
                refused.answer(Answer.refusedBeforeTheLog(
                        ErrorCode.UNSUPPORTED,
                        "the cluster stays at feature level "
                                + machine.state().level() + ", because not all nodes support level " + level + ": "
                                + String.join("; ", problems)
                                + ". Upgrade all nodes to a version that does, then raise the level again"));
            }
        });
    }
}
