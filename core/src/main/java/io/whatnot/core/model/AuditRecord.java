package io.whatnot.core.model;

/**
 * One thing that somebody did or tried.
 *
 * @param actor who: user, role, session, and what the client calls itself
 * @param revision the revision after it; 0 if it never reached the log
 * @param action what kind of thing: the name of the command, or {@code Login}, {@code Call}, {@code LeftOut}
 * @param details what exactly, without values and secrets
 * @param outcome {@code DONE}, or the error code
 * @param message why it was refused; empty if it was not
 */
public record AuditRecord(Actor actor, long revision, String action, String details, String outcome, String message) {
    /** The outcome of what was done. */
    public static final String DONE = "DONE";
}
