package io.whatnot.core.state.commands;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.KeyResult.Problem;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.keys.KeyLease;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.rules.KeyLeases;
import io.whatnot.core.state.rules.KeyNamespaces;
import io.whatnot.core.state.rules.KeyRights;

/** Executes the commands of key namespaces. They have no session, so their rights are checked here. */
final class KeyCommands {
    private static final KeyResult DONE = new KeyResult.Done();
    private static final Actor CLIENT = new Actor("an etcd client", 0);

    private KeyCommands() {}

    static Result execute(Step step, Request request, KeyCommand command) {
        State state = step.state;
        if (command instanceof KeyCommand.Create) { // also in a recovery, before a client puts elements there
            Refused refused = KeyNamespaces.create(step, command.namespace());
            return refused != null ? refused : new Result.Keyed(state.revision, DONE);
        }
        if (state.isRecovering()) {
            return command instanceof KeyCommand.KeepAlive keepAlive
                    ? new Result.Keyed(state.revision, new KeyResult.Alive(keepAlive.lease(), 0))
                    : state.recoveringRefusal();
        }
        KeySpace space = state.keys.space(command.namespace());
        if (space == null) {
            return KeyNamespaces.missing(state, command.namespace());
        }
        Refused denied = KeyRights.refuse(state, space, command);
        if (denied != null) {
            return denied;
        }
        step.changesKeysFor(
                Cause.REQUEST, command.user().isEmpty() ? CLIENT : new Actor(CLIENT.name(), 0, command.user(), ""));
        if (command instanceof KeyCommand.Write write) {
            return KeyOperations.write(step, request, space, write);
        }
        KeyResult result = execute(step, space, command);
        return new Result.Keyed(state.revision, result);
    }

    private static KeyResult execute(Step step, KeySpace space, KeyCommand command) {
        return switch (command) {
            case KeyCommand.Grant grant -> grant(step, space, grant);
            case KeyCommand.KeepAlive keepAlive -> {
                KeyLease lease = space.lease(keepAlive.lease());
                yield lease == null
                        ? new KeyResult.Alive(keepAlive.lease(), 0)
                        : startTtl(step, space, lease.id(), lease.ttlSeconds());
            }
            case KeyCommand.Revoke revoke -> {
                if (space.lease(revoke.lease()) == null) {
                    yield Problem.NO_SUCH_LEASE;
                }
                KeyLeases.end(step, space.name(), revoke.lease());
                yield DONE;
            }
            case KeyCommand.Compact compact -> compact(step.state, space, compact.revision());
            case KeyCommand.Create _, KeyCommand.Write _ -> throw new AssertionError(command);
        };
    }

    private static KeyResult grant(Step step, KeySpace space, KeyCommand.Grant grant) {
        State state = step.state;
        if (state.isFull()) {
            return Problem.NO_SPACE;
        }
        if (space.lease(grant.lease()) != null) {
            return Problem.LEASE_EXISTS;
        }
        state.noteTtl(KeyLease.recoveryMillis(grant.ttlSeconds()));
        return startTtl(
                step, space, grant.lease() != 0 ? grant.lease() : KeyLeases.newId(state, space), grant.ttlSeconds());
    }

    private static KeyResult startTtl(Step step, KeySpace space, long lease, long ttlSeconds) {
        KeyLeases.put(step.state, space.name(), lease, ttlSeconds, step.now() + ttlSeconds * 1_000);
        return new KeyResult.Alive(lease, ttlSeconds);
    }

    /** Only an earlier Compact makes this one fail. A client can't know what the bounds of the history have dropped. */
    private static KeyResult compact(State state, KeySpace space, long revision) {
        if (revision <= space.history().compactedRevision()) {
            return Problem.COMPACTED;
        }
        if (revision > state.revision) {
            return Problem.FUTURE_REVISION;
        }
        state.editKeys(space.name()).history().compact(revision);
        return DONE;
    }
}
