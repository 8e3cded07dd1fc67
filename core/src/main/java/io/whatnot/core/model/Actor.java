package io.whatnot.core.model;

/**
 * The client that performed an action, or the cluster itself.
 *
 * @param name the name that the client chose; not verified
 * @param session the client's session; 0 for the cluster itself, and for a client without a session
 * @param user the authenticated user; empty if the client is not authenticated
 * @param role the role that most recently authorized the session; empty without access control
 */
public record Actor(String name, long session, String user, String role) {
    /** The cluster itself. */
    public static final Actor CLUSTER = new Actor("", 0);

    /** Creates an unauthenticated actor. */
    public Actor(String name, long session) {
        this(name, session, "", "");
    }

    /** Returns a copy with another role. */
    public Actor as(String other) {
        return new Actor(name, session, user, other);
    }

    /** {@code name (session)}, or {@code name of user alice (session)}. */
    @Override
    public String toString() {
        if (session == 0) {
            return name.isEmpty() ? "the cluster" : name + (user.isEmpty() ? "" : " of user " + user);
        }
        return (name.isEmpty() ? "session" : name) + (user.isEmpty() ? "" : " of user " + user) + " (" + session + ")";
    }
}
