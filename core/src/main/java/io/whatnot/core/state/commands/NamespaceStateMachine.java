package io.whatnot.core.state.commands;

import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.Deadline;
import io.whatnot.core.state.Settings;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.UnsupportedLevelException;
import io.whatnot.core.state.lock.Backlog;
import io.whatnot.core.state.lock.Grants;
import io.whatnot.core.state.lock.Locks;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.lock.Pools;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.rules.AccessRules;
import io.whatnot.core.state.rules.Deferrals;
import io.whatnot.core.state.rules.KeyLeases;
import io.whatnot.core.state.rules.KeyNamespaces;
import io.whatnot.core.state.rules.Leases;
import io.whatnot.core.state.rules.PoolRules;
import io.whatnot.core.state.rules.Pruning;
import io.whatnot.core.state.rules.RecoveryRules;
import io.whatnot.core.state.rules.Registrations;
import io.whatnot.core.state.rules.SessionRules;
import io.whatnot.core.state.rules.WaitCycles;
import io.whatnot.core.state.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The deterministic state machine of the service. The same entries give the same state, answers and events on every
 * node and in every run.
 *
 * <p>A single thread applies entries. The state published after each entry is immutable, so any thread may read it at
 * any time without a lock.
 *
 * <p>If a command throws, which is a bug, every node rolls it back and answers INTERNAL with an id. The other commands
 * of the entry still run. An {@link Error} other than an assertion failure is local to this machine. It propagates to
 * the caller, which must stop the node.
 */
public final class NamespaceStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceStateMachine.class);

    private final int levelMax;
    private volatile State state;

    /** Creates an empty state machine with the default limits. */
    public NamespaceStateMachine() {
        this(Settings.DEFAULT);
    }

    /** Creates an empty state machine with the given limits, which must be the same on all nodes. */
    public NamespaceStateMachine(Settings founding) {
        this(founding, FeatureLevel.NEWEST);
    }

    /** Creates an empty state machine that applies no entry above the feature level {@code levelMax}. */
    public NamespaceStateMachine(Settings founding, int levelMax) {
        this.levelMax = levelMax;
        state = State.empty(founding).publish();
    }

    /** The state after the last entry. */
    public State state() {
        return state;
    }

    /** Replaces the state with one read from an image. */
    public void restore(State restored) {
        state = restored;
    }

    /** Applies the next entry of the log.
     *
     * @throws UnsupportedLevelException if the entry needs newer software; no part of it is applied
     */
    public Applied apply(Entry entry) {
        requireKnown(entry);
        try {
            return apply(entry, false);
        } catch (UnsupportedLevelException e) {
            throw e;
        } catch (RuntimeException | AssertionError bug) {
            // Nothing was published. Retry with a checkpoint before each step, which is too costly to do always.
            return apply(entry, true);
        }
    }

    /** A node must not even refuse a command that is too new for it: newer nodes might answer differently. */
    private void requireKnown(Entry entry) {
        for (Request request : entry.requests()) {
            requireKnown(
                    "a command in the log needs",
                    Math.max(request.ownLevel(), FeatureLevel.neededInTheLog(request.command())));
        }
    }

    private void requireKnown(String what, int level) {
        if (level > levelMax) {
            throw UnsupportedLevelException.of(what, level, levelMax);
        }
    }

    private Applied apply(Entry entry, boolean careful) {
        Application application = new Application(state.edit(), careful);
        application.draft.entries++;
        application.draft.locks.beginEntry();
        application.draft.timeMillis = Math.max(application.draft.timeMillis, entry.timeMillis());
        application.found(entry.foundingLevel());
        application.workOnBacklog();
        application.fireDue();
        List<Result> results = new ArrayList<>(entry.requests().size());
        List<Applied.Sender> senders = new ArrayList<>();
        for (Request request : entry.requests()) {
            Session before = application.draft.access.isOn() ? application.draft.sessions.get(request.session()) : null;
            Result result = application.answer(request, results.size());
            results.add(result);
            if (application.draft.access.isOn()) {
                Actor actor = sender(request, result, before, application.draft);
                senders.add(new Applied.Sender(actor, application.draft.revision));
            }
        }
        KeyNamespaces.boundHistories(application.draft);
        State next = application.draft.publish();
        state = next;
        Step.Output output = application.output;
        return new Applied(
                next.timeMillis,
                next.revision,
                results,
                output.events,
                output.pushes,
                output.dropped,
                output.accessChanges,
                senders,
                output.waitMillis,
                output.holdMillis,
                output.queueEvents,
                output.keyRevisions);
    }

    /** The sender of a request, from its current session, or from {@code before} if the request ended the session. */
    private static Actor sender(Request request, Result result, @Nullable Session before, State after) {
        long id = result instanceof Result.Opened opened ? opened.session() : request.session();
        Session now = after.sessions.get(id);
        if (now != null) {
            return now.actor();
        }
        if (before != null) {
            return before.actor();
        }
        if (request.command() instanceof KeyCommand key) {
            return new Actor("", 0, key.user(), "");
        }
        return request.command() instanceof SessionCommand.Open open
                ? new Actor(open.name(), 0, open.user(), "")
                : Actor.CLUSTER;
    }

    /** Applies one entry. */
    private final class Application {
        final Step.Output output = new Step.Output();
        private final boolean careful;
        State draft;

        Application(State draft, boolean careful) {
            this.draft = draft;
            this.careful = careful;
        }

        /** Sets the initial feature level, which the first leader found that all nodes support. */
        void found(int level) {
            if (level != 0 && !draft.isFounded()) {
                requireKnown("the cluster is founded at", level);
                draft.setLevel(level);
            }
        }

        /** Goes on with the work that earlier entries have left. It leaves a part of this entry to the deadlines. */
        void workOnBacklog() {
            while (!draft.locks.backlog().isEmpty() && output.work < Step.ENTRY_WORK_MAX / 2) {
                output.work++;
                Backlog.Task task = draft.locks.backlog().first();
                if (!succeeds(task, step -> work(step, task, Math.max(1, Step.ENTRY_WORK_MAX / 2 - output.work)))) {
                    draft.locks.backlog().removeFirst();
                }
            }
            Session.Ephemeral orphan = draft.sessions.firstOrphan();
            if (orphan != null && !succeeds(orphan, step -> Endings.deleteOrphans(step, Step.ENTRY_WORK_MAX / 4))) {
                draft.sessions.forgetFirstOrphans();
            }
        }

        /** Fires the deadlines that have passed, each in its own revision, as far as they fit into this entry. */
        void fireDue() {
            for (OrderedMap.Entry<Deadline, Boolean> first = draft.deadlines.first();
                    first != null && first.key().atMillis() <= draft.timeMillis;
                    first = draft.deadlines.first()) {
                if (output.work >= Step.ENTRY_WORK_MAX && draft.locks.isBounded()) {
                    return;
                }
                output.work++;
                Deadline deadline = first.key();
                if (!succeeds(deadline, step -> fire(step, deadline))) {
                    draft.breakDeadline(deadline);
                    if (deadline.kind() == Deadline.Kind.RECOVERY) {
                        RecoveryRules.giveUp(draft);
                    }
                }
            }
        }

        /** Runs a step that no request has asked for. Returns false if it has thrown, and was rolled back. */
        private boolean succeeds(Object what, Consumer<Step> action) {
            State before = checkpoint();
            Step.Output.Mark mark = output.mark();
            try {
                action.accept(new Step(draft, output));
                return true;
            } catch (RuntimeException | AssertionError bug) {
                if (!careful) {
                    throw bug;
                }
                revertTo(before, mark);
                LOG.error("bug {}-{}: a timer failed and was removed", draft.entries, what, bug);
                return false;
            }
        }

        Result answer(Request request, int place) {
            return careful
                    ? answerCarefully(request, place)
                    : NamespaceStateMachine.this.answer(new Step(draft, output), request);
        }

        private Result answerCarefully(Request request, int place) {
            State before = checkpoint();
            Step.Output.Mark mark = output.mark();
            try {
                return NamespaceStateMachine.this.answer(new Step(draft, output), request);
            } catch (UnsupportedLevelException e) {
                throw e;
            } catch (RuntimeException | AssertionError bug) {
                revertTo(before, mark);
                String id = draft.entries + "-" + place;
                LOG.error("bug {}: rolled back and answered INTERNAL: {}", id, request, bug);
                Refused internal = new Refused(
                        ErrorCode.INTERNAL,
                        "bug " + id + ": the request was rolled back on all nodes; search their logs for this id");
                keep(before, request, internal);
                return internal;
            }
        }

        private void keep(State before, Request request, Refused internal) {
            try {
                if (request.sequence() != 0 && draft.sessions.get(request.session()) != null) {
                    draft.sessions.keep(request, internal);
                }
            } catch (RuntimeException | AssertionError bug) {
                LOG.error("the answer INTERNAL could not be stored", bug);
                draft = before.edit();
            }
        }

        private State checkpoint() {
            if (!careful) {
                return draft;
            }
            State before = draft.publish();
            draft = before.edit();
            return before;
        }

        private void revertTo(State before, Step.Output.Mark mark) {
            draft = before.edit();
            output.revertTo(mark);
        }
    }

    private static void work(Step step, Backlog.Task task, int room) {
        Locks locks = step.state.locks;
        if (task.kind() == Backlog.Kind.RECALL) {
            if (Recalls.recallWhatFits(step, task.namespace(), List.of(task.target()), Owner.NOBODY, room)) {
                locks.backlog().removeFirst();
            }
            return;
        }
        long checked = step.state.isRecovering() // its end checks all requests
                ? 0
                : Leases.grantWhatFits(
                        step, Grants.of(locks, task, locks.backlog().progress()), room);
        if (checked == 0) {
            locks.backlog().removeFirst();
        } else {
            locks.backlog().advance(checked);
        }
    }

    private static void fire(Step step, Deadline deadline) {
        step.state.removeDeadline(deadline);
        if (deadline.takesRevision()) {
            step.revision();
        }
        LeaseId id = new LeaseId(deadline.session(), deadline.sequence());
        switch (deadline.kind()) {
            case SESSION -> Endings.expireSession(step, deadline.session());
            case LEASE -> Leases.expire(step, id);
            case WAIT -> Leases.timeOut(step, id);
            case ELEMENT ->
                Registrations.end(step, deadline.namespace(), Objects.requireNonNull(deadline.path()), Cause.EXPIRED);
            case RECOVERY -> RecoveryCommands.end(step);
            case KEY_LEASE -> KeyLeases.end(step, deadline.namespace(), deadline.sequence());
            case POOL ->
                PoolRules.expire(step, new Pools.Place(deadline.namespace(), Objects.requireNonNull(deadline.path())));
            case SWEEP -> Pruning.sweep(step, deadline.namespace(), Objects.requireNonNull(deadline.path()));
        }
    }

    /** Returns the earlier answer to a repeated request; otherwise executes the request. */
    private Result answer(Step step, Request request) {
        State state = step.state;
        Command command = request.command();
        if (!command.needsSession()) {
            return Deferrals.orDeferral(step, request, execute(step, request));
        }
        if (state.sessions.get(request.session()) == null) {
            return state.mayBeReclaimed(request.session())
                    ? state.recoveringRefusal()
                    : SessionRules.noSession(request.session());
        }
        state.sessions.acknowledge(request);
        if (request.sequence() == 0) {
            return execute(step, request);
        }
        if (!state.sessions.isNew(request)) {
            Result before = Leases.answerTo(state, new LeaseId(request.session(), request.sequence()));
            before = before != null ? before : state.sessions.answerTo(request);
            if (before != null) {
                return before;
            }
        }
        if (request.after() != 0 && !state.sessions.isAnswered(request.session(), request.after())) {
            return new Refused(
                    ErrorCode.UNAVAILABLE,
                    "request " + request.sequence() + " must take effect after request " + request.after()
                            + ", which has not arrived; send both again, in this order");
        }
        Refused full =
                state.sessions.refuseIfFull(request, state.settings.answersMax(), state.settings.answerBytesMax());
        if (full != null && !isFreeing(state, request)) {
            return full;
        }
        if (!RecoveryRules.mayGoOn(state, request)) {
            return state.recoveringRefusal();
        }
        Result result = Deferrals.orDeferral(step, request, execute(step, request));
        if (!Leases.isKeptAsLease(result) && !isForNow(result) && state.sessions.get(request.session()) != null) {
            state.sessions.keep(request, result);
        }
        return result;
    }

    /** Whether the refusal is temporary, so that the request is repeated with the same sequence. */
    private static boolean isForNow(Result result) {
        return (result instanceof Refused refused && refused.code() == ErrorCode.RECOVERING)
                || Deferrals.isDeferral(result);
    }

    /**
     * Whether the request frees resources. Such requests run even if the session is at its limit of stored answers,
     * because their number is bounded.
     */
    private static boolean isFreeing(State state, Request request) {
        if (request.command() instanceof LeaseCommand.Release release) {
            return state.locks.lease(new LeaseId(request.session(), release.lease())) != null;
        }
        if (request.command() instanceof LeaseCommand.Cancel cancel) {
            return Leases.answerTo(state, new LeaseId(request.session(), cancel.request())) != null;
        }
        return request.command() instanceof SessionCommand.Close;
    }

    private Result execute(Step step, Request request) {
        Command command = request.command();
        if (FeatureLevel.neededInTheLog(command) > step.state.level()) {
            return Objects.requireNonNull(step.state.refuseAbove(command));
        }
        if (command.needsSession()) {
            Refused denied = AccessRules.refuse(step.state, request.session(), command);
            if (denied != null) {
                return denied;
            }
        }
        if (command instanceof AdminCommand.RaiseLevel raise) {
            requireKnown("the cluster is raised to", raise.level());
        }
        return switch (command) {
            case KeyCommand key -> KeyCommands.execute(step, request, key);
            case LeaseCommand lease -> LeaseCommands.execute(step, request, lease);
            case ElementCommand element -> ElementCommands.execute(step, request, element);
            case Transaction transaction -> TransactionCommands.execute(step, request, transaction);
            case SessionCommand.Reclaim reclaim -> RecoveryCommands.reclaim(step, reclaim);
            case SessionCommand session -> SessionCommands.execute(step, request, session);
            case NamespaceCommand namespace -> NamespaceCommands.execute(step, request, namespace);
            case PoolCommand pool -> PoolCommands.execute(step, request, pool);
            case PruneCommand prune -> PruneCommands.execute(step, request, prune);
            case AdminCommand admin -> AdminCommands.execute(step, request, admin);
            case AccessCommand access -> AccessCommands.execute(step, access);
            case ClusterCommand.BeginAccess begin -> AccessCommands.begin(step, begin);
            case ClusterCommand.ResolveWaits found -> WaitCycles.resolve(step, found);
            case ClusterCommand cluster -> RecoveryCommands.execute(step, cluster);
        };
    }
}
