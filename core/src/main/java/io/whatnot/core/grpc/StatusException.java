package io.whatnot.core.grpc;

/** A call has failed, or must fail, with this status. It has no stack trace, because a peer can cause it at will. */
public class StatusException extends Exception {
    private static final long serialVersionUID = 1;

    private final Code code;

    public StatusException(Code code, String text) {
        this(new Status(code, text));
    }

    public StatusException(Status status) {
        super(status.text(), status.cause(), false, false);
        this.code = status.code();
    }

    public Status status() {
        return new Status(code, String.valueOf(getMessage()), getCause());
    }
}
