package io.whatnot.core.engine.observe;

import io.whatnot.core.state.access.Access;

/** Limits the records that a client can cause without any right, so that they don't flood the audit log. */
public final class AuditQuota {
    static final int RECORDS_A_MINUTE = 300;

    private long minute;
    private long records;

    /** Whether the user is unknown or has no roles. All records of such a user count against a quota. */
    public static boolean hasNoRoles(Access access, String user) {
        Access.Account account = access.account(user);
        return account == null || account.user().roles().isEmpty();
    }

    /** Counts a record, and returns whether it is within the quota of its minute. */
    public synchronized boolean admits(long timeMillis) {
        if (timeMillis / 60_000 != minute) {
            minute = timeMillis / 60_000;
            records = 0;
        }
        return ++records <= RECORDS_A_MINUTE;
    }
}
