package io.whatnot.node.members.elastic.base;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.seat.MemberId;

/**
 * A member, and the process that has its id.
 *
 * @param processId random; stays when the process draws a new id
 * @param fenceMillis the time of its {@link Fence}; 0 if it has none
 */
public record MemberProcess(MemberId id, long processId, Platform.Identity identity, long fenceMillis) {
    /** A member that has not described its process. */
    public static MemberProcess unknown(MemberId id) {
        return new MemberProcess(id, 0, Platform.Identity.UNKNOWN, 0);
    }

    public boolean isKnown() {
        return !equals(unknown(id));
    }

    /** Whether this member is gone for ever, given that another one answers at its endpoint. */
    public boolean isSucceededBy(MemberProcess other) {
        return !id.equals(other.id)
                && (processId == other.processId
                        || (!identity.sandbox().isEmpty() && identity.sandbox().equals(other.identity.sandbox())));
    }
}
