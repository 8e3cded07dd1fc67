package io.whatnot.node.access;

/**
 * The identity that a token proves.
 *
 * @param user the name of the user
 * @param validMillis how much longer the token is valid
 * @param passwordSince the revision at which the password was set, if the token was issued for a password; else 0
 */
public record Identity(String user, long validMillis, long passwordSince) {}
