package io.whatnot.core.wire;

/**
 * The identity of the remote end of a stream, as the node has verified it. Contains no unverified claims.
 *
 * @param origin where the stream comes from
 * @param user the user, authenticated by a certificate or a token; empty if the client is not authenticated
 * @param isNode whether the peer presented a node certificate of this cluster
 * @param untilNanos when the authentication expires, on this process's monotonic clock; {@link #FOR_GOOD} for never
 * @param passwordSince for a password login, the revision at which the password was set; otherwise 0. Changing the
 *     password invalidates the authentication
 */
public record Peer(Origin origin, String user, boolean isNode, long untilNanos, long passwordSince) {
    /** The authentication never expires. */
    public static final long FOR_GOOD = Long.MAX_VALUE;

    /** An unauthenticated peer in this process or on this machine. */
    public static final Peer HERE = at(Origin.HERE);

    /** An unauthenticated peer with the given origin. */
    public static Peer at(Origin origin) {
        return new Peer(origin, "", false, FOR_GOOD, 0);
    }

    /** A client authenticated as the given user, without expiry. */
    public static Peer ofUser(String user) {
        return new Peer(Origin.ELSEWHERE, user, false, FOR_GOOD, 0);
    }

    /** A node of this cluster. */
    public static Peer ofNode() {
        return new Peer(Origin.NODE, "", true, FOR_GOOD, 0);
    }
}
