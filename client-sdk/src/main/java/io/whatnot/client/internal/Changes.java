package io.whatnot.client.internal;

import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Durations;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Counts;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.ElementCommand.Parents;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Value;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Makes the command for a change of an element, alone or in a transaction. It obeys each option of {@link Put}, or refuses it. */
final class Changes {
    private Changes() {}

    /** @param lease the number of the lease that the options name */
    static ElementCommand command(Op.Kind kind, String namespace, AbsolutePath path, Value value, Put how, long lease) {
        Condition condition = how.condition();
        long ttlMillis = Durations.millis(how.ttl());
        boolean endsByItself = ttlMillis != 0 || how.isEphemeral();
        Parents parents = parentsOf(how);
        return switch (kind) {
            case PUT ->
                new ElementCommand.Put(
                        namespace, path, value, ttlMillis, how.isEphemeral(), condition, lease, parents, false);
            case REGISTER -> {
                if (endsByItself || !condition.equals(Condition.NONE) || parents != Parents.PERMANENT) {
                    throw new IllegalArgumentException(
                            "register(" + path + ") has a condition, a ttl, ephemeral() or an option for parents,"
                                    + " but takes only a lease and an owner; use put(path, Value.NONE, options)");
                }
                yield new ElementCommand.Register(namespace, path, lease);
            }
            case REGISTER_UNIQUE -> {
                if (!condition.equals(Condition.NONE) && !condition.ifAbsent()) {
                    throw new IllegalArgumentException(
                            "registerUnique(" + path + ") asks for an element that exists,"
                                    + " but the child is always new; to check the parent, use ifParentExists() or a transaction");
                }
                yield new ElementCommand.RegisterUnique(
                        namespace, path, value, ttlMillis, how.isEphemeral(), lease, parents);
            }
            case DELETE, DELETE_RECURSIVE -> {
                if (endsByItself) {
                    throw new IllegalArgumentException("delete(" + path + ") has a ttl or ephemeral(), but deletes at"
                            + " once; remove the option, or put the element with it");
                }
                if (parents == Parents.TEMPORARY) {
                    throw new IllegalArgumentException(
                            "delete(" + path + ") has temporaryParents(), but creates none; remove the option");
                }
                // A delete fails with NO_SUCH_ELEMENT anyway, so the command has no ifPresent.
                Condition rest = new Condition(condition.ifAbsent(), condition.ifVersion(), condition.ifModRevision());
                yield new ElementCommand.Delete(namespace, path, kind == Op.Kind.DELETE_RECURSIVE, rest, lease);
            }
            case GET -> throw new AssertionError("a get is no change");
        };
    }

    /** The command that adds to a counter. */
    static ElementCommand addition(String namespace, AbsolutePath path, long delta, Put how, long lease) {
        return new ElementCommand.Put(
                namespace,
                path,
                Counts.valueOf(delta),
                Durations.millis(how.ttl()),
                how.isEphemeral(),
                how.condition(),
                lease,
                parentsOf(how),
                true);
    }

    private static Parents parentsOf(Put how) {
        return how.requiresParent()
                ? Parents.REQUIRED
                : how.hasTemporaryParents() ? Parents.TEMPORARY : Parents.PERMANENT;
    }

    /** The cluster knows version 0 only as "absent". But a loop of compare-and-set expects the same code for every version. */
    static <R> CompletableFuture<R> comparingWithZero(CompletableFuture<R> answer) {
        return answer.exceptionally(failure -> {
            if (failure instanceof WhatnotException e && e.code() == ErrorCode.ELEMENT_EXISTS) {
                throw new WhatnotException(ErrorCode.CONDITION_FAILED, e.outcome(), e.explanation(), e.detail());
            }
            throw new CompletionException(failure);
        });
    }
}
