package io.whatnot.core.protocol;

import io.whatnot.core.protocol.v1.V1;

/**
 * Refuses requests in which the client has probably left out a field by mistake.
 *
 * <p>A node checks these rules when a request comes from a client, and never when it applies the log: nodes of older
 * versions accepted such requests, and all replicas must do the same with an entry.
 */
final class NewRequestRules {
    private NewRequestRules() {}

    static void check(V1.Request request) {
        switch (request.getCommandCase()) {
            case OPEN_SESSION -> secret(request.getOpenSession().getSecret());
            case RECLAIM_SESSION -> secret(request.getReclaimSession().getSecret());
            case PUT -> put(request.getPut());
            case DELETE -> delete(request.getDelete());
            case TRANSACT -> {
                request.getTransact().getThenList().forEach(NewRequestRules::operation);
                request.getTransact().getOtherwiseList().forEach(NewRequestRules::operation);
            }
            default -> {} // nothing to check
        }
    }

    private static void secret(V1.Secret secret) {
        if (secret.getHigh() == 0 && secret.getLow() == 0) {
            throw new IllegalArgumentException(
                    "the session's secret is missing or 0; send 128 random bits, since clients"
                            + " with the same secret share one session");
        }
    }

    private static void operation(V1.Operation operation) {
        if (operation.hasPut()) {
            put(operation.getPut());
        } else if (operation.hasDelete()) {
            delete(operation.getDelete());
        }
    }

    private static void put(V1.Put put) {
        condition(put.hasCondition(), put.getCondition());
    }

    private static void delete(V1.Delete delete) {
        condition(delete.hasCondition(), delete.getCondition());
    }

    private static void condition(boolean present, V1.Condition condition) {
        if (present && condition.equals(V1.Condition.getDefaultInstance())) {
            throw new IllegalArgumentException(
                    "the condition is empty: if_version 0 checks nothing; leave the condition"
                            + " out to always write, or set if_absent to write only if the element does not exist");
        }
    }
}
