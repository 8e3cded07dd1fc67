package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.state.queries.Disclosure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides on the leader whether a request may go into the log. It runs on the thread that has the request. */
final class LeaderRequests {
    private final NodeParts node;
    private final Proposer proposer;
    private final MemoryPoll memory;
    private final Administration administration;
    private final Admission admission;

    LeaderRequests(NodeParts node, Proposer proposer, MemoryPoll memory, Administration administration) {
        this.node = node;
        this.proposer = proposer;
        this.memory = memory;
        this.administration = administration;
        this.admission = new Admission(node.scheduler());
    }

    /** A request above the cluster's feature level must never reach older nodes. */
    void propose(DecodedRequest decoded, Answer.Sink sink) {
        Request request = decoded.request();
        Command command = request.command();
        Refused above = refuseLargeValue(command);
        above = above != null ? above : node.state().refuseAbove(request);
        if (node.accessGate().isClosed(node.state())) {
            sink.answer(Answer.accessAwaited());
        } else if (above != null) {
            sink.answer(new Answer(above, 0, true));
        } else if (command instanceof AdminCommand.RaiseLevel raise) {
            administration.raiseLevel(request, raise.level(), () -> proposer.submit(decoded, false, sink), sink);
        } else if (command instanceof AdminCommand.RaiseEpoch raise) {
            administration.raiseEpoch(request, raise.epoch(), () -> admitIfRoom(decoded, sink), sink);
        } else if (command instanceof AdminCommand.ChangeMembers change) {
            administration.changeMembers(request, change, sink);
        } else {
            admitIfRoom(decoded, sink);
        }
    }

    /** Only a key can have a value above what any setting allows for an element. */
    private @Nullable Refused refuseLargeValue(Command command) {
        int size = 0;
        if (command instanceof ElementCommand.Put put) {
            size = node.state().keys().space(put.namespace()) == null
                    ? put.value().size()
                    : 0;
        } else if (command instanceof ElementCommand.RegisterUnique unique) {
            size = unique.value().size();
        }
        return size <= ElementCommand.VALUE_BYTES_MAX
                ? null
                : new Refused(
                        ErrorCode.INVALID_ARGUMENT,
                        "value has " + size + " bytes, but may never have more than " + ElementCommand.VALUE_BYTES_MAX);
    }

    private void admitIfRoom(DecodedRequest decoded, Answer.Sink sink) {
        Refused full = memory.limit().refuse(decoded.request(), node.state());
        if (full == null) {
            admit(decoded, node.accessGate().durably(decoded.request().command(), node::state, sink));
        } else {
            refuseUnlessDone(decoded, full, sink);
        }
    }

    /**
     * Refuses a request without proposing it, unless an earlier copy was executed. Such a copy may still be in flight,
     * so this first sends a heartbeat of the same session through the log behind it.
     */
    private void refuseUnlessDone(DecodedRequest decoded, Refused refusal, Answer.Sink sink) {
        Request request = decoded.request();
        if (!request.command().needsSession()) {
            boolean isForKeys = request.command() instanceof KeyCommand key && !(key instanceof KeyCommand.Create);
            Result full = new Result.Keyed(node.state().revision(), KeyResult.Problem.NO_SPACE);
            sink.answer(new Answer(isForKeys ? full : refusal, 0, true));
            return;
        }
        Request behind = new Request(request.session(), 0, 0, List.of(), "", new SessionCommand.Heartbeat());
        proposer.submit(DecodedRequest.of(behind), false, answer -> {
            if (answer.result() instanceof Refused) {
                sink.answer(answer);
            } else if (Admission.isAnswered(node.state(), request)) {
                admit(decoded, sink);
            } else {
                sink.answer(new Answer(refusal, answer.timeMillis(), true));
            }
        });
    }

    private void admit(DecodedRequest decoded, Answer.Sink sink) {
        if (!node.state().access().isOn()) {
            submit(decoded, sink);
            return;
        }
        Request request = Disclosure.forLog(node.state(), decoded.request());
        submit(
                request.equals(decoded.request()) ? decoded : DecodedRequest.of(request),
                answer -> sink.answer(new Answer(
                        Disclosure.answer(node.state(), request, answer.result()),
                        answer.timeMillis(),
                        answer.notProposed())));
    }

    private void submit(DecodedRequest decoded, Answer.Sink sink) {
        Request request = decoded.request();
        admission.admit(
                node.state(),
                request,
                decoded.isPriority(),
                sink,
                counted -> proposer.submit(decoded, decoded.isPriority(), counted));
    }
}
