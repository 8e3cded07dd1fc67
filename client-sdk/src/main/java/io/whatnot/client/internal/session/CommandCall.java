package io.whatnot.client.internal.session;

import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.connection.PendingCall;
import io.whatnot.client.internal.connection.RequestText;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.protocol.v1.V1;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command of a session. Every attempt has the same sequence number, so the command takes effect once.
 *
 * <p>A command draws its number when it is first sent. Until then the cluster can't know it, so it can be overtaken or
 * dropped without a trace. And the attempt that draws the number is the only one that is flagged as the first: a follower
 * answers such an attempt with the time of whichever entry has that number, which is safe only if the number is new.
 */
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

        /** See {@link PendingCall#admit}. */
        boolean admit();

        /** The command is sent for the first time, with this number. */
        void numbered(long sequence);
    }

    /** What happens to a command that was certainly not applied when its session ends. */
    enum Binding {
        MOVES_TO_THE_NEXT_SESSION,
        FAILS
    }

    private final SessionKeeper keeper;
    private final ClientSession session;
    final String owner;
    final Command command;
    final Binding binding;
    /** 0 until it is first sent, and for ever if the command may take effect twice. */
    private long sequence;

    /** The endings of waits and leases that the last attempt acknowledged. */
    private List<Long> endsTold = List.of();

    /** Whether the last attempt was for a cluster that has asynchronous releases. */
    private boolean isForAsyncReleases;

    CommandCall(
            SessionKeeper keeper,
            ClientSession session,
            String owner,
            Command command,
            Binding binding,
            Deadlines deadlines,
            CallHandler handler) {
        super(priorityOf(command), deadlines, handler);
        this.keeper = keeper;
        this.session = session;
        this.owner = owner;
        this.command = command;
        this.binding = binding;
    }

    private static Priority priorityOf(Command command) {
        return switch (command) {
            case SessionCommand _ -> Priority.URGENT;
            case LeaseCommand.Release _, LeaseCommand.Cancel _, LeaseCommand.Renew _ -> Priority.UPKEEP;
            default -> Priority.NORMAL;
        };
    }

    /** Returns a call that sends this command again, with the same number. */
    CommandCall again(Deadlines next) {
        CommandCall again = new CommandCall(keeper, session, owner, command, Binding.FAILS, next, handler);
        again.sequence = sequence;
        return again;
    }

    public ClientSession session() {
        return session;
    }

    /** Returns the number; 0 until the command is first sent. */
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
        CommandCall release = releaseBefore();
        if (release != null && !release.isUnderWay()) {
            return Readiness.NOT_YET; // the cluster would refuse it
        }
        // A session that is closing is still attached, and sends only its close.
        return session.attachment.isDone() && (session.isLive() || command instanceof SessionCommand)
                ? Readiness.READY
                : Readiness.NOT_YET;
    }

    private @Nullable CommandCall releaseBefore() {
        return command instanceof SessionCommand ? null : session.releases.before(sequence);
    }

    @Override
    protected boolean admit() {
        return sequence != 0 || !(handler instanceof Tracker tracker) || tracker.admit();
    }

    @Override
    protected void writeTo(V1.Call.Builder message) {
        if (establishes()) {
            message.setRequest(RequestCodec.encode(new Request(0, 0, 0, List.of(), "", command)));
            return;
        }
        if (sequence == 0 && !(command instanceof SessionCommand.Heartbeat)) {
            sequence = session.nextSequence();
            message.setFirstAttempt(true);
            if (handler instanceof Tracker tracker) {
                tracker.numbered(sequence);
            }
        }
        endsTold = session.endsToTell();
        isForAsyncReleases = keeper.sender().featureLevel() >= FeatureLevel.SIXTEENTH;
        CommandCall release = isForAsyncReleases ? releaseBefore() : null;
        Command sent = !isForAsyncReleases && command instanceof LeaseCommand.Acquire acquire
                ? acquire.withSyncRelease()
                : command;
        long after = release == null ? 0 : release.sequence;
        message.setRequest(RequestCodec.encode(
                new Request(session.id(), sequence, session.mark(), endsTold, owner, sent, after, 0)));
    }

    @Override
    protected Reaction reactTo(Refused refused, boolean notProposed) {
        if (refused.code() == ErrorCode.UNSUPPORTED
                && notProposed
                && isForAsyncReleases
                && keeper.sender().featureLevel() < FeatureLevel.SIXTEENTH) {
            return Reaction.RETRY; // the cluster has lost its level together with its state
        }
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
