package io.whatnot.core.wire;

/**
 * Why a stream ended.
 *
 * @param kind the kind of failure
 * @param reason what has happened, for code that must tell failures of one kind apart
 * @param message a human-readable description
 */
public record StreamFailure(Kind kind, Reason reason, String message) {
    /** The kinds of failure, grouped by how the receiver should react. */
    public enum Kind {
        /** The stream was closed gracefully. */
        CLOSED,
        /** The peer is unreachable or has disconnected. Another node may work. */
        UNREACHABLE,
        /** The peer refused the stream. Retrying does not help. */
        REFUSED,
        /** The peer rejected the credentials. Another token may work. */
        UNAUTHENTICATED,
        /** The peer violated the protocol or sent more than allowed. */
        PROTOCOL,
        /** The other end did not read what was sent to it. */
        TOO_SLOW
    }

    /** The failures that some code treats in a special way. */
    public enum Reason {
        OTHER,
        /** The connection broke, and nothing more is known. */
        BROKE,
        /** The machine has refused the connection. */
        NOBODY_LISTENS,
        /** Only one side uses TLS, or the peer has nothing like this cluster's secret. It may be any program. */
        TLS_DIFFERS,
        /** The peer has a secret for this cluster, but another one. */
        OTHER_SECRET,
        /** This side has accepted the peer's certificate, but the peer refuses this side's. */
        OWN_CERTIFICATE_REFUSED,
        /** The same, but the peer does not blame the certificate. It may not have read its {@link ListedKeys} yet. */
        OWN_CERTIFICATE_UNCHECKED
    }

    /** Carries a reason through code that knows only exceptions. */
    private static final class Carrier extends Exception {
        private static final long serialVersionUID = 1L;

        private final Reason reason;

        Carrier(StreamFailure failure) {
            super(failure.message, null, false, false);
            this.reason = failure.reason;
        }
    }

    public StreamFailure(Kind kind, String message) {
        this(kind, Reason.OTHER, message);
    }

    /** A cause for an exception, in which {@link #reasonOf} finds the reason again. */
    public Throwable asCause() {
        return new Carrier(this);
    }

    public static Reason reasonOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Carrier carrier) {
                return carrier.reason;
            }
        }
        return Reason.OTHER;
    }

    /** The end of a stream that was closed gracefully. */
    public static final StreamFailure CLOSED = new StreamFailure(Kind.CLOSED, "closed");
}
