package io.whatnot.core.grpc;

import org.jspecify.annotations.Nullable;

/**
 * How a call has ended.
 *
 * @param cause the failure of the connection, if that has ended the call. It is never sent
 */
public record Status(Code code, String text, @Nullable Throwable cause) {
    public static final Status OK = new Status(Code.OK, "");

    public Status(Code code, String text) {
        this(code, text, null);
    }

    /** The status among the causes of a failure; {@code UNKNOWN} if there is none. */
    public static Status of(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StatusException known) {
                return known.status();
            }
        }
        return new Status(Code.UNKNOWN, "", failure);
    }

    public boolean isOk() {
        return code == Code.OK;
    }
}
