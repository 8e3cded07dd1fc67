package io.whatnot.core.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.whatnot.core.protocol.v1.V1;
import java.util.ArrayList;
import java.util.List;

/**
 * Refuses requests in which the client has probably left out a field by mistake.
 *
 * <p>A node checks these rules when a request comes from a client, and never when it applies the log: nodes of older
 * versions accepted such requests, and all replicas must do the same with an entry. No rule may refuse what the SDK of
 * a release sends.
 */
final class NewRequestRules {
    private NewRequestRules() {}

    /** Checks a request, given both parsed and as it was sent. */
    static void check(V1.Request request, ByteString sent) throws InvalidProtocolBufferException {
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
            refuseConditionsOfZeros(sent);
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

    /**
     * The SDK of the first release sends a condition of no bytes with every unconditional change, so that is allowed. A
     * client that writes out {@code if_version: 0} expects a check. Only the bytes as sent show the difference.
     */
    private static void refuseConditionsOfZeros(ByteString sent) throws InvalidProtocolBufferException {
        List<ByteString> request = List.of(sent);
        List<ByteString> operations = fields(
                fields(request, V1.Request.TRANSACT_FIELD_NUMBER),
                V1.Transact.THEN_FIELD_NUMBER,
                V1.Transact.OTHERWISE_FIELD_NUMBER);
        List<ByteString> puts = fields(request, V1.Request.PUT_FIELD_NUMBER);
        puts.addAll(fields(operations, V1.Operation.PUT_FIELD_NUMBER));
        List<ByteString> deletes = fields(request, V1.Request.DELETE_FIELD_NUMBER);
        deletes.addAll(fields(operations, V1.Operation.DELETE_FIELD_NUMBER));
        List<ByteString> conditions = fields(puts, V1.Put.CONDITION_FIELD_NUMBER);
        conditions.addAll(fields(deletes, V1.Delete.CONDITION_FIELD_NUMBER));
        for (ByteString condition : conditions) {
            if (!condition.isEmpty() && isEmpty(V1.Condition.parseFrom(condition))) {
                throw new IllegalArgumentException(
                        "the condition is empty: if_version 0 checks nothing; leave the condition"
                                + " out to always write, or set if_absent to write only if the element does not exist");
            }
        }
    }

    /** The bytes of the nested messages with these field numbers. */
    private static List<ByteString> fields(List<ByteString> messages, int... numbers)
            throws InvalidProtocolBufferException {
        List<ByteString> found = new ArrayList<>();
        for (ByteString message : messages) {
            UnknownFieldSet all = UnknownFieldSet.parseFrom(message);
            for (int number : numbers) {
                found.addAll(all.getField(number).getLengthDelimitedList());
            }
        }
        return found;
    }
}
