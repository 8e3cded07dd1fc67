package io.whatnot.client.internal.session;

import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import org.jspecify.annotations.Nullable;

/** Sends releases, and decides whether the application must wait for them. Guarded by the client lock. */
public final class ReleaseSender {
    private final SessionKeeper sessions;
    private boolean awaitsAll;

    ReleaseSender(SessionKeeper sessions) {
        this.sessions = sessions;
    }

    /**
     * Releases a lease of a session, after the writes that may rely on it. The release overtakes other commands. It has no
     * deadline, because an unused lease must not keep blocking others, and ends only with its session.
     *
     * @param mayBeAsync whether other clients can't tell if the application waits for this release
     * @return whether the application need not wait. It must if the release is not on its way to a leader
     */
    public boolean send(ClientSession session, String owner, long sequence, boolean mayBeAsync, Runnable done) {
        LeaseId lease = new LeaseId(session.id(), sequence);
        if (sessions.writes.mayRelyOn(lease, owner)) {
            sessions.writes.afterThoseOf(lease, owner, () -> send(session, owner, sequence, done));
            return false;
        }
        CommandCall release = send(session, owner, sequence, done);
        return mayBeAsync
                && !awaitsAll
                && release != null
                && sessions.sender().isServed()
                && session.releases.add(release);
    }

    private @Nullable CommandCall send(ClientSession session, String owner, long sequence, Runnable done) {
        if (!session.isLive()) {
            done.run();
            return null;
        }
        return sessions.sendIn(
                session, owner, new LeaseCommand.Release(sequence), Deadlines.NONE, CallHandler.whenDone(done));
    }

    /**
     * Answers the recall of a lease that the client has given up. Usually its release is the answer. But if that waits for a write, which
     * the cluster may have deferred because of this very lease, the client adopts the lease.
     */
    public void answerRecall(ClientSession session, long sequence) {
        if (sessions.writes.holdsBackReleaseOf(new LeaseId(session.id(), sequence))) {
            sessions.sendIn(
                    session, "", new LeaseCommand.Adopt(sequence), Deadlines.NONE, CallHandler.whenDone(() -> {}));
        }
    }

    /** Makes the application wait for all later releases. Runs the task when the earlier ones are confirmed. */
    public void stopAsync(Runnable confirmed) {
        awaitsAll = true;
        ClientSession current = sessions.current();
        if (current == null) {
            confirmed.run();
        } else {
            current.releases.whenConfirmed(confirmed);
        }
    }
}
