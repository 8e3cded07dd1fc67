package io.whatnot.client.internal.wire;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.Status;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.GrpcFailures;
import io.whatnot.core.wire.Wire;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends an operator's word to one instance, once. If two instances got it, each could found a cluster. */
public record Founding(Wire wire, String endpoint, long timeoutMillis) {
    public String send() throws InterruptedException {
        requireConnection();
        try {
            V1.FoundReply reply = wire.found(endpoint, timeoutMillis).get();
            return reply.getNode() + ": " + reply.getDone();
        } catch (ExecutionException e) {
            throw explained(e);
        }
    }

    /** Afterwards, a failure to connect can't be told from a lost answer. */
    private void requireConnection() throws InterruptedException {
        try {
            wire.status(endpoint).get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            boolean isStranger = Status.of(e).code() == Code.UNAUTHENTICATED;
            throw isStranger
                    ? explained(e)
                    : refused(
                            ErrorCode.UNAVAILABLE,
                            " can't be reached: "
                                    + Objects.requireNonNull(e.getCause()).getMessage());
        } catch (TimeoutException e) {
            throw refused(ErrorCode.UNAVAILABLE, " can't be reached: no answer in time");
        }
    }

    private WhatnotException explained(Throwable failure) {
        Status status = Status.of(failure);
        String refuses = " refuses: " + status.text();
        return switch (status.code()) {
            case FAILED_PRECONDITION -> refused(ErrorCode.CONDITION_FAILED, refuses);
            case PERMISSION_DENIED -> refused(ErrorCode.PERMISSION_DENIED, refuses);
            case UNAUTHENTICATED -> refused(ErrorCode.UNAUTHENTICATED, refuses);
            case UNIMPLEMENTED ->
                refused(
                        ErrorCode.UNSUPPORTED,
                        " is not the client port of an elastic instance. Other nodes found their cluster by themselves;"
                                + " if they have lost their majority, see docs/servers/operations.md");
            default ->
                new WhatnotException(
                        ErrorCode.UNAVAILABLE,
                        Outcome.UNKNOWN,
                        endpoint + " did not answer: "
                                + GrpcFailures.of(failure).message()
                                + ". Check \"whatnot status\" before you ask another instance");
        };
    }

    private WhatnotException refused(ErrorCode code, String why) {
        return new WhatnotException(code, Outcome.NOT_APPLIED, endpoint + why);
    }
}
