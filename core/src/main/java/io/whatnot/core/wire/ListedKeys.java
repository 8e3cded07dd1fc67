package io.whatnot.core.wire;

/** A list of the certificates that a process accepts, which others can change. */
public interface ListedKeys {
    /** What is known of a certificate. */
    enum Verdict {
        LISTED,
        /** The list has not been read since the certificate was first shown. It may be accepted in a moment. */
        UNKNOWN,
        NOT_LISTED
    }

    /**
     * Called in each handshake, so it does not block.
     *
     * @param certificate its DER in Base64, without white space
     */
    Verdict verdictOn(String certificate);
}
