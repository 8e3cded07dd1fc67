package io.whatnot.core.model;

/**
 * An audit log record of one performed or attempted action.
 *
 * @param actor the user, role, session and client name
 * @param revision the revision after the action; 0 if the action never reached the log
 * @param action the name of the command, or {@code Login}, {@code Call}, {@code LeftOut}
 * @param details the details of the action, without values and secrets
 * @param outcome {@code DONE}, or the error code
 * @param message why it was refused; empty if it was not
 */
public record AuditRecord(Actor actor, long revision, String action, String details, String outcome, String message) {
    /** The outcome of a successful action. */
    public static final String DONE = "DONE";
}
