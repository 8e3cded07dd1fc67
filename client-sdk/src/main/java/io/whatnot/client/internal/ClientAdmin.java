package io.whatnot.client.internal;

import io.whatnot.client.Admin;
import io.whatnot.client.Consistency;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Saved;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.backup.Restore;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.client.internal.wire.Founding;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.AdminCommand.MemberAction;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** The client's implementation of cluster administration. */
final class ClientAdmin implements Admin {
    /** The maximum number of attempts to clear a large namespace that clients are still using. */
    private static final int CLEARINGS_MAX = 20;

    /** The pages of leases and waiting requests that one such attempt revokes. */
    private static final int PAGES_MAX = 100;

    private final NamespaceManager whatnot;
    private final Function<String, Namespace> namespaces;
    private final Saving saving;
    private final Founding founding;
    private final InstantSource wallClock;
    private final Requests requests;
    private final MembersReader members;

    /** Reads the cluster's members. */
    interface MembersReader {
        List<Member> get() throws InterruptedException;
    }

    ClientAdmin(
            NamespaceManager whatnot,
            Function<String, Namespace> namespaces,
            Saving saving,
            Founding founding,
            InstantSource wallClock,
            Requests requests,
            MembersReader members) {
        this.whatnot = whatnot;
        this.namespaces = namespaces;
        this.saving = saving;
        this.founding = founding;
        this.wallClock = wallClock;
        this.requests = requests;
        this.members = members;
    }

    @Override
    public void revoke(LeaseId lease) throws InterruptedException {
        send(new AdminCommand.Revoke(lease));
    }

    @Override
    public void endSession(long session) throws InterruptedException {
        send(new AdminCommand.EndSession(session));
    }

    @Override
    public void dropNamespace(String name) throws InterruptedException {
        for (int clearings = 0; ; clearings++) {
            try {
                send(new AdminCommand.DropNamespace(name));
                return;
            } catch (WhatnotException e) {
                if (e.code() != ErrorCode.RESOURCE_EXHAUSTED || clearings == CLEARINGS_MAX) {
                    throw e;
                }
            }
            clear(namespaces.apply(name));
        }
    }

    /** Revokes the held leases, and the waiting requests if they are many. Then deletes as many elements as possible. */
    private void clear(Namespace namespace) throws InterruptedException {
        Result.Locks locks = namespace.locks("/", Scope.PREFIX);
        for (int page = 0; page < PAGES_MAX && locks.more(); page++) {
            revokeAll(
                    locks.waiting().isEmpty()
                            ? locks.held()
                            : locks.waiting().stream()
                                    .map(Result.Waiting::request)
                                    .toList());
            locks = namespace.locks("/", Scope.PREFIX);
        }
        revokeAll(locks.held());
        try {
            namespace.deleteTree("/");
        } catch (WhatnotException e) {
            if (e.code() != ErrorCode.LOCKED) { // by a new holder, or by a holder beyond the first page
                throw e;
            }
        }
    }

    private void revokeAll(List<Blocker> leases) throws InterruptedException {
        for (Blocker lease : leases) {
            try {
                revoke(lease.id());
            } catch (WhatnotException e) {
                if (e.code() != ErrorCode.LEASE_LOST) { // the lease has already ended
                    throw e;
                }
            }
        }
    }

    @Override
    public String foundAcceptingTwoClusters() throws InterruptedException {
        return founding.send();
    }

    @Override
    public void deadlockBreak(String namespace, boolean on) throws InterruptedException {
        send(new AdminCommand.SwitchDeadlockBreak(namespace, on));
    }

    @Override
    public List<Result.SessionView> sessions(Consistency consistency) throws InterruptedException {
        return requests.readAll(
                last -> new Query.Sessions(last == null ? 0 : last.session().session(), Query.PAGE_MAX),
                consistency,
                Result.Sessions.class,
                Result.Sessions::sessions,
                Result.Sessions::more);
    }

    @Override
    public Result.SessionTrace sessionTrace(long session, Consistency consistency) throws InterruptedException {
        List<Result.Traced> found = new ArrayList<>();
        while (true) {
            long after = found.isEmpty() ? 0 : found.getLast().request().id().sequence();
            Result.SessionTrace page = Errors.await(readTrace(session, after, consistency));
            found.addAll(page.requests());
            if (!page.more()) {
                return new Result.SessionTrace(
                        page.revision(),
                        page.timeMillis(),
                        page.session(),
                        page.ttlMillis(),
                        page.remainingMillis(),
                        found,
                        false);
            }
        }
    }

    private CompletableFuture<Result.SessionTrace> readTrace(long session, long after, Consistency consistency) {
        Query query = new Query.SessionTrace(session, after, Query.PAGE_MAX);
        return requests.read(query, consistency, Result.SessionTrace.class);
    }

    @Override
    public List<Result.SettingView> settings() throws InterruptedException {
        return Errors.await(requests.read(new Query.Settings(), Consistency.LINEARIZABLE, Result.Settings.class))
                .settings();
    }

    @Override
    public void changeSettings(Map<String, Long> settings) throws InterruptedException {
        send(new AdminCommand.ChangeSettings(new TreeMap<>(settings)
                .entrySet().stream()
                        .map(setting -> new AdminCommand.Setting(setting.getKey(), setting.getValue()))
                        .toList()));
    }

    @Override
    public void raiseLevel(int level) throws InterruptedException {
        send(new AdminCommand.RaiseLevel(level));
    }

    @Override
    public void endRecoveryAcceptingOverlappingLocks() throws InterruptedException {
        send(new AdminCommand.EndRecovery());
    }

    @Override
    public void raiseTokensAbove(long token) throws InterruptedException {
        long limit = Revision.startOf(Revision.RAISED_EPOCH_MAX);
        if (token < 0 || token >= limit) {
            throw new IllegalArgumentException("tokens can't be raised above " + token + ": give a token from 0 to "
                    + (limit - 1) + ", or reset the tokens that other systems have stored");
        }
        Result.Settings now =
                Errors.await(requests.read(new Query.Settings(), Consistency.LINEARIZABLE, Result.Settings.class));
        if (now.revision().value() < token) {
            send(new AdminCommand.RaiseEpoch(Revision.epochOf(token) + 1));
        }
    }

    @Override
    public Map<String, Long> backup(OutputStream out) throws IOException, InterruptedException {
        return saving.backup(out);
    }

    @Override
    public Saved backupNewest(OutputStream out) throws IOException, InterruptedException {
        return saving.backupNewest(out);
    }

    @Override
    public Restored restore(Path file) throws IOException, InterruptedException {
        return restore(file, line -> {});
    }

    @Override
    public Restored restore(Path file, LongConsumer progress) throws IOException, InterruptedException {
        return new Restore(whatnot, requests, wallClock).from(file, progress);
    }

    // ---- members

    @Override
    public List<Member> members() throws InterruptedException {
        return members.get();
    }

    @Override
    public void addMember(String raft) throws InterruptedException {
        change(MemberAction.ADD, raft, "");
    }

    @Override
    public void addLearner(String raft) throws InterruptedException {
        change(MemberAction.ADD_LEARNER, raft, "");
    }

    @Override
    public void promote(String member) throws InterruptedException {
        change(MemberAction.PROMOTE, member, "");
    }

    @Override
    public void removeMember(String member) throws InterruptedException {
        change(MemberAction.REMOVE, member, "");
    }

    @Override
    public void replaceMember(String member, String by) throws InterruptedException {
        change(MemberAction.REPLACE, member, by);
    }

    @Override
    public void transferLeadership(String to) throws InterruptedException {
        change(MemberAction.TRANSFER, to, "");
    }

    private void change(MemberAction action, String member, String other) throws InterruptedException {
        send(new AdminCommand.ChangeMembers(action, member, other));
    }

    private void send(AdminCommand command) throws InterruptedException {
        Errors.await(requests.command(Owners.ofThread(), command, Result.Done.class));
    }
}
