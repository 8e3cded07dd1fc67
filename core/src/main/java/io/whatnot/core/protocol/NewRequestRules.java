package io.whatnot.core.protocol;

import io.whatnot.core.protocol.v1.V1;
import java.util.List;

/**
 * Refuses requests in which the client has probably left out a field by mistake.
 *
 * <p>A node checks these rules when a request comes from a client, and never when it applies the log: nodes of older
 * versions accepted such requests, and all replicas must do the same with an entry. No rule may refuse what the SDK of
 * the latest release sends.
 */
final class NewRequestRules {
    private NewRequestRules() {}

    static void check(V1.Request request) {
        boolean hasEmptyCondition = false;
        switch (request.getCommandCase()) {
            case OPEN_SESSION -> secret(request.getOpenSession().getSecret());
            case RECLAIM_SESSION -> secret(request.getReclaimSession().getSecret());
            case PUT -> hasEmptyCondition = hasEmptyCondition(request.getPut());
            case DELETE -> hasEmptyCondition = hasEmptyCondition(request.getDelete());
            case TRANSACT ->
                hasEmptyCondition = hasEmptyCondition(request.getTransact().getThenList())
                        || hasEmptyCondition(request.getTransact().getOtherwiseList());
            default -> {} // nothing to check
        }
        if (hasEmptyCondition) {
            throw new IllegalArgumentException(
                    "the condition is empty: if_version 0 checks nothing; leave the condition"
                            + " out to always write, or set if_absent to write only if the element does not exist");
        }
    }

    private static void secret(V1.Secret secret) {
        if (secret.getHigh() == 0 && secret.getLow() == 0) {
            throw new IllegalArgumentException(
                    "the session's secret is missing or 0; send 128 random bits, since clients"
                            + " with the same secret share one session");
        }
    }

    private static boolean hasEmptyCondition(List<V1.Operation> operations) {
        return operations.stream()
                .anyMatch(each -> hasEmptyCondition(each.getPut()) || hasEmptyCondition(each.getDelete()));
    }

    private static boolean hasEmptyCondition(V1.Put put) {
        return put.hasCondition() && isEmpty(put.getCondition());
    }

    private static boolean hasEmptyCondition(V1.Delete delete) {
        return delete.hasCondition() && isEmpty(delete.getCondition());
    }

    private static boolean isEmpty(V1.Condition condition) {
        return condition.equals(V1.Condition.getDefaultInstance());
    }
}
