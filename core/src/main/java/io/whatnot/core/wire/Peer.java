package io.whatnot.core.wire;

/**
 * Who is at the other end of a stream, as far as the node itself has found out; nothing that the other end merely says goes into it.
 *
 * @param origin where the stream comes from
 * @param user the user that the client has shown to be, by a certificate or a token; empty if it has shown nothing
 * @param isNode whether it has shown the certificate of a node of this cluster
 * @param untilNanos until when that holds, on the monotonic clock of this process; {@link #FOR_GOOD}
 * @param passwordSince if the client has shown a password: the revision from which on the user has it; with another password the user is
 *     no longer shown. Else 0
 */
public record Peer(Origin origin, String user, boolean isNode, long untilNanos, long passwordSince) {
    /** It never stops to hold. */
    public static final long FOR_GOOD = Long.MAX_VALUE;

    /** In this process or on this machine, and has shown nothing. */
    public static final Peer HERE = at(Origin.HERE);

    /** One that has shown nothing. */
    public static Peer at(Origin origin) {
        return new Peer(origin, "", false, FOR_GOOD, 0);
    }

    /** A client that has shown to be that user, for good. */
    public static Peer ofUser(String user) {
        return new Peer(Origin.ELSEWHERE, user, false, FOR_GOOD, 0);
    }

    /** A node of this cluster. */
    public static Peer ofNode() {
        return new Peer(Origin.NODE, "", true, FOR_GOOD, 0);
    }
}
