package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.RecordKeeper;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.observe.AuditTrail;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.state.State;
import io.whatnot.core.state.rules.AccessRules;
import io.whatnot.core.state.session.Session;

/**
 * The commands of administrators that reach other nodes before the log, or without it. The state machine would check
 * their rights too late, so this class does. It runs on the thread that has the request.
 */
final class Administration {
    /** The retry delay for a change of members or terms that is not possible yet. */
    private static final long MEMBERS_AGAIN_MILLIS = 500;

    private final NodeParts node;
    private final long term;
    private final FeatureLevelCoordinator levels;

    Administration(NodeParts node, long term, FeatureLevelCoordinator levels) {
        this.node = node;
        this.term = term;
        this.levels = levels;
    }

    /** Goes on if all nodes support the level. */
    void raiseLevel(Request request, int level, Runnable goOn, Answer.Sink refused) {
        ifAdministrator(request, refused, () -> levels.ifSupported(level, goOn, refused));
    }

    /** Goes on once a loss of memory would begin a higher epoch than this one. */
    void raiseEpoch(Request request, long epoch, Runnable goOn, Answer.Sink refused) {
        ifAdministrator(request, refused, () -> whenRemembered(epoch, goOn, refused));
    }

    void changeMembers(Request request, AdminCommand.ChangeMembers change, Answer.Sink sink) {
        ifAdministrator(request, sink, () -> {
            Answer.Sink audited = audited(request, sink);
            node.log().changeMembers(forLog(change), outcome -> audited.answer(answerOf(outcome)));
        });
    }

    private void ifAdministrator(Request request, Answer.Sink refused, Runnable goOn) {
        Refused denied = AccessRules.refuseUnlessAdministrator(node.state(), request.session());
        if (denied == null) {
            goOn.run();
        } else {
            audited(request, refused).answer(new Answer(denied, 0, true));
        }
    }

    /** Adds the answer to the audit log, for a request that does not become a log entry. */
    private Answer.Sink audited(Request request, Answer.Sink sink) {
        State state = node.state();
        AuditTrail trail = node.audit().get();
        if (trail == null || !state.access().isOn()) {
            return sink;
        }
        Session session = state.sessions().get(request.session());
        String user = request.command() instanceof SessionCommand command ? command.user() : "";
        Actor actor = session == null ? new Actor("", request.session(), user, "") : session.actor();
        return answer -> {
            trail.answered(
                    actor, request.command(), answer.result(), node.state().timeMillis());
            sink.answer(answer);
        };
    }

    private void whenRemembered(long epoch, Runnable goOn, Answer.Sink refused) {
        RecordKeeper keeper = node.log().recordKeeper();
        if (keeper == null) {
            if (term >= epoch || node.log().reachTerm(epoch)) {
                goOn.run();
            } else {
                refused.answer(Answer.tryLater(
                        "the nodes first elect a leader in a term above " + epoch, MEMBERS_AGAIN_MILLIS));
            }
        } else if (node.state().epoch() >= epoch) {
            goOn.run();
        } else {
            var _ = keeper.keepRevision(Revision.startOf(epoch)).whenComplete((isKept, failure) -> {
                if (failure == null && isKept) {
                    goOn.run();
                } else {
                    refused.answer(Answer.tryLater(
                            "epoch " + epoch + " must first be in the cluster's record, which can't be written now;"
                                    + " the leader's log says why",
                            MEMBERS_AGAIN_MILLIS));
                }
            });
        }
    }

    private static ReplicatedLog.MemberChange forLog(AdminCommand.ChangeMembers change) {
        ReplicatedLog.MemberChange.Action action = switch (change.action()) {
            case ADD -> ReplicatedLog.MemberChange.Action.ADD;
            case ADD_LEARNER -> ReplicatedLog.MemberChange.Action.ADD_LEARNER;
            case PROMOTE -> ReplicatedLog.MemberChange.Action.PROMOTE;
            case REMOVE -> ReplicatedLog.MemberChange.Action.REMOVE;
            case REPLACE -> ReplicatedLog.MemberChange.Action.REPLACE;
            case TRANSFER -> ReplicatedLog.MemberChange.Action.TRANSFER;
        };
        return new ReplicatedLog.MemberChange(action, change.member(), change.other());
    }

    private Answer answerOf(ReplicatedLog.MemberOutcome outcome) {
        String problem = outcome.problem();
        return switch (outcome.kind()) {
            case DONE -> new Answer(new Result.Done(new Revision(node.state().revision())), 0, false);
            case WRONG -> Answer.refusedBeforeTheLog(ErrorCode.INVALID_ARGUMENT, problem);
            case TOO_MANY -> Answer.refusedBeforeTheLog(ErrorCode.RESOURCE_EXHAUSTED, problem);
            case NOT_NOW -> Answer.tryLater(problem, MEMBERS_AGAIN_MILLIS);
            case UNKNOWN -> new Answer(new Refused(ErrorCode.TIMEOUT, problem), 0, false);
        };
    }
}
