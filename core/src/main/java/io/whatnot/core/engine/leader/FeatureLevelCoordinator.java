package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.time.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Decides on the leader which feature level the cluster may use. A new cluster starts at the first level. Once all nodes have reported
 * which levels they support, the leader sets the newest level that all of them support. Later an administrator can raise the level,
 * and this class refuses a level that some node does not support or has not confirmed.
 */
public final class FeatureLevelCoordinator {
    /** How often the nodes are asked for their levels until the first level is set. */
    static final long FOUNDING_MILLIS = 500;

    private final String endpoint;
    private final int levelMax;
    private final ReplicatedLog log;
    private final NamespaceStateMachine machine;
    private final Proposer proposer;
    private final Scheduler scheduler;
    private long term;

    /**
     * @param endpoint where clients reach this node
     * @param levelMax the newest level that the software of this node supports
     */
    public FeatureLevelCoordinator(
            String endpoint,
            int levelMax,
            ReplicatedLog log,
            NamespaceStateMachine machine,
            Proposer proposer,
            Scheduler scheduler) {
        this.endpoint = endpoint;
        this.levelMax = levelMax;
        this.log = log;
        this.machine = machine;
        this.proposer = proposer;
        this.scheduler = scheduler;
    }

    /** This node leads. A second call for the same term has no effect. */
    public void start(long term) {
        synchronized (this) {
            if (term == this.term) {
                return;
            }
            this.term = term;
        }
        found(term);
    }

    /** Called when this node is no longer the leader. */
    public synchronized void stop() {
        term = 0;
    }

    private synchronized boolean isFounding(long inTerm) {
        return term == inTerm && !machine.state().isFounded();
    }

    private void found(long inTerm) {
        if (!isFounding(inTerm)) {
            return;
        }
        askFoundingLevel(level -> {
            if (isFounding(inTerm) && level != 0) {
                proposer.found(level);
            }
            if (isFounding(inTerm)) {
                scheduler.scheduleStep(FOUNDING_MILLIS, () -> found(inTerm));
            }
        });
    }

    /** Reports the newest level that all nodes support; 0 if one does not answer, or if the state has a level. */
    void askFoundingLevel(IntConsumer told) {
        if (machine.state().isFounded()) {
            told.accept(0);
        } else { // the level of a node that does not answer is 0
            log.askLevels(others -> told.accept(
                    others.stream().mapToInt(ReplicatedLog.NodeLevel::levelMax).reduce(levelMax, Math::min)));
        }
    }

    /** The level that the state has, or that this node would give it without asking the others. */
    int levelAlone() {
        return machine.state().isFounded() ? machine.state().level() : levelMax;
    }

    /** Runs {@code goOn} if all nodes support the level; otherwise refuses, and names the nodes that don't. */
    public void ifSupported(int level, Runnable goOn, Answer.Sink refused) {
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
