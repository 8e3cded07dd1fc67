package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.base.ReplicatedLog.NodeLevel;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides on the leader which feature level the cluster uses. A new cluster's first entry has the newest level that all nodes support.
 * An updated cluster rises by itself to the level of the {@linkplain FeatureLevel#PREVIOUS previous release}, so that it can still go
 * back one release. An administrator can raise it further, unless some node does not support that level or has not confirmed it.
 */
final class FeatureLevelCoordinator {
    /** How often the nodes are asked for their levels while the level has yet to rise. */
    static final long ASK_MILLIS = 500;

    /** A founder may need a moment after the bootstrap until it answers. */
    static final int FOUNDING_ATTEMPTS = 30;

    static final long AGAIN_MILLIS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelCoordinator.class);

    private final String endpoint;
    private final int levelMax;
    private final ReplicatedLog log;
    private final NamespaceStateMachine machine;
    private final TermLoop loop;
    private final Proposer proposer;

    /** The level for the first entry; 0 unless this leader has chosen one. */
    private int foundingLevel;

    /** Whether a node was silent at the founding, so that the cluster may support more. */
    private boolean mayRiseFurther;

    FeatureLevelCoordinator(NodeParts node, TermLoop loop, Proposer proposer) {
        this.endpoint = node.endpoint();
        this.levelMax = node.levelMax();
        this.log = node.log();
        this.machine = node.machine();
        this.loop = loop;
        this.proposer = proposer;
    }

    /**
     * Goes on with the level for the next entry, which is 0 if the state has one. Call it on the loop, before the leader serves.
     *
     * @param attempts how often it asks before it does without a silent node
     */
    void chooseFoundingLevel(int attempts, IntConsumer then) {
        if (machine.state().isFounded()) {
            then.accept(0);
            return;
        }
        log.askLevels(loop.resuming(others -> {
            mayRiseFurther = !others.stream().allMatch(NodeLevel::isKnown);
            if (mayRiseFurther && attempts > 1) {
                loop.schedule(AGAIN_MILLIS, () -> chooseFoundingLevel(attempts - 1, then));
                return;
            }
            foundingLevel = others.stream() // no node is older than the previous release
                    .mapToInt(other -> other.isKnown() ? other.levelMax() : FeatureLevel.PREVIOUS)
                    .reduce(levelMax, Math::min);
            then.accept(foundingLevel);
        }));
    }

    /** Founds the cluster, or raises its level, until there is nothing left to do. Call it before any request is proposed. */
    void start() {
        State state = machine.state();
        if (!state.isFounded()) {
            proposer.found(foundingLevel);
            loop.scheduleStep(ASK_MILLIS, this::start);
        } else if (levelMax >= FeatureLevel.PREVIOUS
                && state.level() < (mayRiseFurther ? levelMax : FeatureLevel.PREVIOUS)) {
            log.askLevels(loop.resuming(this::raiseIfSupported));
        }
    }

    private void raiseIfSupported(List<NodeLevel> others) {
        int supported = others.stream().mapToInt(NodeLevel::levelMax).reduce(levelMax, Math::min); // 0 if one is silent
        int level = mayRiseFurther ? supported : Math.min(supported, FeatureLevel.PREVIOUS);
        if (level >= FeatureLevel.PREVIOUS && level > machine.state().level()) {
            raiseTo(level);
        } else {
            mayRiseFurther &= supported == 0;
            loop.scheduleStep(ASK_MILLIS, this::start);
        }
    }

    /** The previous release must be able to apply it. So it is an administrator's command, in a session of its own. */
    private void raiseTo(int level) {
        State state = machine.state();
        Command open = new SessionCommand.Open(
                new Secret(-loop.term(), state.entries()),
                SessionCommand.TTL_MILLIS_MIN,
                "the leader",
                state.access().anyAdministrator());
        submit(0, 0, open, opened -> {
            if (opened instanceof Result.Opened session) {
                submit(session.session(), 1, new AdminCommand.RaiseLevel(level), raised -> {
                    if (raised instanceof Result.Done) {
                        LOG.info("All nodes support feature level {}, so the cluster has risen to it.", level);
                    }
                });
                submit(session.session(), 2, new SessionCommand.Close(), closed -> {});
            }
            loop.scheduleStep(ASK_MILLIS, this::start);
        });
    }

    private void submit(long session, long sequence, Command command, Consumer<Result> then) {
        Request request = new Request(session, sequence, 0, List.of(), "", command);
        proposer.submit(DecodedRequest.of(request), true, answer -> loop.run(() -> then.accept(answer.result())));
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
            for (NodeLevel other : others) {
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
