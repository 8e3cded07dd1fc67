package io.whatnot.client.internal.session;

import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.connection.PendingCall;
import io.whatnot.client.internal.connection.RequestText;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.protocol.v1.V1;
import java.util.List;

/** A command of a session. Every attempt has the same sequence number, so the command takes effect once. */
public final class CommandCall extends PendingCall {
    /**
     * The limit on answers that the cluster must keep for a session while an earlier request is unanswered. By default
     * the cluster keeps at most 10,000, and then refuses requests.
     */
    private static final int ANSWERS_KEPT_MAX = 4_000;

    /** A handler that takes part in the sending of its command. */
    public interface Tracker extends CallHandler {
        /** Called before the command is sent, and again if it moves to the next session. */
        void sending(CommandCall call);

        /** Whether the command may be sent now. Asked again after each frame. */
        boolean isReady();
    }

    /** What happens to a command that was certainly not applied when its session ends. */
    enum Binding {
        MOVES_TO_THE_NEXT_SESSION,
        FAILS
    }

    private final SessionKeeper keeper;
    private final ClientSession session;
    private final long sequence;
    final String owner;
    final Command command;
    final Binding binding;
    /** The endings of waits and leases that the last attempt acknowledged. */
    private List<Long> endsTold = List.of();

    /** @param sequence 0 for a command that may take effect twice */
    CommandCall(
            SessionKeeper keeper,
            ClientSession session,
            long sequence,
            String owner,
            Command command,
            Binding binding,
            Deadlines deadlines,
            CallHandler handler) {
        super(command instanceof SessionCommand ? Priority.URGENT : Priority.NORMAL, deadlines, handler);
        this.keeper = keeper;
        this.session = session;
        this.sequence = sequence;
        this.owner = owner;
        this.command = command;
        this.binding = binding;
    }

    public ClientSession session() {
        return session;
    }

    public long sequence() {
        return sequence;
    }

    /** Whether the command makes the session known to the cluster, and so is not sent in it. */
    private boolean establishes() {
        return command instanceof SessionCommand.Open || command instanceof SessionCommand.Reclaim;
    }

    @Override
    protected boolean isCommand() {
        return true;
    }

    @Override
    protected Readiness readiness() {
        if (establishes()) {
            return Readiness.READY;
        }
        if (!(command instanceof SessionCommand)
                && session.answersKept() >= ANSWERS_KEPT_MAX
                && sequence != session.mark()) {
            return Readiness.HOLDS_UP_THE_QUEUE;
        }
        boolean isReady = session.attachment.isDone() && (!(handler instanceof Tracker tracker) || tracker.isReady());
        return isReady ? Readiness.READY : Readiness.NOT_YET;
    }

    @Override
    protected void writeTo(V1.Call.Builder message) {
        if (establishes()) {
            message.setRequest(RequestCodec.encode(new Request(0, 0, 0, List.of(), "", command)));
        } else {
            endsTold = session.endsToTell();
            message.setRequest(
                    RequestCodec.encode(new Request(session.id(), sequence, session.mark(), endsTold, owner, command)));
        }
    }

    @Override
    protected Reaction reactTo(Refused refused, boolean notProposed) {
        return establishes() ? super.reactTo(refused, notProposed) : keeper.reactionTo(session, refused, notProposed);
    }

    /** A release or a heartbeat must not fail because credentials are late. It ends with its session at the latest. */
    @Override
    protected boolean outlastsRefusals() {
        return session.id() != 0 && session.isLive() && deadlines.equals(Deadlines.NONE);
    }

    @Override
    protected void removed(boolean isAnswered) {
        if (isAnswered) {
            session.told(endsTold);
        }
        session.settled(sequence);
    }

    @Override
    protected String kind() {
        return Command.nameOf(command.getClass());
    }

    @Override
    public String toString() {
        return RequestText.of(command);
    }
}
