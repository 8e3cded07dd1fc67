package io.whatnot.core.state.commands;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.Setting;
import io.whatnot.core.state.Settings;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.rules.KeyNamespaces;
import io.whatnot.core.state.rules.Leases;
import io.whatnot.core.state.rules.Namespaces;
import io.whatnot.core.state.rules.Registrations;
import io.whatnot.core.state.rules.SessionRules;
import io.whatnot.core.state.rules.WaitCycles;
import io.whatnot.core.state.session.Session;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Executes the commands of administrators; {@code AccessRules} has already checked their rights. These commands can
 * also end a lease or session that did not expire because its deadline threw an exception.
 */
final class AdminCommands {
    private AdminCommands() {}

    /** Drops a namespace even if it has locks. Unlike an expiry, this is refused if it causes too many events. */
    static Result dropByForce(Step step, Request request, String namespace) {
        State state = step.state;
        if (state.isRecovering()) {
            return state.recoveringRefusal();
        }
        if (!state.elements.hasNamespace(namespace)) {
            return Namespaces.noSuch(namespace);
        }
        Refused crowded = Endings.refuseToDropCrowded(state, namespace, ErrorCode.RESOURCE_EXHAUSTED);
        if (crowded != null) {
            return crowded;
        }
        long held = 0;
        long heldBytes = 0;
        for (Lease lease : Endings.leasesIn(state, namespace)) {
            for (Target target : lease.targets()) {
                held++;
                heldBytes += Step.eventBytes(target.path(), lease.label().length());
            }
        }
        Refused refused = Registrations.refuseManyEvents(state, namespace, AbsolutePath.ROOT, held, heldBytes);
        return refused != null ? refused : Endings.dropNamespace(step, request, namespace, Cause.ADMIN);
    }

    static Result switchDeadlockBreak(Step step, AdminCommand.SwitchDeadlockBreak change) {
        State state = step.state;
        if (!state.elements.hasNamespace(change.namespace())) {
            return Namespaces.noSuch(change.namespace());
        }
        if (state.locks.cutsDeadlocksIn(change.namespace()) != change.on()) {
            step.revision();
            state.locks.cutDeadlocksIn(change.namespace(), change.on());
            WaitCycles.cutDeadlocks(step);
        }
        return new Result.Done(new Revision(state.revision));
    }

    static Result execute(Step step, Request request, AdminCommand command) {
        return switch (command) {
            case AdminCommand.Revoke revoke -> revoke(step, revoke);
            case AdminCommand.EndSession end -> endSession(step, end);
            case AdminCommand.DropNamespace drop -> AdminCommands.dropByForce(step, request, drop.namespace());
            case AdminCommand.ChangeSettings change -> changeSettings(step, change);
            case AdminCommand.SwitchDeadlockBreak change -> AdminCommands.switchDeadlockBreak(step, change);
            case AdminCommand.RaiseLevel raise -> raiseLevel(step, raise);
            case AdminCommand.EndRecovery _ -> {
                SessionRules.endRecoveryEarly(step.state);
                yield new Result.Done(new Revision(step.state.revision));
            }
            case AdminCommand.RaiseEpoch raise -> raiseEpoch(step.state, raise.epoch());
            case AdminCommand.ChangeMembers change ->
                new Refused(
                        ErrorCode.INVALID_ARGUMENT,
                        change + " can't be a log entry; send it to the leader as a request");
        };
    }

    private static Result revoke(Step step, AdminCommand.Revoke revoke) {
        State state = step.state;
        Lease lease = state.locks.lease(revoke.lease());
        WaitingRequest waiting = state.locks.waiting(revoke.lease());
        if (lease != null && revoke.onlyWaiting()) {
            return new Refused(
                    ErrorCode.CONDITION_FAILED,
                    "request " + lease.id() + " no longer waits, so it was left alone; end its lock if you mean that");
        } else if (lease != null) {
            Leases.endLeases(step, List.of(lease), Cause.ADMIN);
        } else if (waiting != null) {
            Refused revoked = new Refused(
                    ErrorCode.LEASE_LOST,
                    "request " + waiting.id() + " for " + waiting.targets() + " was cancelled by an administrator",
                    new Detail.Ended(Cause.ADMIN));
            Leases.grantAfter(step, Leases.fail(step, waiting, revoked));
        } else {
            return new Refused(
                    ErrorCode.LEASE_LOST, "no lease " + revoke.lease() + " is held, and no such request waits");
        }
        return new Result.Done(new Revision(state.revision));
    }

    private static Result endSession(Step step, AdminCommand.EndSession end) {
        Session session = step.state.sessions.get(end.session());
        if (session == null) {
            return SessionRules.noSuchSession(end.session());
        }
        Endings.endSession(step, session, Cause.ADMIN);
        return new Result.Done(new Revision(step.revision()));
    }

    /** Support by all nodes was checked before the command was logged. A node without it stops before this call. */
    private static Result raiseLevel(Step step, AdminCommand.RaiseLevel raise) {
        State state = step.state;
        if (raise.level() < state.level()) {
            return new Refused(
                    ErrorCode.INVALID_ARGUMENT,
                    "the cluster is at feature level " + state.level() + ", and can't go back to level "
                            + raise.level());
        }
        if (raise.level() != state.foundedLevel) {
            step.revision();
            state.setLevel(raise.level());
            WaitCycles.cutDeadlocks(step);
        }
        return new Result.Done(new Revision(state.revision));
    }

    private static Result raiseEpoch(State state, long epoch) {
        if (epoch > state.epoch) {
            if (state.isRecovering()) {
                return state.recoveringRefusal();
            }
            state.epoch = epoch;
            state.revision = Math.max(state.revision, Revision.startOf(epoch));
            KeyNamespaces.emptyHistories(state);
        }
        return new Result.Done(new Revision(state.revision));
    }

    private static Result changeSettings(Step step, AdminCommand.ChangeSettings change) {
        int level = step.state.level();
        Map<Setting, Long> values = new EnumMap<>(Setting.class);
        for (AdminCommand.Setting wanted : change.settings()) {
            Setting setting = Setting.of(wanted.name(), level);
            if (setting == null) {
                return new Refused(
                        ErrorCode.INVALID_ARGUMENT,
                        "there is no setting \"" + wanted.name() + "\"; the settings are "
                                + Setting.at(level).stream().map(Setting::text).collect(Collectors.joining(", ")));
            }
            if (wanted.value() < setting.min() || wanted.value() > setting.max()) {
                return new Refused(
                        ErrorCode.INVALID_ARGUMENT,
                        "setting " + setting.text() + " can't be " + wanted.value() + ": it must be from "
                                + setting.min() + " to " + setting.max());
            }
            values.put(setting, wanted.value());
        }
        Settings changed = step.state.settings.with(values);
        if (!changed.equals(step.state.settings)) {
            step.revision();
            step.state.settings = changed;
        }
        return new Result.Done(new Revision(step.state.revision));
    }
}
