package io.whatnot.core.grpc;

/** gRPC's status codes, in the order of their numbers. */
public enum Code {
    OK,
    CANCELLED,
    UNKNOWN,
    INVALID_ARGUMENT,
    DEADLINE_EXCEEDED,
    NOT_FOUND,
    ALREADY_EXISTS,
    PERMISSION_DENIED,
    RESOURCE_EXHAUSTED,
    FAILED_PRECONDITION,
    ABORTED,
    OUT_OF_RANGE,
    UNIMPLEMENTED,
    INTERNAL,
    UNAVAILABLE,
    DATA_LOSS,
    UNAUTHENTICATED;

    @SuppressWarnings("EnumOrdinal") // the specification fixes the order
    public int value() {
        return ordinal();
    }

    static Code of(int value) {
        Code[] all = values();
        return value >= 0 && value < all.length ? all[value] : UNKNOWN;
    }

    /** For a response that is not gRPC, such as a proxy's error. */
    static Code ofHttp(int status) {
        return switch (status) {
            case 400, 431 -> INTERNAL;
            case 401 -> UNAUTHENTICATED;
            case 403 -> PERMISSION_DENIED;
            case 404 -> UNIMPLEMENTED;
            case 429, 502, 503, 504 -> UNAVAILABLE;
            default -> UNKNOWN;
        };
    }
}
