package io.whatnot.core.model;

/**
 * Who did something.
 *
 * @param name what the client calls itself; not proven by anything
 * @param session the session it did it in; 0 for the cluster itself
 * @param user the user that the client has shown to be; empty if it has shown nothing
 * @param role the role that last allowed the session something; empty without access control
 */
public record Actor(String name, long session, String user, String role) {
    /** The cluster itself. */
    public static final Actor CLUSTER = new Actor("", 0);

    /** One of whom nothing is proven. */
    public Actor(String name, long session) {
        this(name, session, "", "");
    }

    /** The same in another role. */
    public Actor as(String other) {
        return new Actor(name, session, user, other);
    }

    /** {@code name (session)}, or {@code name of user alice (session)}. */
    @Override
    public String toString() {
        if (session == 0) {
            return "the cluster";
        }
        return (name.isEmpty() ? "session" : name) + (user.isEmpty() ? "" : " of user " + user) + " (" + session + ")";
    }
}
