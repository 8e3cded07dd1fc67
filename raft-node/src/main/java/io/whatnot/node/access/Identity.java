package io.whatnot.node.access;

/**
 * What a token shows.
 *
 * @param user whose it is
 * @param validMillis for how long it is good from now on
 * @param passwordSince if it was given for a password, the revision from which on the user has that; else 0
 */
public record Identity(String user, long validMillis, long passwordSince) {}
