package io.whatnot.core.state.commands;

import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Transaction.Compare;
import io.whatnot.core.model.Transaction.Operation;
import io.whatnot.core.state.Settings;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.rules.AccessRules;
import io.whatnot.core.state.rules.Namespaces;
import io.whatnot.core.state.rules.RecoveryRules;
import io.whatnot.core.state.rules.Trees;
import io.whatnot.core.state.rules.Viewer;
import io.whatnot.core.state.tree.Element;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Executes transactions. The operations run in order, like single commands, on a copy of the state. The copy is kept
 * only if all operations succeed.
 */
final class TransactionCommands {
    private TransactionCommands() {}

    static Result execute(Step step, Request request, Transaction transaction) {
        Refused refused = Namespaces.refuseUse(step.state, transaction.namespace());
        for (Compare compare : transaction.compares()) {
            refused = refused != null
                    ? refused
                    : AccessRules.refuseCompare(step.state, request.session(), transaction.namespace(), compare);
        }
        Viewer viewer = step.state.level() >= FeatureLevel.TWELFTH
                ? Viewer.ofSession(step.state, request.session())
                : Viewer.OF_EVERYTHING;
        if (refused == null) {
            refused = refuseUncertain(step.state, viewer, transaction.compares());
        }
        if (refused != null) {
            return refused;
        }
        boolean succeeded = transaction.compares().stream()
                .allMatch(compare -> holds(step.state, viewer, transaction.namespace(), compare));
        List<Operation> operations = succeeded ? transaction.then() : transaction.otherwise();
        Step.Output.Mark mark = step.mark();
        Step attempt = step.attempt();
        List<Result> results = new ArrayList<>(operations.size());
        refused = carryOut(attempt, request, transaction.namespace(), operations, results);
        if (refused != null) {
            step.revertTo(mark);
            step.repeatRecallsOf(attempt);
            return refused;
        }
        step.keep(attempt);
        return new Result.Transacted(new Revision(step.state.revision), succeeded, results);
    }

    /**
     * During recovery, refuses to compare a lease that is neither reclaimed nor known to have ended. A lease that the
     * viewer may not know of gets the same answer.
     */
    private static @Nullable Refused refuseUncertain(State state, Viewer viewer, List<Compare> compares) {
        boolean uncertain = state.isRecovering()
                && compares.stream()
                        .anyMatch(compare -> compare instanceof Compare.Held held
                                && (RecoveryRules.isUncertain(state, held.lease())
                                        || !viewer.sees(state, held.lease())));
        return uncertain ? state.recoveringRefusal() : null;
    }

    private static boolean holds(State state, Viewer viewer, String namespace, Compare compare) {
        return switch (compare) {
            case Compare.Held held -> state.locks.lease(held.lease()) != null && viewer.sees(state, held.lease());
            case Compare.ValueIs is -> {
                Element element = Trees.get(state, namespace, is.path());
                yield element != null && element.value().equals(is.value());
            }
            case Compare.VersionIs is -> {
                Element element = Trees.get(state, namespace, is.path());
                yield is.version() == (element == null ? 0 : element.version());
            }
            case Compare.ModRevisionIs is -> {
                Element element = Trees.get(state, namespace, is.path());
                yield is.modRevision() == (element == null ? 0 : element.modRevision());
            }
            case Compare.Registered is -> is.registered() == (Trees.get(state, namespace, is.path()) != null);
        };
    }

    /**
     * Executes the operations in order. Returns the first refusal if one fails or a limit is exceeded; otherwise null. It goes on
     * after an operation that only cached leases block, so that one attempt recalls the leases of all operations.
     */
    private static @Nullable Refused carryOut(
            Step step, Request request, String namespace, List<Operation> operations, List<Result> results) {
        long answerBytes = 0;
        Refused first = null;
        for (Operation operation : operations) {
            Result result = carryOut(step, request, namespace, operation);
            results.add(result);
            if (result instanceof Refused refused) {
                first = first != null ? first : refusalOfAll(results.size(), operation, refused);
                if (!LeaseCommand.mayPassAfterRecall(refused)) {
                    return first;
                }
            }
            if (result instanceof Result.Found found) {
                answerBytes += found.element().map(TransactionCommands::bytes).orElse(0L);
            }
            Refused tooMuch = refuseTooMuch(step, answerBytes);
            if (tooMuch != null) {
                return first != null ? first : tooMuch;
            }
        }
        return first;
    }

    private static Refused refusalOfAll(int number, Operation operation, Refused refused) {
        return new Refused(
                refused.code(),
                "operation " + number + " of the transaction, " + operation
                        + ", was refused, so the transaction changed nothing: " + refused.message(),
                refused.detail());
    }

    private static Result carryOut(Step step, Request request, String namespace, Operation operation) {
        return switch (operation) {
            case Operation.Change change -> {
                Refused denied = AccessRules.refuse(step.state, request.session(), change.command());
                yield denied != null ? denied : ElementCommands.execute(step, request, change.command());
            }
            case Operation.Get get -> {
                Refused denied = AccessRules.refuseRead(step.state, request.session(), namespace, get.path());
                if (denied != null) {
                    yield denied;
                }
                Element element = Trees.get(step.state, namespace, get.path());
                yield new Result.Found(
                        new Revision(step.state.revision),
                        Optional.ofNullable(element).map(found -> found.view(get.path())));
            }
        };
    }

    private static @Nullable Refused refuseTooMuch(Step step, long answerBytes) {
        Settings settings = step.state.settings;
        if (step.events() > settings.eventsMax() || step.eventBytes() > settings.eventBytesMax()) {
            return new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "the transaction would exceed the limit for one command: " + settings.eventsMax() + " events or "
                            + settings.eventBytesMax() + " bytes; split it into smaller transactions");
        }
        if (answerBytes > Transaction.BYTES_MAX) {
            return new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "the transaction would return " + answerBytes + " bytes of elements, but the limit is "
                            + Transaction.BYTES_MAX + "; read large values with separate reads");
        }
        return null;
    }

    private static long bytes(ElementView element) {
        return (long) element.path().toString().length()
                + element.value().size()
                + element.value().contentType().length();
    }
}
